#include "daemon/ctl/node/neighbours.hpp"

#include <linux/neighbour.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <tuple>
#include <utility>
#include <vector>

#include "netlink/channel.hpp"

namespace sempervivum::ctl {

void forget_neighbours(const std::set<base::IpAddress> &addresses) {
  constexpr int buffer_size = 1 << 16;
  if (addresses.empty()) return;
  auto channel = netlink::Channel::open(NETLINK_ROUTE, buffer_size);
  if (!channel) return;
  std::vector<std::pair<ndmsg, base::IpAddress>> entries;
  const auto collect = [&](const netlink::Message &message) {
    auto rest = message.payload;
    const auto entry = netlink::take<ndmsg>(rest).value_or(ndmsg{});
    const auto family = netlink::family_of(entry.ndm_family);
    const bool is_learned = (entry.ndm_state & (NUD_REACHABLE | NUD_STALE | NUD_DELAY | NUD_PROBE)) != 0;
    if (!family || !is_learned || (entry.ndm_flags & NTF_EXT_LEARNED) != 0) return;
    // A malformed entry stays.
    std::ignore = netlink::for_each_attribute(rest, [&](const netlink::Attribute &attribute) {
      if (attribute.type == NDA_DST && addresses.contains({*family, attribute.value}))
        entries.emplace_back(entry, base::IpAddress{*family, attribute.value});
      return netlink::Parsed<void>{};
    });
  };
  netlink::Batch dump;
  dump.begin(RTM_GETNEIGH, NLM_F_DUMP, ndmsg{});
  // After a failure of either request, the probe uses the entry as it is.
  std::ignore = netlink::request_and_wait(*channel, std::move(dump), collect);
  for (const auto &[entry, address] : entries) {
    netlink::Batch removal;
    removal.begin(RTM_DELNEIGH, 0, entry);
    removal.put(NDA_DST, address.bytes());
    // See above.
    std::ignore = netlink::request_and_wait(*channel, std::move(removal), [](const netlink::Message &) {});
  }
}

}  // namespace sempervivum::ctl
