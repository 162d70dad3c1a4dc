#include "daemon/children/sync_daemon.hpp"

#include "catch.hpp"
#include "parser/load.hpp"

namespace sync_daemon_test {

using namespace sempervivum;
using namespace sempervivum::daemon;

namespace {

parser::Config config_of(const std::string &global, const std::string &instance = "") {
  parser::MemoryFiles files{
      {{"main.conf", "global_defs {\n" + global + "\n}\nvrrp_instance VI {\n interface eth0\n virtual_router_id 9\n" +
                         instance + "\n virtual_ipaddress {\n 192.0.2.1\n }\n}\n"}}};
  parser::LoadOptions options;
  options.source.file = "main.conf";
  return parser::load(options, files).config;
}

}  // namespace

TEST_CASE("the sync daemon follows lvs_sync_daemon, and its ID defaults to the VRID") {
  CHECK_FALSE(sync_plan(config_of("")));
  const auto plain = sync_plan(config_of("lvs_sync_daemon eth1 VI"));
  REQUIRE(plain);
  CHECK(plain->instance == "VI");
  netlink::IpvsSyncDaemon daemon;
  daemon.interface = "eth1";
  daemon.id = 9;
  CHECK(plain->daemon == daemon);
  const auto whole =
      sync_plan(config_of("lvs_sync_daemon eth1 inst VI id 33 maxlen 1400 port 8900 ttl 3 group 224.0.0.99"));
  REQUIRE(whole);
  daemon.id = 33;
  daemon.max_length = 1400;
  daemon.port = 8900;
  daemon.ttl = 3;
  daemon.group = base::IpAddress::parse("224.0.0.99");
  CHECK(whole->daemon == daemon);
}

TEST_CASE("without an instance the checker process runs the IPVS sync daemons, with ID 0") {
  Options options;
  options.run_all = true;
  const auto alone = config_of("lvs_sync_daemon eth1");
  CHECK(sync_plan(alone)->daemon.id == 0);
  CHECK(sync_owner(alone, options) == ChildKind::checkers);
  CHECK(sync_owner(config_of("lvs_sync_daemon eth1 VI"), options) == ChildKind::vrrp);
  CHECK_FALSE(sync_owner(config_of("lvs_sync_daemon eth1 absent"), options));
  options.run_checkers = false;
  CHECK_FALSE(sync_owner(alone, options));
}

TEST_CASE("the legacy location of the sync daemon setting still works, with ID 0") {
  const auto plan = sync_plan(config_of("", " lvs_sync_daemon_interface eth2"));
  REQUIRE(plan);
  CHECK(plan->instance == "VI");
  CHECK(plan->daemon.interface == "eth2");
  CHECK(plan->daemon.id == 0);
}

}  // namespace sync_daemon_test
