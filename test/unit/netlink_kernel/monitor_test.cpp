#include "netlink/monitor.hpp"

#include <optional>
#include <string>
#include <vector>

#include "base/format.hpp"
#include "catch.hpp"
#include "namespace.hpp"
#include "netlink/socket.hpp"

namespace monitor_test {

namespace base = sempervivum::base;
using namespace sempervivum::netlink;
using sempervivum::base::InterfaceIndex;
using sempervivum::base::IpAddress;
using sempervivum::test::ip;
using sempervivum::test::run_until;

namespace {

IpAddress address_of(const std::string &text) { return IpAddress::parse(text).value(); }

/// Counts changes of each kind.
struct ChangeCounts {
  std::size_t addresses_added = 0, addresses_removed = 0, links_added = 0, links_changed = 0, links_removed = 0;
  std::size_t addresses_changed = 0;

  void operator()(const LinkAdded &) { ++links_added; }
  void operator()(const LinkChanged &) { ++links_changed; }
  void operator()(const LinkRemoved &) { ++links_removed; }
  void operator()(const AddressAdded &) { ++addresses_added; }
  void operator()(const AddressChanged &) { ++addresses_changed; }
  void operator()(const AddressRemoved &) { ++addresses_removed; }
};

struct MonitorFixture {
  boost::asio::io_context loop;
  Monitor monitor;
  ChangeCounts counts;
  Subscription subscription;

  explicit MonitorFixture(const Monitor::Options &options = {})
      : monitor{Monitor::open(loop, options).value()},
        subscription{monitor.observe([this](const Change &change) { std::visit(counts, change); })} {}
};

bool has_address(const Monitor &monitor, std::string_view link, const IpAddress &address) {
  bool found = false;
  if (const auto *known = monitor.link(link))
    monitor.link_cache().for_each_address(known->index,
                                          [&](const Address &entry) { found = found || entry.address == address; });
  return found;
}

}  // namespace

TEST_CASE("the cache is complete once the monitor is open") {
  IN_NETWORK_NAMESPACE
  ip("link add name va mtu 1400 type veth peer name vb");
  ip("addr add 192.0.2.1/24 dev va");
  boost::asio::io_context loop;
  const auto monitor = Monitor::open(loop).value();
  REQUIRE(monitor.link("va"));
  CHECK(monitor.link("va")->mtu == 1400);
  CHECK(monitor.link("va")->kind == "veth");
  CHECK(monitor.link("va")->lower == monitor.link("vb")->index);
  CHECK(monitor.link("lo")->has(LinkFlag::loopback));
  CHECK(has_address(monitor, "va", address_of("192.0.2.1")));
  CHECK(monitor.counters().dumps == 1);
}

TEST_CASE("added, changed and removed links are reported") {
  IN_NETWORK_NAMESPACE
  MonitorFixture fixture;
  ip("link add name va type veth peer name vb");
  REQUIRE(run_until(fixture.loop, [&] { return fixture.counts.links_added == 2; }));
  CHECK_FALSE(fixture.monitor.link("va")->is_up());
  ip("link set va up");
  ip("link set vb up");
  REQUIRE(run_until(fixture.loop, [&] { return fixture.monitor.link("va")->is_up(); }));
  ip("link set vb down");
  REQUIRE(run_until(fixture.loop, [&] { return !fixture.monitor.link("va")->is_up(); }));
  CHECK(fixture.monitor.link("va")->has(LinkFlag::up));
  ip("link set vb name vc");
  REQUIRE(run_until(fixture.loop, [&] { return fixture.monitor.link("vc") != nullptr; }));
  CHECK(fixture.monitor.link("vb") == nullptr);
  ip("link del va");
  REQUIRE(run_until(fixture.loop, [&] { return fixture.counts.links_removed == 2; }));
  CHECK(fixture.monitor.link("va") == nullptr);
  CHECK(fixture.monitor.link_cache().address_count() == 0);
}

TEST_CASE("an address removed by another process is reported") {
  IN_NETWORK_NAMESPACE
  ip("addr add 127.0.0.2/32 dev lo");
  MonitorFixture fixture;
  ip("addr del 127.0.0.2/32 dev lo");
  REQUIRE(run_until(fixture.loop, [&] { return fixture.counts.addresses_removed == 1; }));
  CHECK_FALSE(has_address(fixture.monitor, "lo", address_of("127.0.0.2")));
  ip("addr add 127.0.0.2/32 dev lo");
  REQUIRE(run_until(fixture.loop, [&] { return fixture.counts.addresses_added == 1; }));
}

TEST_CASE("a tentative IPv6 address that becomes usable is reported as changed") {
  IN_NETWORK_NAMESPACE
  ip("link add name va type veth peer name vb");
  ip("link set va up");
  ip("link set vb up");
  ip("addr add 2001:db8::1/64 dev va");
  MonitorFixture fixture;
  const auto key = plain_address(fixture.monitor.link("va")->index, address_of("2001:db8::1"), 64).key();
  REQUIRE(fixture.monitor.link_cache().address(key));
  CHECK_FALSE(fixture.monitor.link_cache().address(key)->is_usable());
  REQUIRE(run_until(fixture.loop, [&] { return fixture.monitor.link_cache().address(key)->is_usable(); }));
  CHECK(fixture.counts.addresses_changed > 0);
  CHECK(fixture.counts.addresses_removed == 0);
}

TEST_CASE("after an overrun everything is read again and nothing is missed") {
  IN_NETWORK_NAMESPACE
  ip("link set lo up");
  MonitorFixture fixture{{.receive_buffer = 4096}};
  const auto link = fixture.monitor.link("lo")->index;
  boost::asio::io_context other;  // the monitor's loop is not run meanwhile
  auto socket = Socket::open(other, {.slice = 1 << 20}).value();
  Batch batch;
  for (unsigned n = 0; n < 2000; ++n)
    add_address(batch, plain_address(link, address_of(base::format("10.0.{}.{}", n / 250, n % 250 + 1)), 32));
  socket.send(std::move(batch), nullptr);
  REQUIRE(run_until(fixture.loop, [&] { return fixture.counts.addresses_added == 2000; }));
  CHECK(fixture.monitor.counters().overruns > 0);
  CHECK(fixture.monitor.counters().dumps > 1);

  Batch removals;
  for (unsigned n = 0; n < 2000; ++n)
    remove_address(removals, plain_address(link, address_of(base::format("10.0.{}.{}", n / 250, n % 250 + 1)), 32));
  socket.send(std::move(removals), nullptr);
  REQUIRE(run_until(other, [&] { return socket.idle(); }));
  REQUIRE(run_until(fixture.loop, [&] { return fixture.counts.addresses_removed == 2000; }));
  CHECK(fixture.counts.addresses_added == 2000);
}

TEST_CASE("a refresh without differences reports nothing") {
  IN_NETWORK_NAMESPACE
  ip("addr add 127.0.0.2/32 dev lo");
  MonitorFixture fixture;
  fixture.monitor.refresh();
  fixture.monitor.refresh();  // while the first is under way
  REQUIRE(run_until(fixture.loop, [&] { return fixture.monitor.counters().dumps == 2; }));
  CHECK(fixture.counts.addresses_added + fixture.counts.addresses_removed + fixture.counts.links_changed == 0);
  CHECK(fixture.counts.links_added + fixture.counts.links_removed + fixture.counts.addresses_changed == 0);
}

TEST_CASE("a removed observer is not called, whichever is destroyed first") {
  IN_NETWORK_NAMESPACE
  boost::asio::io_context loop;
  std::optional<Monitor> monitor{Monitor::open(loop).value()};
  int left = 0, stayed = 0;
  std::optional<Subscription> leaver;
  leaver = monitor->observe([&](const Change &) {
    ++left;
    leaver.reset();
  });
  auto stayer = monitor->observe([&](const Change &) { ++stayed; });
  ip("link add name va type veth peer name vb");
  REQUIRE(run_until(loop, [&] { return stayed >= 2; }));
  CHECK(left == 1);
  monitor.reset();
  stayer.reset();
}

TEST_CASE("a destroyed monitor leaves nothing behind in the loop") {
  IN_NETWORK_NAMESPACE
  boost::asio::io_context loop;
  int told = 0;
  {
    auto monitor = Monitor::open(loop).value();
    const auto subscription = monitor.observe([&](const Change &) { ++told; });
    ip("link add name va type veth peer name vb");
  }
  loop.run();
  CHECK(told == 0);
}

TEST_CASE("an idle monitor receives nothing and does not keep the loop running") {
  IN_NETWORK_NAMESPACE
  MonitorFixture fixture;
  fixture.monitor.stop_notifications();
  ip("addr add 127.0.0.2/32 dev lo");
  fixture.loop.run();
  CHECK(fixture.counts.addresses_added == 0);
  CHECK_FALSE(has_address(fixture.monitor, "lo", address_of("127.0.0.2")));
}

}  // namespace monitor_test
