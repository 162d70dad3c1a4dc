#include <netinet/in.h>

#include <functional>
#include <sstream>

#include "catch.hpp"
#include "daemon/ctl/doctor/director.hpp"
#include "daemon/ctl/doctor/report.hpp"

namespace doctor_director_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using netlink::IpvsForwarding;

namespace {

base::IpAddress address(std::string_view text) { return base::IpAddress::parse(text).value(); }

/// An idle, healthy director without VRRP, with one service and one real server.
struct Director {
  netlink::IpvsServiceKey key{.protocol = IPPROTO_TCP, .address = address("192.0.2.1"), .port = 80};
  ctl::IpvsEndpoint server{address("10.0.0.2"), 80};
  IpvsForwarding forwarding = IpvsForwarding::direct;
  ctl::ServerFacts facts{};
  bool has_address = true;
  bool is_in_table = true;
  std::uint32_t weight = 1;
  netlink::IpvsStatistics before{}, after{};
  std::vector<ctl::IpvsConnection> first{}, second{};
  std::uint16_t last_port = 1024;

  Director &nat() {
    forwarding = IpvsForwarding::nat;
    return *this;
  }
  Director &without_forwarding() {
    facts.forwarding_switch = "net.ipv4.ip_forward";
    return *this;
  }
  Director &by_mark() {
    key = {.fwmark = 7, .address = {}};
    has_address = false;
    server.port = 0;
    return *this;
  }
  /// Adds connections that are in both readings, which are 3.2 s apart.
  Director &connect(unsigned count, bool is_half_open, unsigned expires_later) {
    for (unsigned made = 0; made < count; ++made) {
      first.push_back(
          {{address("198.51.100.7"), ++last_port}, {address("192.0.2.1"), 80}, {server.address, 80}, is_half_open, 59});
      second.push_back(first.back());
      second.back().expires = expires_later;
    }
    after.connections = before.connections += count;
    before.packets_in += count;
    after.packets_in += count;
    return *this;
  }
  Director &retrying(unsigned count) {
    after.packets_in += 2 * std::uint64_t{count};
    return connect(count, true, 58);
  }
  /// The scanner's reset has renewed each connection just after the first reading.
  Director &scanned(unsigned count) { return connect(count, true, 57); }
  Director &served_earlier(unsigned count) {
    if (forwarding == IpvsForwarding::nat) after.packets_out = before.packets_out += count;
    return connect(count, false, 56);
  }
  Director &served_now() {
    served_earlier(1).first.pop_back();
    return *this;
  }

  ctl::IpvsReading reading(const netlink::IpvsStatistics &counters, std::vector<ctl::IpvsConnection> table) const {
    ctl::IpvsReading made;
    if (is_in_table)
      made.services[key] = {{.destination = destination(),
                             .statistics = counters,
                             .active_connections = static_cast<std::uint32_t>(table.size())}};
    made.connections = std::move(table);
    return made;
  }
  netlink::IpvsDestination destination() const {
    return {.key = server, .forwarding = forwarding, .weight = weight, .tunnel = {}};
  }

  ctl::Evidence evidence() const {
    ctl::ExaminedService service{.has_address = has_address, .is_udp = key.protocol == IPPROTO_UDP};
    service.plan.name = "web";
    service.plan.entries.emplace_back().key = key;
    service.plan.servers.emplace_back().destination = destination();
    return {
        .daemon = {ctl::Presence::mute},
        .director = {{service}, {{server.address, facts}}, {}, reading(before, first), reading(after, second), 3200ms}};
  }

  /// The names of the findings, and those of the notes in brackets.
  std::string verdict() const {
    const auto report = ctl::doctor_report(evidence());
    std::string all;
    for (const auto &finding : report.findings) all += finding.name;
    for (const auto &note : report.notes) all += "(" + note.name.value_or("") + ")";
    CHECK(ctl::to_text(report).find("nothing wrong") == std::string::npos);
    auto answered = evidence();
    answered.daemon.presence = ctl::Presence::answers;
    CHECK(all.empty() == (ctl::to_text(ctl::doctor_report(answered)).find("nothing wrong") != std::string::npos));
    return all;
  }
};

struct Case {
  const char *what;
  std::function<void(Director &)> arrange;
  const char *expected;
};

const std::vector<Case> cases{
    {"an idle director", [](Director &) {}, ""},
    {"DR without forwarding", [](Director &d) { d.without_forwarding(); }, ""},
    {"NAT without forwarding", [](Director &d) { d.nat().without_forwarding(); }, "forwarding-off"},
    {"the same with clients", [](Director &d) { d.nat().without_forwarding().retrying(9); }, "forwarding-off"},
    {"the same by a mark", [](Director &d) { d.nat().without_forwarding().by_mark(); }, "forwarding-off"},
    {"the same, and it serves", [](Director &d) { d.nat().without_forwarding().served_now(); }, "(forwarding-off)"},
    {"one-way UDP without forwarding", [](Director &d) { d.nat().without_forwarding().key.protocol = IPPROTO_UDP; },
     "(forwarding-off)"},
    {"NAT without replies", [](Director &d) { d.nat().retrying(5); }, "replies-bypass"},
    {"NAT whose replies have ended", [](Director &d) { d.nat().served_earlier(50).retrying(5); }, "replies-bypass"},
    {"NAT without replies to one client", [](Director &d) { d.nat().retrying(1); }, "(replies-bypass)"},
    {"NAT whose replies are lost later", [](Director &d) { d.nat().retrying(9).after.packets_out = 9; }, ""},
    {"NAT after a scan", [](Director &d) { d.nat().served_earlier(1).scanned(100); }, ""},
    {"DR without the VIP", [](Director &d) { d.retrying(5); }, "server-lacks-vip"},
    {"the same by a mark", [](Director &d) { d.by_mark().retrying(5); }, "server-lacks-vip"},
    {"DR that has lost the VIP", [](Director &d) { d.served_earlier(10).retrying(40); }, "server-lacks-vip"},
    {"DR with a few half-open connections", [](Director &d) { d.retrying(4); }, "(server-lacks-vip)"},
    {"DR with some broken clients", [](Director &d) { d.served_earlier(10).retrying(9); }, "(server-lacks-vip)"},
    {"DR that serves other clients", [](Director &d) { d.served_now().retrying(40); }, ""},
    {"idle DR after a scan", [](Director &d) { d.scanned(100); }, "(server-lacks-vip)"},
    {"used DR after a scan", [](Director &d) { d.served_earlier(1).scanned(100); }, ""},
    {"a server on this host", [](Director &d) { d.retrying(9).facts.is_local = true; }, ""},
    {"a missing service", [](Director &d) { d.is_in_table = false; }, "service-missing"},
    {"no weight", [](Director &d) { d.weight = 0; }, "no-real-server"},
    {"an address that nobody sets", [](Director &d) { d.retrying(9).has_address = false; },
     "(service-address-missing)"},
};

}  // namespace

TEST_CASE("a director gets a finding only with proof, and a note for a suspicion") {
  for (const auto &[what, arrange, expected] : cases) {
    INFO(what);
    Director director;
    arrange(director);
    CHECK(director.verdict() == expected);
  }
}

TEST_CASE("an IPVS table that cannot be read is neither a finding nor in order") {
  auto evidence = Director{}.evidence();
  evidence.director.first = evidence.director.second = {};
  evidence.director.unread = "no permission";
  const auto report = ctl::doctor_report(evidence);
  CHECK(report.findings.empty());
  CHECK_FALSE(report.has_examined());
  CHECK(ctl::to_text(report).find("1 virtual server: no permission") != std::string::npos);
}

TEST_CASE("a thousand missing services are three findings") {
  Director director;
  director.is_in_table = false;
  auto evidence = director.evidence();
  evidence.director.services.resize(1000, ctl::ExaminedService{evidence.director.services.front()});
  const auto findings = ctl::doctor_report(evidence).findings;
  REQUIRE(findings.size() == 3);
  CHECK(findings.back().text.ends_with("(and 997 more like this)"));
}

TEST_CASE("the table of connections is read in both families, without UDP and templates") {
  std::istringstream table{
      "Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires PEName PEData\n"
      "TCP 0A090002 9C40 0A090064 0050 0A070002 1F90 SYN_RECV         59\n"
      "TCP 0A090002 0000 0A090064 0050 0A070002 1F90 ASSURED         300\n"
      "UDP 0A090002 9C41 0A090064 0035 0A070002 0035 UDP             299\n"
      "TCP fd00:0009:0000:0000:0000:0000:0000:0002 9C42 fd00:0009:0000:0000:0000:0000:0000:0100 0050 0A070002 0050 "
      "ESTABLISHED     899\n"
      "TCP 0A09\n"};
  const auto connections = ctl::parse_connections(table);
  REQUIRE(connections.size() == 2);
  CHECK(connections[0].server == ctl::IpvsEndpoint{address("10.7.0.2"), 8080});
  CHECK((connections[0].is_half_open && connections[0].expires == 59));
  CHECK(connections[1].service == ctl::IpvsEndpoint{address("fd00:9::100"), 80});
  CHECK_FALSE(connections[1].is_half_open);
}

}  // namespace doctor_director_test
