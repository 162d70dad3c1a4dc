#include "vrrp/track/trackers.hpp"

#include <boost/asio/io_context.hpp>

#include "catch.hpp"

namespace trackers_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

netlink::Link link_without_carrier(unsigned index, const std::string &name) {
  netlink::Link link;
  link.index = base::InterfaceIndex{index};
  link.name = name;
  link.flags = IFF_UP;
  return link;
}

}  // namespace

TEST_CASE("a VMAC has the down delay of its own base interface, and of no other") {
  boost::asio::io_context io;
  event::Timers timers{io};
  vrrp::LinkDelays delays{timers, [](const std::string &) {}};
  delays.set({{.interface = "eth0", .down = 1h}});
  const auto delayed = link_without_carrier(2, "eth0");
  auto running = delayed;
  running.flags |= IFF_RUNNING;
  delays.on_link_state(running, base::Clock::now());
  delays.on_link_state(delayed, base::Clock::now());
  REQUIRE(delays.is_up(delayed));

  auto vmac = link_without_carrier(4, "vrrp.51");
  vmac.kind = GENERATE(netlink::Macvlan::name, netlink::Ipvlan::name);
  vmac.lower = delayed.index;
  CHECK(delays.is_up(vmac));
  vmac.lower = base::InterfaceIndex{3};
  CHECK_FALSE(delays.is_up(vmac));
}

}  // namespace trackers_test
