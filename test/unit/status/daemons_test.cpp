#include "daemon/ctl/common/daemons.hpp"

#include "catch.hpp"
#include "daemon/ctl/control/stopped_maintenance.hpp"
#include "daemon/ipc/command.hpp"
#include "daemon/options/runtime_paths.hpp"

namespace daemons_test {

using namespace sempervivum;
using Strings = std::vector<std::string>;

TEST_CASE("the pid file is read from a command line in each of its spellings") {
  for (const auto &words : std::vector<Strings>{{"keepalived", "-n", "-p", "/x.pid", "-r", "/y.pid"},
                                                {"keepalived", "-p/x.pid"},
                                                {"keepalived", "-nlp", "/x.pid"},
                                                {"keepalived", "--pid", "/x.pid"},
                                                {"keepalived", "--of-a-later-release=1", "-Z", "--pi", "/x.pid"},
                                                {"keepalived", "--pid=/w.pid", "--pid=/x.pid"}})
    CHECK(ctl::pid_file_option(words) == "/x.pid");
  for (const auto &words : std::vector<Strings>{
           {}, {"keepalived", "-p"}, {"keepalived", "--vrrp_pid=/y.pid"}, {"keepalived", "-f/etc/keepalived.conf"}})
    CHECK(ctl::pid_file_option(words).empty());
}

TEST_CASE("-p with the default path does not move the sockets") {
  daemon::Options options;
  options.parent_pid_file = daemon::system_pid_path();
  CHECK(daemon::status_socket_path(options, {}) == daemon::system_sockets().status);
  options.parent_pid_file = "/run/x/lb.pid";
  CHECK(daemon::control_socket_path(options, {}) == "/run/x/lb.control.sock");
}

TEST_CASE("the name of a sync group or of one member means all members") {
  parser::Config config;
  for (const char *name : {"A", "B", "C"}) config.instances.emplace_back().name = name;
  auto &group = config.sync_groups.emplace_back();
  group.name = "G";
  for (const char *name : {"A", "B"}) group.group.emplace_back().name = name;
  CHECK(*ctl::instances_named(config, {"G"}) == Strings{"A", "B"});
  CHECK(*ctl::instances_named(config, {"B"}) == Strings{"A", "B"});
  CHECK(*ctl::instances_named(config, {"C"}) == Strings{"C"});
  CHECK(ctl::instances_named(config, {"C", "D"}).error() == "D");
}

TEST_CASE("a child drops an expired command") {
  const auto now = base::Clock::now();
  const auto command =
      daemon::decode_command(daemon::to_message(daemon::NumberedCommand{7, {"/v1/failover", "{}", "root"}, now}));
  REQUIRE(command);
  CHECK_FALSE(daemon::is_abandoned(*command, now));
  CHECK(daemon::is_abandoned(*command, now + std::chrono::milliseconds{1}));
}

}  // namespace daemons_test
