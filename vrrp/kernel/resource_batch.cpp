#include "vrrp/kernel/resource_batch.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <ranges>

#include "base/format.hpp"

namespace sempervivum::vrrp {
namespace {

template <class List>
const auto &from_end(const List &list, std::size_t index) {
  return list[list.size() - 1 - index];
}

std::string name_with_number(std::string_view name, int number) { return base::format("{}({})", name, number); }

// Removing a route that the kernel never accepted fails with any of the errors with which it refuses to add one.
constexpr std::array gone_address{EADDRNOTAVAIL, ENODEV};
constexpr std::array gone_route{ESRCH, ENODEV, ENETUNREACH, EHOSTUNREACH, EINVAL, EOPNOTSUPP};
constexpr std::array gone_rule{ENOENT, EINVAL};

using Part = ResourceBatch::Subject;

Part subject(bool adding, const PlannedAddress &planned, int code) {
  return {adding, resource_key(planned), describe(planned),
          adding ? name_with_number("RTM_NEWADDR", RTM_NEWADDR) : name_with_number("RTM_DELADDR", RTM_DELADDR),
          adding ? code == EEXIST : std::ranges::contains(gone_address, code)};
}

Part subject(bool adding, const PlannedRoute &planned, int code) {
  return {adding, resource_key(planned), describe(planned),
          adding ? name_with_number("RTM_NEWROUTE", RTM_NEWROUTE) : name_with_number("RTM_DELROUTE", RTM_DELROUTE),
          adding ? code == EEXIST : std::ranges::contains(gone_route, code)};
}

Part subject(bool adding, const PlannedRule &planned, int code) {
  return {adding, resource_key(planned), describe(planned),
          adding ? name_with_number("RTM_NEWRULE", RTM_NEWRULE) : name_with_number("RTM_DELRULE", RTM_DELRULE),
          adding ? code == EEXIST : std::ranges::contains(gone_rule, code)};
}

void remove(netlink::Batch &batch, const Resources &removed) {
  for (const auto &planned : removed.rules | std::views::reverse) netlink::remove_rule(batch, planned.rule);
  for (const auto &planned : removed.routes | std::views::reverse) netlink::remove_route(batch, planned.route);
  for (const auto &planned : removed.addresses) netlink::remove_address(batch, planned.address);
}

void add(netlink::Batch &batch, const Resources &added) {
  for (const auto &planned : added.addresses) netlink::add_address(batch, planned.address);
  for (const auto &planned : added.routes) netlink::add_route(batch, planned.route, planned.insert);
  for (const auto &planned : added.rules) netlink::add_rule(batch, planned.rule);
}

}  // namespace

ResourceBatch::ResourceBatch(const SharedResources &removed, const SharedResources &added) : subjects_{removed, added} {
  remove(batch, contents(removed));
  add(batch, contents(added));
}

Part ResourceBatch::Subjects::at(std::size_t index, int code) const {
  const auto &removed = contents(removed_);
  const auto &added = contents(added_);
  if (index < removed.rules.size()) return subject(false, from_end(removed.rules, index), code);
  index -= removed.rules.size();
  if (index < removed.routes.size()) return subject(false, from_end(removed.routes, index), code);
  index -= removed.routes.size();
  if (index < removed.addresses.size()) return subject(false, removed.addresses[index], code);
  index -= removed.addresses.size();
  if (index < added.addresses.size()) return subject(true, added.addresses[index], code);
  index -= added.addresses.size();
  if (index < added.routes.size()) return subject(true, added.routes[index], code);
  return subject(true, added.rules.at(index - added.routes.size()), code);
}

Resources ResourceBatch::Subjects::removed_by(std::size_t index) const {
  const auto &all = removed();
  if (index < all.rules.size()) return {{}, {}, {from_end(all.rules, index)}};
  index -= all.rules.size();
  if (index < all.routes.size()) return {{}, {from_end(all.routes, index)}, {}};
  index -= all.routes.size();
  if (index < all.addresses.size()) return {{all.addresses[index]}, {}, {}};
  return {};
}

}  // namespace sempervivum::vrrp
