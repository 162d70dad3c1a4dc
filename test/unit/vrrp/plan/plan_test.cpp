#include "vrrp/plan/plan.hpp"

#include "catch.hpp"
#include "parser/parse.hpp"
#include "vrrp/plans.hpp"

namespace plan_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace std::chrono_literals;
using test::ip_address;

namespace {

/// Resolves everything but what is called /missing.
std::optional<base::Command> resolve(const parser::Command &command, const std::optional<parser::Identity> &) {
  if (command.argv.front() == "/missing") return std::nullopt;
  return base::Command{.path = command.argv.front(), .argv = command.argv};
}

Plan plan_of(const std::string &conf) {
  const auto loaded = parse::text(conf);
  INFO(parse::rendered(loaded));
  REQUIRE(loaded.runnable());
  return make_plan(loaded.config, resolve);
}

/// The plan of the one instance with `more` in it.
InstancePlan instance_of(const std::string &more) {
  return plan_of("vrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n" + more + "\n}\n").instances.at(0);
}

const std::string one_address = "virtual_ipaddress {\n 192.0.2.100/24\n}\n";

}  // namespace

TEST_CASE("defaults are filled in") {
  const auto plan = instance_of(one_address);
  CHECK(plan.name == "VI_1");
  CHECK(plan.router.version == Version::v2);
  CHECK(plan.router.priority == base::Priority{100});
  CHECK(plan.router.advert_interval == 1s);
  CHECK(plan.router.down_timer_adverts == 3);
  CHECK(plan.router.announce.repeat == 5);
  CHECK(plan.router.announce.delay == 5s);
  CHECK(plan.multicast_group == ip_address("224.0.0.18"));
  CHECK_FALSE(plan.unicast());
  CHECK(plan.ttl == 255);
  CHECK(plan.track_primary);
}

TEST_CASE("configured values reach the plan") {
  const auto plan = instance_of(one_address + R"(
    version 3
    priority 150
    advert_int 0.05
    nopreempt
    garp_master_refresh 60
    mcast_src_ip 192.0.2.7
    dont_track_primary
    track_interface {
      eth1 weight -20
    })");
  CHECK(plan.router.version == Version::v3);
  CHECK(plan.router.advert_interval == 50ms);
  CHECK(plan.router.nopreempt);
  CHECK(plan.router.announce.refresh == 60s);
  CHECK(plan.source == ip_address("192.0.2.7"));
  CHECK_FALSE(plan.track_primary);
  CHECK(plan.trackers == std::vector<TrackRule>{{TrackKind::interface, "eth1", -20, false}});
}

TEST_CASE("an interface with VIPs or routes is tracked with weight 0, whatever weight is configured") {
  const auto plan = instance_of(R"(
    virtual_ipaddress {
      192.0.2.1/24
      192.0.2.9/24 dev eth1
    }
    track_interface {
      eth1 weight -20
      eth2 weight 10 reverse
    })");
  CHECK(plan.trackers ==
        std::vector<TrackRule>{{TrackKind::interface, "eth2", 10, true}, {TrackKind::interface, "eth1", 0, false}});
}

TEST_CASE("VIPs on a VMAC's base interface do not override dont_track_primary") {
  const auto conf = one_address + "use_vmac\nvirtual_ipaddress_excluded {\n 2001:db8::1/64\n}\n";
  CHECK(instance_of(conf).trackers == std::vector<TrackRule>{{TrackKind::interface, "eth0", 0, false}});
  CHECK(instance_of(conf + "dont_track_primary").trackers.empty());
}

TEST_CASE("a tracked route or rule on the instance's interface overrides dont_track_primary") {
  const auto conf = one_address + "dont_track_primary\n";
  const std::vector<TrackRule> own{{TrackKind::interface, "eth0", 0, false}};
  CHECK(instance_of(conf + "virtual_routes {\n 10.1.0.0/16 dev eth0\n}\n").trackers == own);
  CHECK(instance_of(conf + "virtual_rules {\n iif eth0 table 7\n}\n").trackers == own);
  CHECK(instance_of(conf + "virtual_routes {\n 10.1.0.0/16 dev eth0 no_track\n}\n").trackers.empty());
}

TEST_CASE("unicast uses its own source, peers and TTL") {
  const auto plan = instance_of(one_address + R"(
    unicast_src_ip 192.0.2.7
    unicast_ttl 64
    unicast_peer {
      192.0.2.8
      192.0.2.9 min_ttl 250 max_ttl 254
    })");
  CHECK(plan.peers == std::vector<Peer>{{ip_address("192.0.2.8")}, {ip_address("192.0.2.9"), 250, 254}});
  CHECK(plan.check_unicast_source);
  CHECK(plan.source == ip_address("192.0.2.7"));
  CHECK(plan.ttl == 64);
  CHECK(plan.key().unicast_source == ip_address("192.0.2.7"));
}

TEST_CASE("mcast_src_ip is the source of unicast adverts as well, unless those have their own") {
  const auto peers = one_address + "unicast_peer {\n 192.0.2.8\n}\nmcast_src_ip 192.0.2.7\n";
  CHECK(instance_of(peers).source == ip_address("192.0.2.7"));
  CHECK(instance_of(peers + "unicast_src_ip 192.0.2.6\n").source == ip_address("192.0.2.6"));
}

TEST_CASE("settings for rival masters and checksums reach the plan") {
  const auto plan = instance_of(one_address + R"(
    priority 255
    state MASTER
    owner_ignore_adverts
    timer_expired_backup 120
    track_src_ip
    mcast_src_ip 192.0.2.7
    old_unicast_checksum never)");
  CHECK(plan.router.owner_ignore_adverts);
  CHECK(plan.router.rival_priority == base::Priority{120});
  CHECK(plan.track_source);
  CHECK(plan.old_checksum == OldChecksum::never);
}

TEST_CASE("timer_expired_backup needs nopreempt") {
  CHECK_FALSE(instance_of(one_address + "timer_expired_backup\n").router.timer_expired_backup);
}

TEST_CASE("priority 255 starts as backup only with state BACKUP") {
  CHECK(instance_of(one_address + "priority 255\nstate BACKUP\n").router.owner_starts_as_backup);
  CHECK_FALSE(instance_of(one_address + "priority 255\n").router.owner_starts_as_backup);
}

TEST_CASE("global delays reach the plan") {
  const auto plan = plan_of(
      "global_defs {\n vrrp_startup_delay 2.5\n vrrp_delay_after_boot 60\n log_unknown_vrids\n}\n"
      "vrrp_instance A {\n interface eth0\n virtual_router_id 1\n" +
      one_address + "}\n");
  CHECK(plan.startup_delay == 2500ms);
  CHECK(plan.delay_after_boot == 60s);
  CHECK(plan.logs_unknown_vrids);
}

TEST_CASE("GARPs are spaced by their group's interval, or else by the global one") {
  const auto plan = plan_of(
      "global_defs {\n vrrp_garp_interval 0.1\n vrrp_gna_interval 0.2\n}\n"
      "garp_group {\n garp_interval 0.05\n interfaces {\n eth1 eth2\n}\n}\n"
      "vrrp_instance A {\n interface eth0\n virtual_router_id 1\n" +
      one_address + "}\n");
  CHECK(plan.paces == std::vector<GarpIntervals>{{50ms, 0ms, {"eth1", "eth2"}}, {100ms, 200ms, {}}});
}

TEST_CASE("a password fills the authentication data from the left") {
  const auto plan = instance_of(one_address + "authentication {\n auth_type PASS\n auth_pass 1234\n}");
  CHECK(plan.auth == AuthType::pass);
  CHECK(plan.auth_data == AuthData{std::byte{'1'}, std::byte{'2'}, std::byte{'3'}, std::byte{'4'}});
}

TEST_CASE("addresses keep their options and their interface") {
  const auto plan = instance_of(R"(
    virtual_ipaddress {
      192.0.2.100/24 brd + dev eth1 label eth1:vip scope link no_track
      192.0.2.101/26 brd - noprefixroute
    }
    virtual_ipaddress_excluded {
      2001:db8::1
      2001:db8::2/64 -nodad
    })");
  const auto &first = plan.addresses.at(0);
  CHECK(first.interface == "eth1");
  CHECK_FALSE(first.track);
  CHECK(first.address.broadcast == ip_address("192.0.2.255"));
  CHECK(first.address.label == "eth1:vip");
  CHECK(first.address.scope == RT_SCOPE_LINK);
  CHECK(plan.addresses.at(1).address.broadcast == ip_address("192.0.2.64"));
  CHECK(plan.addresses.at(1).address.has(netlink::AddressFlag::noprefixroute));
  CHECK(plan.excluded.at(0).address.preferred == 0);
  CHECK(plan.excluded.at(0).address.has(netlink::AddressFlag::nodad));
  CHECK_FALSE(plan.excluded.at(1).address.has(netlink::AddressFlag::nodad));
  CHECK(plan.excluded.at(1).address.preferred == netlink::forever);
  CHECK(plan.resources().addresses.size() == 4);
}

TEST_CASE("scripts are planned where they are tracked, with the tracker's own weight before the script's") {
  const auto plan = plan_of(R"(
    vrrp_script used {
      script "/bin/check now"
      interval 0.5
      weight 10
      rise 2
      init_fail
    }
    vrrp_script unused {
      script /bin/other
    }
    vrrp_script broken {
      script /missing
    }
    vrrp_instance VI_1 {
      interface eth0
      virtual_router_id 51
      virtual_ipaddress {
        192.0.2.100/24
      }
      track_script {
        used weight -5
        broken
      }
    })");
  REQUIRE(plan.scripts.size() == 1);
  const auto &script = plan.scripts[0];
  CHECK(script.command.argv == std::vector<std::string>{"/bin/check", "now"});
  CHECK(script.interval == 500ms);
  CHECK(script.timeout == 500ms);
  CHECK(script.rise == 2);
  CHECK(script.init_fail);
  CHECK(plan.instances.at(0).trackers == std::vector<TrackRule>{{TrackKind::script, "used", -5, false}});
}

TEST_CASE("the trackers are sorted by kind, and keep their order within a kind") {
  InstancePlan plan;
  const TrackRule file{TrackKind::file, "load"};
  const TrackRule first_link{TrackKind::interface, "eth2"};
  const TrackRule second_link{TrackKind::interface, "eth1"};
  const TrackRule script{TrackKind::script, "chk"};
  for (const auto &rule : {file, first_link, script, second_link}) plan.add_tracker(rule);
  CHECK(plan.trackers == std::vector{script, first_link, second_link, file});
  CHECK(plan.trackers_of(TrackKind::interface).size() == 2);
  CHECK(plan.trackers_of(TrackKind::bfd).empty());
  CHECK(plan.tracks(TrackKind::file, "load"));
  CHECK_FALSE(plan.tracks(TrackKind::script, "load"));
}

TEST_CASE("spelling out the default weight of a tracked file does not change the plan") {
  const auto tracking = [](const std::string &line) {
    return plan_of(
        "vrrp_track_file load {\n file /run/load\n}\n"
        "vrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n" +
        one_address + "track_file {\n" + line + "\n}\n}\n");
  };
  REQUIRE(tracking("load").instances.at(0).tracks(TrackKind::file, "load"));
  CHECK(tracking("load").instances == tracking("load weight 1").instances);
}

TEST_CASE("each notify script is planned for its event") {
  const auto plan = instance_of(one_address + R"(
    notify_master "/bin/up 1"
    notify_backup /missing
    notify /bin/any)");
  CHECK(plan.notify.of(Event::master)->argv.size() == 2);
  CHECK(plan.notify.of(Event::backup) == nullptr);
  CHECK(plan.notify.any()->path == "/bin/any");
}

TEST_CASE("the layout of the configuration text does not change the plan") {
  const auto wide = plan_of("vrrp_instance A {\n interface eth0\n virtual_router_id 1\n" + one_address + "}\n");
  const auto narrow =
      plan_of("! moved\n\nvrrp_instance A {\n\n interface eth0\n virtual_router_id 1\n" + one_address + "}\n# end\n");
  CHECK(wide == narrow);
}

}  // namespace plan_test
