#include "vrrp/examination/diagnosis.hpp"

#include <array>
#include <functional>

#include "catch.hpp"
#include "vrrp/driver/plan_advert.hpp"
#include "vrrp/plans.hpp"

namespace diagnosis_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using base::Family;
using test::ip_address;

namespace {

constexpr base::InterfaceIndex eth0{2};

/// A healthy backup of VRID 51 on eth0, and the steps that spoil it.
struct DiagnosisFixture {
  Family family;
  vrrp::ExaminedInstance us{.plan = test::instance("VI_1", 51), .link = eth0, .link_name = "eth0"};
  vrrp::InstancePlan theirs{};
  vrrp::Observation seen{};

  base::IpAddress host(int number) const {
    return ip_address((family == Family::ipv4 ? "192.0.2." : "fe80::") + std::to_string(number));
  }

  explicit DiagnosisFixture(Family chosen) : family{chosen} {
    auto &plan = us.plan;
    plan.family = family;
    plan.router.version = vrrp::Version::v3;
    plan.router.advert_interval = 1s;
    plan.multicast_group = ip_address(family == Family::ipv4 ? "224.0.0.18" : "ff02::12");
    plan.addresses = {test::planned(host(100).to_string())};
    us.own_addresses = {host(1)};
    us.probes = {{host(100), eth0, "eth0", {}, {}}};
    theirs = plan;
    receive_peer_advert();
    seen.holders = {{host(100), eth0, base::HardwareAddress{std::array<std::byte, 6>{std::byte{2}}}}};
  }

  /// Three adverts of host 2, made from `theirs`, have come through the filter.
  void receive_peer_advert() {
    const auto destination = theirs.unicast() ? theirs.peers.front().address : theirs.multicast_group;
    const auto packed = vrrp::packed_addresses(theirs);
    const vrrp::Advert advert{.version = theirs.router.version,
                              .vrid = theirs.router.vrid,
                              .priority = base::Priority{150},
                              .addresses = {family, packed}};
    std::vector<std::byte> payload(vrrp::encoded_size(advert));
    vrrp::encode(advert, host(2), destination, payload, theirs.checksum);
    seen.routers = {{.link = eth0,
                     .link_name = "eth0",
                     .arrival = {.source = host(2), .destination = destination},
                     .payload = payload,
                     .vrid = advert.vrid,
                     .priority = advert.priority,
                     .interval = 1s,
                     .addresses = {theirs.addresses.front().address.address},
                     .count = 3,
                     .silent_for = 500ms}};
    seen.delivered = {{eth0, host(2), advert.vrid}};
  }

  DiagnosisFixture &filtered() {
    seen.delivered.clear();
    return *this;
  }
  DiagnosisFixture &master(unsigned sent = 3) {
    us.has_vip = true;
    seen.sent[{eth0, family, us.plan.router.vrid}][std::nullopt] = sent;
    return *this;
  }
  DiagnosisFixture &unheard() {
    seen.routers.clear();
    return filtered();
  }
  DiagnosisFixture &alone() {
    seen.holders.clear();
    return unheard();
  }
  DiagnosisFixture &unicast() {
    us.plan.peers = {{host(2)}};
    theirs.peers = {{host(1)}};
    receive_peer_advert();
    return *this;
  }
  DiagnosisFixture &their(const std::function<void(vrrp::InstancePlan &)> &change) {
    change(theirs);
    receive_peer_advert();
    return *this;
  }
  DiagnosisFixture &other_vrid() {
    return their([](auto &plan) { plan.router.vrid = base::Vrid{52}; });
  }
  DiagnosisFixture &vip_in_two_instances() {
    std::array instances{other_vrid().us, us};
    instances.back().plan = theirs;
    vrrp::find_shared_vips(instances);
    us = instances.front();
    return *this;
  }
  DiagnosisFixture &other_vip() {
    return their([this](auto &plan) { plan.addresses = {test::planned(host(200).to_string())}; });
  }
  DiagnosisFixture &carp() {
    router().is_carp = true;
    router().priority = base::Priority{0};
    router().addresses.clear();
    return *this;
  }
  /// A second unicast instance has our VRID, and is master on this host.
  DiagnosisFixture &other_unicast_master(const base::IpAddress &peer) {
    std::array instances{unicast().us, us};
    instances.back().plan.source = host(11);
    instances.back().plan.peers = {{peer}};
    vrrp::find_shared_vrids(instances);
    us = instances.front();
    seen.sent[{eth0, family, us.plan.router.vrid}][vrrp::UnicastPath{host(11), peer}] = 3;
    return *this;
  }
  vrrp::SeenRouter &router() { return seen.routers.front(); }

  /// The names of the findings, and "note" for each note.
  std::string names() const {
    const auto diagnosis = vrrp::diagnose(us, seen);
    std::string all;
    for (const auto &finding : diagnosis.findings)
      all += (all.empty() ? "" : " ") + std::string{to_string(finding.kind)};
    for (std::size_t at = 0; at < diagnosis.notes.size(); ++at) all += all.empty() ? "note" : " note";
    return all;
  }
  std::string help() const { return vrrp::diagnose(us, seen).findings.at(0).help; }
};

struct Case {
  const char *what;
  void (*arrange)(DiagnosisFixture &);
  const char *expected;
};

const Case cases[] = {
    {"a backup that hears its master", [](DiagnosisFixture &) {}, ""},
    {"a master alone", [](DiagnosisFixture &s) { s.alone().master(); }, ""},
    {"a unicast backup", [](DiagnosisFixture &s) { s.unicast(); }, ""},
    {"an input filter", [](DiagnosisFixture &s) { s.filtered(); }, "filtered-here"},
    {"an input filter on a master", [](DiagnosisFixture &s) { s.master().filtered(); }, "filtered-here"},
    {"an input filter under unicast", [](DiagnosisFixture &s) { s.unicast().filtered(); }, "filtered-here"},
    {"one filtered advert", [](DiagnosisFixture &s) { s.filtered().router().count = 1; }, ""},
    {"no raw socket", [](DiagnosisFixture &s) { s.filtered().seen.not_listened_for = {"VI_1"}; }, "note"},
    {"an output filter", [](DiagnosisFixture &s) { s.master(0).us.plan.router.priority = base::Priority{200}; },
     "adverts-do-not-leave"},
    {"the VIP beside a better master", [](DiagnosisFixture &s) { s.master(0); }, "stray-vip"},
    {"the VIP on a reported backup",
     [](DiagnosisFixture &s) { s.alone().master(0).us.reported = {vrrp::State::backup}; }, "stray-vip"},
    {"a second master whose rare adverts the daemon rejects",
     [](DiagnosisFixture &s) {
       s.unheard().master().us.reported = {
           vrrp::State::master, false, {{s.host(2), vrrp::RejectReason::interval, "wrong interval"}}};
     },
     "advert-refused"},
    {"no master", [](DiagnosisFixture &s) { s.alone(); }, "no-master"},
    {"a master with a long interval",
     [](DiagnosisFixture &s) { s.unheard().us.reported = {vrrp::State::backup, true}; }, ""},
    {"a VIP that answers no probe", [](DiagnosisFixture &s) { s.seen.holders.clear(); }, "vip-unanswered"},
    {"a routed VIP",
     [](DiagnosisFixture &s) {
       s.unicast().seen.holders.clear();
       s.router().arrival.ttl = 250;
     },
     "note"},
    {"a mistyped peer of a master",
     [](DiagnosisFixture &s) {
       s.unicast().master(0).us.plan.peers = {{s.host(22)}};
       s.us.plan.router.priority = base::Priority{200};
     },
     "peer-not-listed"},
    {"a mistyped peer of a backup", [](DiagnosisFixture &s) { s.unicast().us.plan.peers = {{s.host(22)}}; }, "note"},
    {"a listed peer with another VIP", [](DiagnosisFixture &s) { s.unicast().other_vip(); }, "vips-differ"},
    {"a VIP that the master lacks",
     [](DiagnosisFixture &s) { s.us.plan.addresses.push_back(test::planned(s.host(101).to_string())); }, "vips-differ"},
    {"the peer's source address",
     [](DiagnosisFixture &s) {
       s.unicast().us.plan.source = s.host(2);
       s.us.has_source = false;
     },
     "source-in-use"},
    {"our source address on the peer",
     [](DiagnosisFixture &s) { s.master().router().impostor = s.seen.holders.front().hardware; }, "source-in-use"},
    {"our own advert, reflected",
     [](DiagnosisFixture &s) {
       s.master().router().impostor = base::HardwareAddress{};
       s.seen.holders.clear();
     },
     ""},
    {"keepalived, addressed at a second address",
     [](DiagnosisFixture &s) { s.unicast().master().us.first_address = s.host(9); }, "advert-refused"},
    {"sshd at the own address only", [](DiagnosisFixture &s) { s.alone().master().seen.listeners = {{s.host(1), 22}}; },
     ""},
    {"unicast peers that are down", [](DiagnosisFixture &s) { s.unicast().alone().master(0); }, "note"},
    {"a VIP left by a killed daemon",
     [](DiagnosisFixture &s) { s.unicast().alone().master(0).seen.daemon_runs = false; }, "adverts-do-not-leave"},
    {"a peer that does not hear us", [](DiagnosisFixture &s) { s.master(); }, "not-heard-there"},
    {"a peer that has stepped down", [](DiagnosisFixture &s) { s.master().router().silent_for = 3s; }, ""},
    {"a peer that has resigned", [](DiagnosisFixture &s) { s.master().router().priority = base::resign_priority; }, ""},
    {"our VIP under another VRID", [](DiagnosisFixture &s) { s.other_vrid(); }, "other-vrid"},
    {"one VIP in two instances with one master", [](DiagnosisFixture &s) { s.vip_in_two_instances(); }, ""},
    {"one VIP in two instances with two masters", [](DiagnosisFixture &s) { s.vip_in_two_instances().master(); },
     "other-vrid"},
    {"the VIP of another instance that is master here",
     [](DiagnosisFixture &s) {
       s.vip_in_two_instances().alone().master(0).seen.sent[{eth0, s.family, s.theirs.router.vrid}][std::nullopt] = 3;
     },
     ""},
    {"two VRIDs that the peer has swapped",
     [](DiagnosisFixture &s) {
       const auto first = DiagnosisFixture{s.family}.other_vip().router();
       s.other_vrid().seen.routers.push_back(first);
     },
     "other-vrid"},
    {"our VRID for another VIP", [](DiagnosisFixture &s) { s.other_vip(); }, "vrid-in-use"},
    {"our VRID by multicast, and we use unicast",
     [](DiagnosisFixture &s) {
       s.other_vip().seen.holders.clear();
       s.us.plan.peers = {{s.host(3)}};
     },
     "no-master"},
    {"CARP with our VRID", [](DiagnosisFixture &s) { s.master().carp().seen.holders.clear(); }, "vrid-in-use"},
    {"CARP, and no master", [](DiagnosisFixture &s) { s.carp().seen.holders.clear(); }, "vrid-in-use no-master"},
    {"CARP with another VHID", [](DiagnosisFixture &s) { s.other_vrid().master().carp().seen.holders.clear(); }, ""},
    {"our VRID in an instance with another peer", [](DiagnosisFixture &s) { s.other_unicast_master(s.host(12)); }, ""},
    {"our VRID in an instance with another source", [](DiagnosisFixture &s) { s.other_unicast_master(s.host(2)); }, ""},
    {"another cluster", [](DiagnosisFixture &s) { s.other_vip().other_vrid().master().seen.holders.clear(); }, ""},
    {"our VRID on another interface",
     [](DiagnosisFixture &s) {
       s.other_vip().seen.holders.clear();
       s.master().router().link = base::InterfaceIndex{3};
     },
     ""},
    {"another version",
     [](DiagnosisFixture &s) { s.their([](auto &plan) { plan.router.version = vrrp::Version::v2; }); },
     "advert-refused"},
    {"a routed advert", [](DiagnosisFixture &s) { s.router().arrival.ttl = 254; }, "advert-refused"},
    {"multicast to a unicast instance", [](DiagnosisFixture &s) { s.filtered().us.plan.peers = {{s.host(2)}}; },
     "advert-refused"},
    {"another multicast group", [](DiagnosisFixture &s) { s.filtered().us.plan.multicast_group = {}; },
     "advert-refused"},
    {"an owner whose address we have",
     [](DiagnosisFixture &s) { s.master().filtered().router().arrival.source = s.host(100); }, "advert-refused"},
    {"a switch that drops multicast", [](DiagnosisFixture &s) { s.unheard().master(); }, "address-in-use"},
    {"adverts through a tunnel", [](DiagnosisFixture &s) { s.unicast().seen.routers.clear(); }, ""},
    {"a port at the own address only",
     [](DiagnosisFixture &s) { s.alone().master().seen.listeners = {{s.host(1), 80}}; }, "listens-elsewhere"},
    {"a port at both",
     [](DiagnosisFixture &s) { s.alone().master().seen.listeners = {{s.host(1), 80}, {s.host(100), 80}}; }, ""},
    {"a port of a backup", [](DiagnosisFixture &s) { s.seen.listeners = {{s.host(1), 80}}; }, "note"},
    {"a VIP that came or went", [](DiagnosisFixture &s) { s.filtered().us.changed = true; }, "note"},
    {"an interface that is down", [](DiagnosisFixture &s) { s.master(0).us.link_is_up = false; }, "note"},
    {"an interface without ARP", [](DiagnosisFixture &s) { s.us.probes.clear(); }, "note"},
    {"a probe that was not needed", [](DiagnosisFixture &s) { s.seen.unprobed = {{eth0, s.host(100)}}; }, ""},
    {"a flood of adverts", [](DiagnosisFixture &s) { s.master(0).seen.advert_flood = true; }, "note"},
    {"a flood of ARP", [](DiagnosisFixture &s) { s.filtered().seen.answer_flood = true; }, "filtered-here note"},
};

}  // namespace

TEST_CASE("each cause has its finding in both families, and a healthy pair has none") {
  for (const auto family : {Family::ipv4, Family::ipv6})
    for (const auto &[what, arrange, expected] : cases) {
      INFO(what << " in IPv" << static_cast<int>(family));
      DiagnosisFixture fixture{family};
      arrange(fixture);
      CHECK(fixture.names() == expected);
    }
}

TEST_CASE("a probe that was not sent leaves the diagnosis incomplete, and causes no finding") {
  DiagnosisFixture fixture{GENERATE(Family::ipv4, Family::ipv6)};
  fixture.alone().master();
  CHECK_FALSE(vrrp::diagnose(fixture.us, fixture.seen).lacks_probes);
  fixture.seen.unprobed = {{eth0, fixture.host(100)}};
  CHECK(vrrp::diagnose(fixture.us, fixture.seen).lacks_probes);
  CHECK(fixture.names().empty());
}

TEST_CASE("rp_filter is blamed only if its counter has risen and the route back leaves elsewhere") {
  DiagnosisFixture fixture{Family::ipv4};
  fixture.filtered().router().route_back = "eth1";
  CHECK(fixture.names() == "filtered-here");
  fixture.seen.reverse_path_drops = 3;
  CHECK(fixture.names() == "rp-filter");
  CHECK(fixture.help().starts_with("the route to 192.0.2.2 leaves by eth1"));
  fixture.router().route_back = "eth0";
  CHECK(fixture.names() == "filtered-here");
}

TEST_CASE("the hint for a packet filter depends on the names of tables and chains") {
  DiagnosisFixture fixture{Family::ipv4};
  CHECK(fixture.filtered().help() == "let IP protocol 112 to 224.0.0.18 through the packet filter");
  fixture.seen.chains = {
      {"inet", "site", "in", true}, {"ip6", "filter", "INPUT", true}, {"inet", "site", "out", false}};
  CHECK(fixture.help() == "nft insert rule inet site in meta l4proto 112 accept");
  fixture.seen.chains.push_back({"ip", "filter", "ufw-user-input"});
  CHECK(fixture.help() == "ufw allow from 192.0.2.2 to 224.0.0.18");
  fixture.seen.chains.push_back({"inet", "firewalld", "filter_INPUT", true});
  CHECK(fixture.help() ==
        "firewall-cmd --permanent --zone=\"$(firewall-cmd --get-zone-of-interface='eth0')\" "
        "--add-protocol=vrrp && firewall-cmd --reload");
}

TEST_CASE("the suggested VRID is used neither by a peer nor by this host") {
  DiagnosisFixture fixture{Family::ipv4};
  fixture.other_vip().seen.sent[{eth0, Family::ipv4, base::Vrid{52}}][std::nullopt] = 3;
  CHECK(fixture.help().find("such as 53\n") != std::string::npos);
}

TEST_CASE("the remedy for adverts that the daemon rejects follows from the reason, and not from its text") {
  using enum vrrp::RejectReason;
  const auto help_for = [](std::optional<vrrp::RejectReason> reason) {
    DiagnosisFixture fixture{Family::ipv4};
    fixture.unheard().master().us.reported = {vrrp::State::master, false, {{fixture.host(2), reason, "any words"}}};
    return fixture.help();
  };
  CHECK_THAT(help_for(auth_ext_stale), has_substring("clocks differ"));
  CHECK_THAT(help_for(auth_ext_replay), has_substring("set back"));
  CHECK_THAT(help_for(auth_type_unknown), has_substring("vendor's authentication"));
  CHECK_THAT(help_for(std::nullopt), has_substring("any words; compare the nodes' files"));
}

TEST_CASE("CARP with our VRID is an error only beside a VMAC") {
  DiagnosisFixture fixture{Family::ipv4};
  fixture.master().carp().seen.holders.clear();
  CHECK_FALSE(vrrp::diagnose(fixture.us, fixture.seen).findings.at(0).is_error);
  fixture.us.vmacs = {"vrrp.51"};
  CHECK(vrrp::diagnose(fixture.us, fixture.seen).findings.at(0).is_error);
}

TEST_CASE("the other form of the checksum is a note on a backup, and explains a second master") {
  DiagnosisFixture fixture{Family::ipv4};
  fixture.their([](auto &plan) { plan.checksum = vrrp::ChecksumScope::message_only; });
  CHECK(fixture.names() == "note");
  CHECK(fixture.master().names() == "not-heard-there");
  CHECK(fixture.help().ends_with("set v3_checksum_as_v2"));
  std::swap(fixture.us.plan.checksum, fixture.theirs.checksum);
  fixture.receive_peer_advert();
  CHECK(fixture.help().ends_with("remove v3_checksum_as_v2"));
  fixture.us.reported = {.state = vrrp::State::master, .other_checksum = fixture.host(2)};
  fixture.router().count = 1;
  const auto help = fixture.help();
  CHECK(help.starts_with("if that is " + fixture.host(2).to_string()));
  CHECK(help.find("remove v3_checksum_as_v2\notherwise the cause cannot be seen") != std::string::npos);
  CHECK(fixture.unheard().help() == help);
}

}  // namespace diagnosis_test
