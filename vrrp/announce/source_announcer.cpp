#include "vrrp/announce/source_announcer.hpp"

#include <algorithm>

#include "vrrp/announce/announcements.hpp"
#include "vrrp/plan/messages.hpp"

namespace sempervivum::vrrp {

SourceAnnouncer::SourceAnnouncer(event::Timers &timers, Announcer &announcer, const netlink::LinkCache &link_cache,
                                 base::Log log)
    : announcer_{announcer},
      link_cache_{link_cache},
      log_{log},
      alarm_{timers, [this](base::Instant) { send_due(); }} {}

void SourceAnnouncer::announce(const InstancePlan &plan, const base::IpAddress &source) {
  if (!plan.unicast()) return;
  if (due_.empty()) alarm_.arm(std::max(base::Clock::now(), startup_delay_ends_));
  due_.try_emplace({plan.base_interface.text(), source}, plan.name);
}

void SourceAnnouncer::send_due() {
  for (const auto &[source, instance] : std::exchange(due_, {})) {
    const auto &[interface, address] = source;
    const auto addresses = source_announcement(interface, address, link_cache_);
    if (addresses->empty()) continue;
    const auto *kind = address.family() == base::Family::ipv4 ? "ARP" : "NA";
    log_.detail(messages::source_announced, instance, kind, address.to_string());
    bursts_.insert_or_assign(source, announcer_.announce(addresses, 1));
  }
}

}  // namespace sempervivum::vrrp
