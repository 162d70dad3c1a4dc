#include "daemon/parent/unused_configuration.hpp"

#include "catch.hpp"

namespace unused_configuration_test {

using namespace sempervivum;

namespace {

struct Start {
  std::string problems(daemon::OptionalFeatures built_in = {true, true}) const {
    std::string texts;
    for (const auto &problem : daemon::unused_configuration(config, options, "a.conf", built_in))
      texts += (texts.empty() ? "" : "; ") + problem.text;
    return texts;
  }

  parser::Config config;
  daemon::Options options;
};

}  // namespace

TEST_CASE("a file with nothing to run is named, even if the processes are started") {
  Start start;
  start.options.run_all = GENERATE(false, true);
  CHECK(start.problems() == "nothing runs: a.conf has no usable vrrp_instance or virtual_server");
  SECTION("instances") { start.config.instances.emplace_back(); }
  SECTION("virtual servers") { start.config.virtual_servers.emplace_back(); }
  SECTION("BFD") { start.config.bfd_instances.emplace_back(); }
  SECTION("static routes") { start.config.static_routes.emplace_back(); }
  CHECK(start.problems().empty());
}

TEST_CASE("options are named only if they turn off all that the file is for") {
  Start start;
  start.config.instances.emplace_back();
  start.options.run_vrrp = false;
  CHECK(start.problems() == "nothing runs: the option -C turns off VRRP");
  start.config.virtual_servers.emplace_back();
  CHECK(start.problems().empty());
  start.options.run_checkers = false;
  start.config.bfd_instances.emplace_back();
  CHECK(start.problems() ==
        "only BFD runs: the option -C turns off VRRP, and the option -P turns off the virtual servers");
  start.options.run_bfd = false;
  CHECK(start.problems().ends_with("the option -B turns off BFD"));
}

TEST_CASE("a feature that the build lacks is named only if it is asked for") {
  Start start;
  start.config.instances.emplace_back();
  CHECK(start.problems({}).empty());
  start.config.global.snmp.checker = true;
  start.config.global.dbus.enable = true;
  CHECK(start.problems().empty());
  CHECK(start.problems({.snmp = true}) == "the configuration asks for D-Bus, which this build of keepalived lacks");
  CHECK(start.problems({.dbus = true}) == "the configuration asks for SNMP, which this build of keepalived lacks");
  start.config.global.snmp.checker = false;
  start.options.snmp = true;
  CHECK(start.problems({.dbus = true}) == "the option --snmp asks for SNMP, which this build of keepalived lacks");
}

}  // namespace unused_configuration_test
