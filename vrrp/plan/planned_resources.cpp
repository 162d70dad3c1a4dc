#include "vrrp/plan/planned_resources.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "netlink/route.hpp"
#include "vrrp/plan/planned_routing.hpp"

namespace sempervivum::vrrp {

namespace {

constexpr auto default_static_interface = "eth0";

/// Returns the track groups in the order of their first use, after the empty name.
std::vector<std::string> groups(const parser::Config &config) {
  std::vector<std::string> names{""};
  const auto add = [&names](const auto &lines) {
    for (const auto &line : lines)
      if (line.track_group && !std::ranges::contains(names, *line.track_group)) names.push_back(*line.track_group);
  };
  add(config.static_addresses);
  add(config.static_routes);
  add(config.static_rules);
  return names;
}

template <class Line>
std::vector<Line> of_group(const std::vector<Line> &lines, const std::string &group) {
  std::vector<Line> found;
  std::ranges::copy_if(lines, std::back_inserter(found),
                       [&group](const Line &line) { return line.track_group.value_or("") == group; });
  return found;
}

std::vector<std::string> members(const parser::Config &config, const std::string &group) {
  const auto at = std::ranges::find(config.track_groups, group, &parser::TrackGroup::name);
  if (at == config.track_groups.end()) return {};
  return at->group | std::views::transform(&parser::NameReference::name) | std::ranges::to<std::vector>();
}

template <class Planned>
void take(std::expected<Planned, std::string> planned, const std::string &owner, std::vector<Planned> &list,
          std::vector<std::string> &left_out) {
  if (planned)
    list.push_back(std::move(*planned));
  else
    left_out.push_back(base::format("({}) {}", owner, planned.error()));
}

using netlink::AddressFlag;

std::optional<base::IpAddress> broadcast(const parser::VirtualAddress &line) {
  if (!line.brd) return std::nullopt;
  const auto length = line.prefix.effective_length();
  switch (line.brd->kind) {
    case parser::Broadcast::Kind::given: return line.brd->address;
    case parser::Broadcast::Kind::host_bits_set: return netlink::directed_broadcast(line.prefix.address, length);
    case parser::Broadcast::Kind::host_bits_clear: return netlink::network_address(line.prefix.address, length);
  }
  return std::nullopt;
}

std::uint32_t flags(const parser::VirtualAddress &line, std::uint32_t defaults) {
  const std::pair<bool, AddressFlag> asked[] = {{line.home, AddressFlag::home},
                                                {line.mngtmpaddr, AddressFlag::mngtmpaddr},
                                                {line.noprefixroute, AddressFlag::noprefixroute},
                                                {line.autojoin, AddressFlag::autojoin}};
  auto flags = line.nodad ? defaults & ~netlink::bit(AddressFlag::nodad) : defaults;
  for (const auto &[wanted, flag] : asked)
    if (wanted) flags |= netlink::bit(flag);
  return flags;
}

PlannedAddress planned_address(const parser::VirtualAddress &line, const std::string &interface) {
  const auto length = line.peer ? line.peer->effective_length() : line.prefix.effective_length();
  auto address = netlink::plain_address({}, line.prefix.address, length);
  if (line.peer) address.peer = line.peer->address;
  address.broadcast = broadcast(line);
  address.label = line.label.value_or("");
  address.scope = line.scope.value_or(address.scope);
  address.flags = flags(line, address.flags);
  address.preferred = line.preferred_lft.value_or(address.preferred);
  address.protocol = netlink::keepalived_protocol;
  return {interface, address, !line.no_track};
}

}  // namespace

std::vector<StaticPlan> static_plans(const parser::Config &config, RoutePlanner &routes) {
  const auto interface = config.global.default_interface.value_or(default_static_interface);
  const auto interface_for = [&interface](const parser::VirtualAddress &line) { return line.dev.value_or(interface); };
  std::vector<StaticPlan> plans;
  for (const auto &group : groups(config)) {
    Resources resources{planned_addresses(of_group(config.static_addresses, group), interface_for),
                        routes.routes("static", of_group(config.static_routes, group)),
                        routes.rules("static", of_group(config.static_rules, group))};
    if (!resources.empty()) plans.push_back({group, members(config, group), std::move(resources)});
  }
  return plans;
}

std::vector<PlannedRoute> RoutePlanner::routes(const std::string &owner, const std::vector<parser::Route> &lines) {
  std::vector<PlannedRoute> planned;
  for (const auto &line : lines) take(planned_route(line, names_), owner, planned, left_out_);
  return planned;
}

std::vector<PlannedRule> RoutePlanner::rules(const std::string &owner, const std::vector<parser::Rule> &lines) {
  std::vector<PlannedRule> planned;
  for (const auto &line : lines) take(planned_rule(line, names_, preferences_), owner, planned, left_out_);
  return planned;
}

std::vector<PlannedAddress> planned_addresses(const std::vector<parser::VirtualAddress> &lines,
                                              const InterfaceFor &interface_for) {
  const auto plan_line = [&](const auto &line) { return planned_address(line, interface_for(line)); };
  return lines | std::views::transform(plan_line) | std::ranges::to<std::vector>();
}

}  // namespace sempervivum::vrrp
