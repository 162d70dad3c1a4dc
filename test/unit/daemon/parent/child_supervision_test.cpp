#include "daemon/parent/child_supervision.hpp"

#include <signal.h>

#include <string>
#include <vector>

#include "catch.hpp"
#include "daemon/options/child.hpp"
#include "daemon/options/runtime_paths.hpp"

namespace child_supervision_test {

using namespace sempervivum;
using namespace daemon;
using namespace std::chrono_literals;

namespace {

constexpr int exited(int status) { return status << 8; }
constexpr int killed_by(int number) { return number; }

struct ExitCase {
  int wait_status;
  std::string text;
  int permanent;
};

}  // namespace

TEST_CASE("the restart delay of a child grows up to a minute") {
  RespawnDelay delay;
  std::vector<std::chrono::seconds::rep> delays;
  for (int restart = 0; restart < 10; ++restart) delays.push_back(delay.next(59s).count());
  CHECK(delays == decltype(delays){0, 1, 2, 4, 8, 16, 32, 60, 60, 60});
}

TEST_CASE("the restart delay is reset after a minute of running") {
  RespawnDelay delay;
  for (int restart = 0; restart < 5; ++restart) delay.next(1s);
  CHECK(delay.next(60s) == 0s);
  CHECK(delay.next(1s) == 1s);
}

TEST_CASE("an exit because of a resource shortage is distinguished from other exits") {
  CHECK(classify_exit(42, exited(75)).shortage);
  CHECK(classify_exit(42, exited(75)).permanent == 0);
  CHECK_FALSE(classify_exit(42, exited(70)).shortage);
}

TEST_CASE("a child's exit is logged with keepalived's messages, and some exits are fatal") {
  const std::vector<ExitCase> exit_cases{
      {exited(0), "", 0},
      {exited(1), "pid 42 exited with permanent error FATAL. Terminating", 1},
      {exited(2), "pid 42 exited with permanent error CONFIG. Terminating", 2},
      {exited(4), "pid 42 exited with permanent error missing permission. Terminating", 4},
      {exited(70), "pid 42 exited with status 70", 0},
      {killed_by(SIGKILL), "pid 42 exited due to signal 9 (Killed)", 0},
      {killed_by(SIGSEGV), "pid 42 exited due to signal 11 (Segmentation fault)", 0},
  };
  for (const auto &exit_case : exit_cases) {
    const auto evaluated = classify_exit(42, exit_case.wait_status);
    CHECK(evaluated.text == exit_case.text);
    CHECK(evaluated.permanent == exit_case.permanent);
  }
}

TEST_CASE("pid files are where keepalived has them") {
  Options options;
  parser::ProcessSettings settings;
  CHECK(parent_pid_path(options, settings) == "/run/keepalived.pid");
  CHECK(child_pid_path(ChildKind::vrrp, options, settings) == "/run/vrrp.pid");

  settings.use_pid_dir = true;
  CHECK(parent_pid_path(options, settings) == "/run/keepalived/keepalived.pid");
  CHECK(child_pid_path(ChildKind::vrrp, options, settings) == "/run/keepalived/vrrp.pid");

  settings.instance.emplace("two");
  CHECK(parent_pid_path(options, settings) == "/run/keepalived/keepalived_two.pid");
  settings.net_namespace.emplace("blue");
  CHECK(child_pid_path(ChildKind::vrrp, options, settings) == "/run/keepalived/blue/vrrp_two.pid");
  options.net_namespace.emplace("red");
  CHECK(child_pid_path(ChildKind::vrrp, options, settings) == "/run/keepalived/red/vrrp_two.pid");

  options.parent_pid_file.emplace("p");
  options.vrrp_pid_file.emplace("r");
  CHECK(parent_pid_path(options, settings) == "p");
  CHECK(child_pid_path(ChildKind::vrrp, options, settings) == "r");
}

TEST_CASE("syslog names include namespace and instance") {
  const Options options;
  parser::ProcessSettings settings;
  CHECK(syslog_ident("Keepalived", options, settings) == "Keepalived");
  settings.net_namespace.emplace("blue");
  settings.instance.emplace("two");
  CHECK(syslog_ident("Keepalived_vrrp", options, settings) == "Keepalived_vrrp_blue_two");
}

TEST_CASE("a child that responds is pinged again at the next interval") {
  Heartbeat heartbeat;
  for (int beat = 0; beat < 5; ++beat) {
    CHECK(heartbeat.beat() == Heartbeat::Action::send_request);
    heartbeat.answered();
  }
}

TEST_CASE("a child that does not respond gets three more beats, however far apart they are") {
  Heartbeat heartbeat;
  CHECK(heartbeat.beat() == Heartbeat::Action::send_request);
  CHECK(heartbeat.beat() == Heartbeat::Action::nothing);
  CHECK(heartbeat.beat() == Heartbeat::Action::nothing);
  CHECK(heartbeat.beat() == Heartbeat::Action::end);
}

}  // namespace child_supervision_test
