#include "vrrp/announce/announcements.hpp"

#include <linux/neighbour.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "netlink/sysctl.hpp"

namespace sempervivum::vrrp {

namespace {

class Builder {
 public:
  Builder(const netlink::LinkCache &link_cache, std::size_t max_count) : link_cache_{link_cache} {
    list_.reserve(max_count);
  }

  void add(const PlannedAddress &planned) {
    const auto *link = look_up(planned.interface);
    if (link == nullptr || !has_hardware_address(*link)) return;
    const auto &address = planned.address.address;
    list_.push_back({.address = address,
                     .link = link->index,
                     .hardware_type = link->hardware_type,
                     .hardware = link->address,
                     .broadcast = link->broadcast,
                     .router = address.family() == base::Family::ipv6 && forwards(planned.interface)});
  }

  std::vector<Announcement> take() { return std::move(list_); }
  bool has_guessed() const { return has_guessed_; }

 private:
  const netlink::Link *look_up(std::string_view interface) {
    if (link_ == nullptr || link_->name != interface) {
      link_ = link_cache_.link(interface);
      asked_ = false;
    }
    return link_;
  }

  /// The router flag of a neighbour advertisement follows the interface's forwarding setting (RFC 4861 section 4.4).
  bool forwards(const base::InterfaceName &interface) {
    if (std::exchange(asked_, true)) return forwards_;
    const auto value =
        netlink::read_sysctl(netlink::interface_setting(base::Family::ipv6, interface.view(), "forwarding"));
    has_guessed_ |= netlink::failed_transiently(value);
    forwards_ = netlink::failed_transiently(value) || value.value_or(0) != 0;
    return forwards_;
  }

  const netlink::LinkCache &link_cache_;
  const netlink::Link *link_ = nullptr;
  bool forwards_ = false;
  bool asked_ = false;
  bool has_guessed_ = false;
  std::vector<Announcement> list_;
};

}  // namespace

bool has_hardware_address(const netlink::Link &link) {
  return !link.has(netlink::LinkFlag::no_arp) && !link.address.bytes().empty() && !link.broadcast.bytes().empty();
}

Announcer::Addresses announcements(const InstancePlan &plan, const netlink::LinkCache &link_cache, bool *guessed) {
  Builder builder{link_cache, plan.addresses.size() + plan.excluded.size()};
  for (const auto &planned : plan.addresses) builder.add(planned);
  for (const auto &planned : plan.excluded) builder.add(planned);
  if (guessed != nullptr) *guessed = builder.has_guessed();
  return std::make_shared<const std::vector<Announcement>>(builder.take());
}

Announcer::Addresses source_announcement(std::string_view interface, const base::IpAddress &source,
                                         const netlink::LinkCache &link_cache) {
  Builder builder{link_cache, 1};
  const auto address = netlink::plain_address({}, source, base::full_prefix(source.family()));
  link_cache.for_each_link([&](const netlink::Link &link) {
    if ((interface.empty() || link.name == interface) && link_cache.can_send(link.index, source))
      builder.add({link.name, address, false});
  });
  return std::make_shared<const std::vector<Announcement>>(builder.take());
}

Announcer::Addresses first_on_each(const std::vector<Announcement> &all, const std::vector<std::string> &interfaces,
                                   const netlink::LinkCache &link_cache) {
  std::vector<Announcement> found;
  for (const auto &interface : interfaces) {
    const auto *link = link_cache.link(interface);
    if (link == nullptr) continue;
    const auto first = std::ranges::find(all, link->index, &Announcement::link);
    if (first != all.end()) found.push_back(*first);
  }
  return std::make_shared<const std::vector<Announcement>>(std::move(found));
}

Announcer::Addresses select_in_order(const std::vector<Announcement> &all, std::span<const base::IpAddress> addresses) {
  // An address may be on several interfaces.
  std::multimap<base::IpAddress, const Announcement *> left;
  for (const auto &one : all) left.emplace(one.address, &one);
  std::vector<Announcement> found;
  for (const auto &address : addresses)
    while (const auto entry = left.extract(address)) found.push_back(*entry.mapped());
  return std::make_shared<const std::vector<Announcement>>(std::move(found));
}

void forget_neighbours(netlink::Socket &socket, base::InterfaceIndex link, std::span<const Peer> peers) {
  netlink::Batch batch;
  for (const auto &peer : peers) {
    ndmsg header{};
    header.ndm_family = static_cast<std::uint8_t>(base::socket_family(peer.address.family()));
    header.ndm_ifindex = static_cast<int>(link.value());
    batch.begin(RTM_DELNEIGH, 0, header);
    batch.put(NDA_DST, peer.address.bytes());
  }
  // Most peers have no entry. One that stays costs a few stale adverts, and a later removal would come too late.
  socket.send(std::move(batch), {});
}

ExtraAnnouncements::ExtraAnnouncements(event::Timers &timers, Pacer &pacer, base::Duration interval, Source source)
    : pacer_{pacer},
      interval_{interval},
      source_{std::move(source)},
      next_{timers, [this](base::Instant now) { announce(now); }} {
  next_.arm(base::Clock::now() + interval_);
}

void ExtraAnnouncements::announce(base::Instant now) {
  burst_ = pacer_.announce(source_(), 1, false, burst_);
  next_.arm(now + interval_);
}

}  // namespace sempervivum::vrrp
