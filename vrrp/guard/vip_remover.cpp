#include "vrrp/guard/vip_remover.hpp"

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include "base/shortage.hpp"
#include "netlink/monitor.hpp"
#include "vrrp/kernel/only_addresses.hpp"
#include "vrrp/kernel/primary_address.hpp"

namespace sempervivum::vrrp {
namespace {

/// Returns the link that has the VIP, or null. A virtual link has another name than in the plan if that was taken.
const netlink::Link *link_with_vip(const InstancePlan &instance, PlannedAddress vip,
                                   const netlink::LinkCache &link_cache) {
  const auto has_vip = [&](const netlink::Link &link) {
    vip.address.link = link.index;
    return link_cache.address(vip.address.key()) != nullptr;
  };
  const auto *named = link_cache.link(vip.address.link);
  if (named == nullptr || has_vip(*named)) return named;
  const auto *base = link_cache.link(instance.base_interface);
  if (base == nullptr || base == named || vip.interface != instance.interface || named->lower == base->index)
    return nullptr;
  const netlink::Link *found = nullptr;
  link_cache.for_each_link([&](const netlink::Link &link) {
    if (link.lower == base->index && netlink::is_macvlan_or_ipvlan(link.kind) && has_vip(link)) found = &link;
  });
  return found;
}

}  // namespace

Resources removable_resources(const InstancePlan &instance, const netlink::LinkCache &link_cache,
                              std::span<const PlannedAddress> only) {
  auto found = resolve(instance.resources(), link_cache).found;
  const bool is_owner = instance.router.priority == base::owner_priority;
  for (auto &vip : std::exchange(found.addresses, {})) {
    const auto *link = link_with_vip(instance, vip, link_cache);
    if (link == nullptr) continue;
    vip.address.link = link->index;
    if (std::ranges::any_of(only, [&vip](const auto &one) { return one.address.key() == vip.address.key(); })) continue;
    if (!is_owner || !is_hosts_own(*link_cache.address(vip.address.key()), link_cache)) found.addresses.push_back(vip);
  }
  return found.addresses.empty() ? Resources{} : found;
}

VipRemover::VipRemover(boost::asio::io_context &io, base::Log log, Callbacks callbacks)
    : io_{io}, log_{log}, callbacks_{std::move(callbacks)}, next_attempt_{io, [this] { attempt(); }} {}

void VipRemover::remove(InstancePlan instance) {
  instances_.push_back(std::move(instance));
  if (!awaits_reply_) next_attempt_.schedule();
}

void VipRemover::remove_routing(const Resources &unplanned) {
  routing_.routes.append_range(unplanned.routes);
  routing_.rules.append_range(unplanned.rules);
  if (!awaits_reply_ && !routing_.empty()) next_attempt_.schedule();
}

void VipRemover::attempt() {
  if (!callbacks_.is_needed()) return finish();
  const auto monitor = netlink::Monitor::open(io_);
  if (!monitor) return fail(monitor.error().message());
  auto left = resolve(routing_, monitor->link_cache()).found;
  const auto only = only_addresses(instances_, monitor->link_cache());
  for (const auto &instance : instances_) {
    auto found = removable_resources(instance, monitor->link_cache(), only);
    std::erase_if(found.addresses, [this](const PlannedAddress &vip) { return refused_.contains(describe(vip)); });
    if (found.addresses.empty()) continue;
    for (const auto &vip : found.addresses)
      if (reported_.insert(describe(vip)).second) callbacks_.removing(instance.name, describe(vip));
    std::ranges::move(found.addresses, std::back_inserter(left.addresses));
    std::ranges::move(found.routes, std::back_inserter(left.routes));
    std::ranges::move(found.rules, std::back_inserter(left.rules));
  }
  if (left.empty()) return finish();
  auto socket = netlink::Socket::open(io_);
  if (!socket) return fail(socket.error().message());
  if (!callbacks_.is_needed()) return finish();
  socket_ = std::move(*socket);
  ResourceBatch request{share(std::move(left)), nullptr};
  awaits_reply_ = true;
  // The reply tells the result, also if the kernel has executed the request already.
  std::ignore = socket_->send(std::move(request.batch),
                              [this, subjects = request.subjects()](auto errors) { on_reply(subjects, errors); });
}

// The next attempt finds out whether the VIPs are gone.
void VipRemover::on_reply(const ResourceBatch::Subjects &subjects, std::span<const netlink::RequestError> errors) {
  awaits_reply_ = false;
  bool is_complete = true;
  for (const auto &error : errors) {
    const auto subject = subjects.at(error.index, error.code);
    if (base::is_shortage(error.code) || error.code == ETIMEDOUT) {
      fail(subject.text + ": " + error.message());
      is_complete = false;
      continue;
    }
    refused_.insert(subject.text);
    if (!subject.harmless) log_.error("Cannot remove {}: {}", subject.text, error.message());
  }
  if (is_complete) routing_ = {};
  next_attempt_.schedule();
}

void VipRemover::fail(const std::string &reason) {
  if (!std::exchange(has_failed_, true))
    log_.error("Cannot remove the VIPs of the VRRP process yet, trying again: {}", reason);
  next_attempt_.schedule();
}

void VipRemover::finish() {
  instances_.clear();
  routing_ = {};
  reported_.clear();
  refused_.clear();
  has_failed_ = false;
  socket_.reset();
  next_attempt_.reset();
  callbacks_.done();
}

}  // namespace sempervivum::vrrp
