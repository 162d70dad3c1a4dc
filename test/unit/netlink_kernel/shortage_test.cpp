// Sockets, the monitor and sysctls while system calls fail.
#include <cerrno>
#include <chrono>
#include <optional>

#include "failing_calls.hpp"
#include "kernel_fixture.hpp"
#include "netlink/filter_contents.hpp"
#include "netlink/packet_filter.hpp"
#include "netlink/sysctl.hpp"
#include "without_descriptors.hpp"

namespace shortage_test {

using namespace sempervivum::netlink;
using namespace std::chrono_literals;
using sempervivum::base::Family;
using sempervivum::base::IpAddress;
using sempervivum::test::FailingCall;
using sempervivum::test::ip;
using sempervivum::test::run_until;
using sempervivum::test::WithoutDescriptors;

TEST_CASE("requests that cannot be sent are kept, and executed in order") {
  IN_NETWORK_NAMESPACE
  test::KernelFixture fixture;
  fixture.add_pair();
  const auto address = plain_address(fixture.index("va"), IpAddress::parse("192.0.2.100").value(), 32);
  unsigned stalls = 0;
  unsigned successes = 0;
  fixture.socket.on_stall([&](const auto &) { ++stalls; });
  {
    const FailingCall failing{FailingCall::sendto, GENERATE(ENOBUFS, ENOMEM, EAGAIN)};
    for (const auto request : {add_address, remove_address}) {
      Batch batch;
      request(batch, address);
      CHECK_FALSE(fixture.socket.send(std::move(batch), [&](auto errors) { successes += errors.empty() ? 1U : 0U; }));
    }
    REQUIRE(run_until(fixture.loop, [&] { return failing.count() >= 3; }));
    CHECK(fixture.socket.stall());
  }
  REQUIRE(run_until(fixture.loop, [&] { return fixture.socket.idle(); }));
  CHECK(successes == 2);
  CHECK(stalls == 1);
  CHECK_FALSE(fixture.socket.stall());
}

TEST_CASE("a failing receive causes no busy loop, and loses neither replies nor changes") {
  IN_NETWORK_NAMESPACE
  test::KernelFixture fixture;
  fixture.add_pair();
  const auto monitor = Monitor::open(fixture.loop).value();
  const auto address = plain_address(fixture.index("va"), IpAddress::parse("192.0.2.100").value(), 32);
  std::optional<bool> succeeded;
  {
    const FailingCall failing{FailingCall::recvmsg, GENERATE(ENOBUFS, ENOMEM)};
    Batch batch;
    add_address(batch, address);
    fixture.socket.send(std::move(batch), [&](auto errors) { succeeded = errors.empty(); });
    fixture.loop.run_for(200ms);
    CHECK(failing.count() < 20);
  }
  REQUIRE(run_until(fixture.loop, [&] { return succeeded && monitor.link_cache().address(address.key()) != nullptr; }));
  CHECK(*succeeded);
}

TEST_CASE("a table that cannot be queried is not reported as absent") {
  IN_NETWORK_NAMESPACE
  FilterSocket socket;
  FilterRuleset ruleset;
  CHECK(socket.read_tables(ruleset));
  CHECK(ruleset.empty());
  const FailingCall failing{FailingCall::sendto, ENOBUFS};
  const auto found = socket.read_tables(ruleset);
  // A kernel without nfnetlink refuses the socket, so nothing is sent.
  CHECK(found.has_value() == (failing.count() == 0));
}

TEST_CASE("a sysctl that cannot be restored stays held") {
  IN_NETWORK_NAMESPACE
  const std::string path = "ipv4/conf/lo/arp_ignore";
  SysctlOverrides overrides;
  REQUIRE(overrides.hold(path, 1));
  {
    const WithoutDescriptors none;
    CHECK_FALSE(overrides.release(path));
  }
  CHECK(overrides.release(path));
  CHECK(read_sysctl(path) == 0);
}

}  // namespace shortage_test
