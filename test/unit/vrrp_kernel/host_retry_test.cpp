// Changes of the host are repeated until they hold.
#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <memory>

#include "failing_calls.hpp"
#include "fake_runner.hpp"
#include "namespace.hpp"
#include "problem_texts.hpp"
#include "vrrp/announce/pacer.hpp"
#include "vrrp/kernel/host_setup.hpp"
#include "without_descriptors.hpp"

namespace host_retry_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using sempervivum::test::FailingCall;
using sempervivum::test::ip;
using sempervivum::test::run_until;
using sempervivum::test::WithoutDescriptors;

const std::string owner = "VI_1";

vrrp::PlannedAddress vip() {
  auto address = netlink::plain_address({}, base::IpAddress::parse("192.0.2.100").value(), 24);
  address.protocol = netlink::keepalived_protocol;
  return {std::string{"va"}, address, true};
}

vrrp::Resources with_vip() { return {{vip()}, {}, {}}; }

vrrp::Plan with_vmac() {
  vrrp::Plan plan;
  auto &link = plan.links.emplace_back();
  link.owner = owner;
  link.name = "vrrp.51";
  link.base = "va";
  link.kind = netlink::Macvlan{};
  return plan;
}

/// A veth pair, and a socket that soon gives up on a reply.
struct Host {
  Host() {
    ip("link add name va type veth peer name vb");
    ip("link set va up");
    ip("link set vb up");
    ip("addr add 192.0.2.1/24 dev va");
    REQUIRE(until([this] { return is_up("va"); }));
  }

  bool until(const std::function<bool()> &happened) { return run_until(io, happened); }
  bool is_up(std::string_view name) const { return monitor.link(name) != nullptr && monitor.link(name)->is_up(); }
  bool has_vip() const {
    auto key = vip().address.key();
    key.link = monitor.link("va")->index;
    return monitor.link_cache().address(key) != nullptr;
  }
  std::ptrdiff_t unremoved_vips() const {
    return std::ranges::count_if(test::problem_texts(reconciler), [](const std::string &text) {
      return text.starts_with("CRITICAL vip_left: VI_1 cannot remove address 192.0.2.100 on va: ");
    });
  }
  void hold_vip() {
    owned->hold(with_vip(), owner);
    REQUIRE(until([this] { return has_vip() && socket.idle(); }));
  }

  boost::asio::io_context io;
  sempervivum::test::LogBook book;
  base::Log log{book};
  netlink::Socket socket = netlink::Socket::open(io, {.timeout = 20ms}).value();
  netlink::Monitor monitor = netlink::Monitor::open(io).value();
  event::Timers timers{io};
  vrrp::Reconciler reconciler{io, socket, monitor, log};
  vrrp::HostSetup setup{io, socket, monitor, reconciler, timers, log};
  netlink::Subscription changes =
      monitor.observe([this](const netlink::Change &change) { setup.on_netlink_change(change); });
  std::unique_ptr<vrrp::OwnedResources> owned =
      std::make_unique<vrrp::OwnedResources>(reconciler, [](base::Instant) {});
};

TEST_CASE("a failed removal is reported, logged once, and repeated after its owner is gone") {
  IN_NETWORK_NAMESPACE
  Host host;
  host.hold_vip();
  {
    const FailingCall failing{FailingCall::sendto, GENERATE(ENOBUFS, EPERM, FailingCall::swallowed)};
    host.owned->release(with_vip(), owner);
    host.owned.reset();
    REQUIRE(host.until([&] { return failing.count() >= 3; }));
    CHECK(host.unremoved_vips() == 1);
    CHECK(host.book.lines.size() == 1);
  }
  CHECK(host.until([&] { return !host.has_vip() && host.reconciler.idle(); }));
  CHECK(host.unremoved_vips() == 0);
  CHECK(test::problem_texts(host.setup).empty());
}

TEST_CASE("a failed removal is dropped when the VIP is wanted again") {
  IN_NETWORK_NAMESPACE
  Host host;
  host.hold_vip();
  {
    const FailingCall failing{FailingCall::sendto, FailingCall::swallowed};
    host.owned->release(with_vip(), owner);
    REQUIRE(host.until([&] { return host.unremoved_vips() > 0; }));
  }
  unsigned changes = 0;
  const auto counting = host.monitor.observe([&](const netlink::Change &change) {
    changes += std::holds_alternative<netlink::AddressRemoved>(change) ? 1U : 0U;
  });
  host.owned->hold(with_vip(), owner);
  CHECK(host.unremoved_vips() == 0);
  CHECK(host.until([&] { return host.reconciler.idle(); }));
  host.io.run_for(100ms);
  CHECK(changes == 0);
}

TEST_CASE("a VMAC is made and removed although requests get lost, and the stop waits for that") {
  IN_NETWORK_NAMESPACE
  Host host;
  auto plan = with_vmac();
  {
    const FailingCall failing{FailingCall::sendto, FailingCall::swallowed};
    host.setup.prepare(plan, [] {});
    REQUIRE(host.until([&] { return failing.count() >= 2; }));
    CHECK_FALSE(test::problem_texts(host.setup).empty());
  }
  REQUIRE(host.until([&] { return host.is_up("vrrp.51") && test::problem_texts(host.setup).empty(); }));
  {
    const FailingCall failing{FailingCall::sendto, FailingCall::swallowed};
    host.setup.release(false, [] {});
    REQUIRE(host.until([&] { return failing.count() >= 3; }));
    CHECK_FALSE(host.setup.is_released());
  }
  CHECK(host.until([&] { return host.setup.is_released() && host.monitor.link("vrrp.51") == nullptr; }));
}

TEST_CASE("sysctls are set and restored once files can be opened") {
  IN_NETWORK_NAMESPACE
  Host host;
  const auto arp_ignore = [] { return netlink::read_sysctl("ipv4/conf/va/arp_ignore").value(); };
  vrrp::Plan nothing;
  host.setup.prepare(nothing, [] {});
  auto plan = with_vmac();
  {
    const WithoutDescriptors none;
    host.setup.prepare(plan, [] {});
    host.io.run_for(100ms);
    CHECK_FALSE(host.is_up("vrrp.51"));
  }
  REQUIRE(host.until([&] { return host.is_up("vrrp.51") && test::problem_texts(host.setup).empty(); }));
  CHECK(arp_ignore() == 1);
  {
    const WithoutDescriptors none;
    host.setup.release(false, [] {});
    host.io.run_for(100ms);
    CHECK_FALSE(host.setup.is_released());
  }
  REQUIRE(host.until([&] { return host.setup.is_released(); }));
  CHECK(arp_ignore() == 0);
}

TEST_CASE("a leftover VIP is removed after a shortage at the start, even if a stop comes first") {
  IN_NETWORK_NAMESPACE
  Host host;
  host.hold_vip();
  host.owned.reset();
  // Kernels before Linux 5.18 do not keep the mark.
  if (vrrp::marked_as_virtual(host.monitor.link_cache()).empty()) return;
  const bool stops = GENERATE(false, true);
  vrrp::Plan nothing;
  bool ready = false;
  {
    const WithoutDescriptors none;
    host.setup.prepare(nothing, [&] { ready = true; });
    CHECK_FALSE(ready);
    if (stops) host.setup.release(false, [] {});
  }
  CHECK(host.until([&] { return !host.has_vip() && (stops ? host.setup.is_released() : ready); }));
  CHECK(ready == !stops);
}

TEST_CASE("a stop before the instances have started removes their leftover VIPs") {
  IN_NETWORK_NAMESPACE
  Host host;
  host.hold_vip();
  host.owned.reset();
  auto plan = with_vmac();
  plan.instances.emplace_back().addresses = std::vector{vip()};
  host.setup.prepare(plan, [] { FAIL("the instances start"); });
  host.setup.release(false, [] {});
  CHECK(host.until([&] { return host.setup.is_released() && !host.has_vip(); }));
}

TEST_CASE("nftables rules are set after a shortage, and again after their removal by another program") {
  IN_NETWORK_NAMESPACE
  if (std::system("nft list ruleset") != 0) {
    WARN("skipped: needs nft and nf_tables");
    return;
  }
  Host host;
  vrrp::Firewall firewall{host.io, host.monitor, host.log};
  {
    const FailingCall failing{FailingCall::sendto, ENOBUFS};
    firewall.set_wanted(
        {.table = "ours", .vips = {{vrrp::filtered_vip(vip().interface, vip().address), vrrp::VipSet::ipv4}}});
    host.io.run_for(200ms);
    CHECK_FALSE(firewall.idle());
  }
  REQUIRE(host.until([&] { return firewall.idle(); }));
  CHECK(host.book.lines.size() == 1);
  REQUIRE(std::system("nft delete table ip ours") == 0);
  CHECK(host.until([&] { return host.book.lines.size() == 2; }));
  CHECK(std::system("nft list table ip ours >/dev/null") == 0);
}

TEST_CASE("announcements that cannot be sent are sent later, unless they are cancelled") {
  IN_NETWORK_NAMESPACE
  Host host;
  auto announcer = vrrp::Announcer::open(host.io).value();
  vrrp::Pacer pacer{host.timers, announcer, host.monitor.link_cache()};
  vrrp::GarpIntervals intervals;
  intervals.ipv4 = GENERATE(0ms, 1ms);
  pacer.set({intervals});
  const auto &link = *host.monitor.link("va");
  const auto one =
      std::make_shared<const std::vector<vrrp::Announcement>>(1, vrrp::Announcement{.address = vip().address.address,
                                                                                    .link = link.index,
                                                                                    .hardware_type = link.hardware_type,
                                                                                    .hardware = link.address,
                                                                                    .broadcast = link.broadcast});
  vrrp::Pacer::Burst kept;
  {
    const FailingCall failing{FailingCall::sendmmsg, ENOBUFS};
    kept = pacer.announce(one, 1);
    const auto cancelled = pacer.announce(one, 1);
    REQUIRE(host.until([&] { return failing.count() >= 4; }));
  }
  REQUIRE(host.until([&] { return announcer.counters().sent != 0; }));
  host.io.run_for(200ms);
  CHECK(announcer.counters().sent == 1);
}

}  // namespace host_retry_test
