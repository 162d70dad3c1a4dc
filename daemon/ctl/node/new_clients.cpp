#include "daemon/ctl/node/new_clients.hpp"

#include <poll.h>

#include <vector>

#include "base/clock.hpp"
#include "daemon/ctl/doctor/vip_tap.hpp"

namespace sempervivum::ctl {

std::set<Endpoint> watch_for_clients(std::span<const Endpoint> endpoints) {
  constexpr std::chrono::seconds watch_time{1};
  std::set<Endpoint> idle{endpoints.begin(), endpoints.end()};
  std::vector<base::IpAddress> vips;
  for (const auto &endpoint : idle)
    if (vips.empty() || vips.back() != endpoint.address) vips.push_back(endpoint.address);
  const VipTap tap{vips};
  std::set<Endpoint> used;
  pollfd wait{tap.socket().number(), POLLIN, 0};
  const auto end = base::Clock::now() + watch_time;
  for (auto now = base::Clock::now(); !idle.empty() && now < end; now = base::Clock::now()) {
    poll(&wait, 1, static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(end - now).count()));
    const auto packet = tap.read();
    if (packet && packet->tcp_port && packet->source != packet->destination)
      used.insert(idle.extract({packet->destination, *packet->tcp_port}));
  }
  return used;
}

}  // namespace sempervivum::ctl
