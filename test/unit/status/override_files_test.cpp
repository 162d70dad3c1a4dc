#include "daemon/api/override_files.hpp"

#include <filesystem>
#include <fstream>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace override_files_test {

using namespace sempervivum;
using daemon::load_overrides;
using vrrp::InstanceOverrides;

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

}  // namespace override_files_test
