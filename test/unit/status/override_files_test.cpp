#include "daemon/api/override_files.hpp"

#include <filesystem>
#include <fstream>

#include "catch.hpp"
#include "daemon/children/vrrp_commands.hpp"
#include "daemon/temporary_directory.hpp"

namespace override_files_test {

using namespace sempervivum;
using daemon::load_overrides;
using vrrp::InstanceOverrides;
using vrrp::OperatorCommand;

namespace {

InstanceOverrides some_overrides() {
  InstanceOverrides overrides;
  overrides.hold({.instance = "VI 1",
                  .by = "root (login \"anna\")",
                  .since = 1797565331.25,
                  .awaits_other = true,
                  .master = base::IpAddress::parse("10.0.0.8"),
                  .master_priority = base::Priority{100}});
  overrides.maintain({.instance = "", .by = "root", .since = 1797565332, .until = 1797569999});
  return overrides;
}

struct Bad {
  const char *path;
  const char *body;
  const char *why;
};

}  // namespace

TEST_CASE("stored commands are read back unchanged, and the file is removed when none is left") {
  const test::TemporaryDirectory folder;
  const daemon::OverrideFiles files{folder.path("run/held"), folder.path("var/lib/maintenance")};
  CHECK(load_overrides(files).overrides == InstanceOverrides{});
  REQUIRE(daemon::save_overrides(files, some_overrides()));
  CHECK(load_overrides(files).overrides == some_overrides());
  CHECK(load_overrides(files).damaged.empty());
  REQUIRE(daemon::save_overrides(files, {}));
  CHECK_FALSE(std::filesystem::exists(files.held));
  CHECK_FALSE(std::filesystem::exists(files.maintenance));
}

TEST_CASE("a damaged file loses only its own contents") {
  const test::TemporaryDirectory folder;
  const daemon::OverrideFiles files{folder.path("held"), folder.path("maintenance")};
  REQUIRE(daemon::save_overrides(files, some_overrides()));
  const auto *text = GENERATE("", "{", "[]", "\x01\x02");
  std::ofstream{files.maintenance} << text;
  const auto record = load_overrides(files);
  CHECK(record.damaged == files.maintenance);
  CHECK(record.overrides.held() == some_overrides().held());
  CHECK(record.overrides.maintenance().empty());
}

TEST_CASE("a file of another version is read as far as it is understood") {
  InstanceOverrides overrides;
  CHECK(daemon::read_overrides(R"({"version":7,"new":[1],"held":[7,{"instance":"VI_1","by":9}],"maintenance":{}})",
                               overrides));
  REQUIRE(overrides.held().size() == 1);
  CHECK(overrides.hold_of("VI_1") != nullptr);
  CHECK(overrides.maintenance().empty());
}

TEST_CASE("a hold of an instance whose name is not UTF-8 is kept") {
  InstanceOverrides overrides;
  overrides.hold({.instance = "B\xfcro", .by = "root"});
  InstanceOverrides read;
  CHECK(daemon::read_overrides(daemon::to_json(overrides), read));
  CHECK(read == overrides);
}

TEST_CASE("each daemon has files of its own") {
  const auto usual = daemon::override_files("/run/keepalived/control.sock");
  CHECK(usual.held == "/run/keepalived/held");
  CHECK(usual.maintenance == "/var/lib/keepalived/maintenance");
  const auto other = daemon::override_files("/run/x/lb1.control.sock");
  CHECK(other.held == "/run/x/lb1.held");
  CHECK(other.maintenance == "/var/lib/keepalived/run/x/lb1.maintenance");
}

TEST_CASE("a command is parsed to its fields") {
  const auto all = daemon::parse_vrrp_command({"/v1/failover", "", "root"});
  REQUIRE(all);
  CHECK(all->kind == OperatorCommand::Kind::failover);
  CHECK(all->names.empty());
  const auto some = daemon::parse_vrrp_command(
      {"/v1/maintenance", R"({"on":true,"names":["A","B"],"force":true,"until":7})", "anna"});
  REQUIRE(some);
  CHECK(some->kind == OperatorCommand::Kind::maintenance);
  CHECK(some->names == std::vector<std::string>{"A", "B"});
  CHECK(some->forced);
  CHECK(some->until == 7);
  CHECK(some->by == "anna");
}

TEST_CASE("an ambiguous command is rejected") {
  const auto bad = GENERATE(Bad{"/v1/failover", "VI_1", "the request body must be a JSON object"},
                            Bad{"/v1/failover", R"({"name":"VI_1"})", "/v1/failover does not accept the key 'name'"},
                            Bad{"/v1/failover", R"({"names":"VI_1"})", "'names' cannot be \"VI_1\""},
                            Bad{"/v1/failover", R"({"on":true})", "/v1/failover does not accept the key 'on'"},
                            Bad{"/v1/maintenance", R"({"names":["VI_1"]})", "'on' is missing"},
                            Bad{"/v1/maintenance", R"({"on":"yes"})", "'on' cannot be \"yes\""});
  const auto read = daemon::parse_vrrp_command({bad.path, bad.body, "root"});
  REQUIRE_FALSE(read);
  CHECK(read.error() == bad.why);
}

}  // namespace override_files_test
