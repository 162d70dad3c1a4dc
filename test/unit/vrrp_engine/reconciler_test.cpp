// Which requests owned resources cause, and when their completion is reported.
#include "vrrp/kernel/reconciler.hpp"

#include <memory>
#include <vector>

#include "engine_fixture.hpp"
#include "netlink/monitor.hpp"

namespace reconciler_test {

using namespace sempervivum;
using sempervivum::test::ip;
using sempervivum::test::planned;
using sempervivum::test::run_until;
using sempervivum::test::wait_until_runs;

namespace {

/// A reconciler whose socket sends one request in a turn.
struct ReconcilerFixture {
  ReconcilerFixture() { wait_until_runs("lo"); }

  boost::asio::io_context io;
  sempervivum::test::LogBook book;
  netlink::Socket socket = netlink::Socket::open(io, {.budget = std::chrono::microseconds{2}, .slice = 1}).value();
  netlink::Monitor monitor = netlink::Monitor::open(io).value();
  vrrp::Reconciler reconciler{io, socket, monitor, base::Log{book, true}};
  std::unique_ptr<vrrp::OwnedResources> owned =
      std::make_unique<vrrp::OwnedResources>(reconciler, [](base::Instant) {});
  std::vector<int> completed;

  void hold() { owned->hold(wanted(), "VI_1"); }
  void record_completion(int what) {
    owned->when_applied([this, what] { completed.push_back(what); });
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
      found += look.link_cache().address(key) != nullptr ? 1U : 0U;
    }
    return found;
  }
};

}  // namespace

TEST_CASE("the latest completion callback runs when the kernel has all resources") {
  IN_NETWORK_NAMESPACE
  ip("link set lo up");
  ReconcilerFixture fixture;
  fixture.hold();
  fixture.record_completion(1);
  std::size_t there = 0;
  fixture.owned->when_applied([&] { there = ReconcilerFixture::in_kernel(); });
  CHECK(there == 0);
  REQUIRE(run_until(fixture.io, [&] { return there != 0; }));
  CHECK(there == 3);
  CHECK(fixture.completed.empty());
  fixture.record_completion(2);
  CHECK(fixture.completed == std::vector{2});
}

TEST_CASE("a pending completion callback carries over to the next request") {
  IN_NETWORK_NAMESPACE
  ip("link set lo up");
  ReconcilerFixture fixture;
  fixture.hold();
  fixture.record_completion(1);
  auto fewer = ReconcilerFixture::wanted();
  fewer.addresses.pop_back();
  fixture.owned->hold(fewer, "VI_1");
  fixture.finish();
  REQUIRE(run_until(fixture.io, [&] { return !fixture.completed.empty(); }));
  CHECK(fixture.completed == std::vector{1});
  CHECK(ReconcilerFixture::in_kernel() == 2);
}

TEST_CASE("no completion callback runs for released resources or after their owner has ended") {
  IN_NETWORK_NAMESPACE
  ip("link set lo up");
  ReconcilerFixture fixture;
  fixture.hold();
  fixture.record_completion(1);
  fixture.owned->release(ReconcilerFixture::wanted(), "VI_1");
  fixture.finish();
  CHECK(ReconcilerFixture::in_kernel() == 0);
  fixture.hold();
  fixture.record_completion(2);
  fixture.owned.reset();
  fixture.finish();
  fixture.io.poll();
  CHECK(fixture.completed.empty());
}

}  // namespace reconciler_test
