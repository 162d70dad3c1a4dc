// Which requests owned resources cause, and when their completion is reported.
#include "vrrp/kernel/reconciler.hpp"

#include <memory>
#include <vector>

#include "netlink/monitor.hpp"
#include "site.hpp"

namespace reconciler_test {

using namespace sempervivum;
using sempervivum::test::ip;
using sempervivum::test::planned;
using sempervivum::test::run_until;
using sempervivum::test::wait_until_runs;

namespace {

/// A reconciler whose socket sends one request in a turn.
struct House {
  House() { wait_until_runs("lo"); }

  boost::asio::io_context io;
  sempervivum::test::LogBook book;
  netlink::Socket socket = netlink::Socket::open(io, {.budget = std::chrono::microseconds{2}, .slice = 1}).value();
  netlink::Monitor monitor = netlink::Monitor::open(io).value();
  vrrp::Reconciler reconciler{io, socket, monitor, base::Log{book, true}};
  std::unique_ptr<vrrp::OwnedResources> claim =
      std::make_unique<vrrp::OwnedResources>(reconciler, [](base::Instant) {});
  std::vector<int> told;

  void hold() { claim->hold(wanted(), "VI_1"); }
  void tell(int what) {
    claim->when_carried_out([this, what] { told.push_back(what); });
  }
  void finish() {
    REQUIRE(run_until(io, [this] { return socket.idle(); }));
  }

  static vrrp::Resources wanted() {
    return {.addresses = {planned("192.0.2.100", 24, "lo"), planned("192.0.2.101", 24, "lo"),
                          planned("192.0.2.102", 24, "lo")},
            .routes = {},
            .rules = {}};
  }
  /// The kernel's state as a new reader sees it.
  static std::size_t in_kernel() {
    boost::asio::io_context loop;
    const auto look = netlink::Monitor::open(loop).value();
    std::size_t found = 0;
    for (const auto &one : wanted().addresses) {
      auto key = one.address.key();
      key.link = look.link("lo")->index;
      found += look.picture().address(key) != nullptr ? 1U : 0U;
    }
    return found;
  }
};

}  // namespace

TEST_CASE("the latest completion callback runs when the kernel has all resources") {
  IN_NETWORK_NAMESPACE
  ip("link set lo up");
  House house;
  house.hold();
  house.tell(1);
  std::size_t there = 0;
  house.claim->when_carried_out([&] { there = House::in_kernel(); });
  CHECK(there == 0);
  REQUIRE(run_until(house.io, [&] { return there != 0; }));
  CHECK(there == 3);
  CHECK(house.told.empty());
  house.tell(2);
  CHECK(house.told == std::vector{2});
}

TEST_CASE("a pending completion callback carries over to the next request") {
  IN_NETWORK_NAMESPACE
  ip("link set lo up");
  House house;
  house.hold();
  house.tell(1);
  auto fewer = House::wanted();
  fewer.addresses.pop_back();
  house.claim->hold(fewer, "VI_1");
  house.finish();
  REQUIRE(run_until(house.io, [&] { return !house.told.empty(); }));
  CHECK(house.told == std::vector{1});
  CHECK(House::in_kernel() == 2);
}

TEST_CASE("no completion callback runs for released resources or after their owner has ended") {
  IN_NETWORK_NAMESPACE
  ip("link set lo up");
  House house;
  house.hold();
  house.tell(1);
  house.claim->release(House::wanted(), "VI_1");
  house.finish();
  CHECK(House::in_kernel() == 0);
  house.hold();
  house.tell(2);
  house.claim.reset();
  house.finish();
  house.io.poll();
  CHECK(house.told.empty());
}

}  // namespace reconciler_test
