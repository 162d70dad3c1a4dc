#include "daemon/host/stop_signal.hpp"

#include <unistd.h>

#include <algorithm>
#include <string>

#include "catch.hpp"

namespace stop_signal_test {

using namespace sempervivum;

namespace {

bool is_stop(std::string_view name, std::string words, std::string_view control_groups = {}) {
  std::ranges::replace(words, ' ', '\0');
  return daemon::is_stop_command(name, words + '\0', control_groups);
}

}  // namespace

TEST_CASE("a restart or a stop by systemctl, service or the init script is a stop command") {
  CHECK(is_stop("systemctl", "systemctl restart keepalived"));
  CHECK(is_stop("systemctl", "/bin/systemctl --no-pager try-restart nginx keepalived.service"));
  CHECK(is_stop("systemctl", "systemctl stop keepalived"));
  CHECK(is_stop("service", "/bin/sh /usr/sbin/service keepalived restart"));
  CHECK(is_stop("keepalived", "/bin/sh /etc/init.d/keepalived restart"));
}

TEST_CASE("a query, another service and another program are no stop commands") {
  CHECK_FALSE(is_stop("systemctl", "systemctl is-active keepalived"));
  CHECK_FALSE(is_stop("systemctl", "systemctl reload keepalived"));
  CHECK_FALSE(is_stop("systemctl", "systemctl restart nginx"));
  CHECK_FALSE(is_stop("systemctl", "systemctl restart keepalived-metrics"));
  CHECK_FALSE(is_stop("check", "/bin/sh /usr/local/bin/check --on-failure restart keepalived"));
}

TEST_CASE("the daemon's unit may have another name") {
  const std::string groups = "0::/system.slice/system-vip.slice/vip@blue.service\n";
  CHECK(is_stop("systemctl", "systemctl restart vip@blue", groups));
  CHECK(is_stop("systemctl", "systemctl restart vip@blue.service", groups));
  CHECK_FALSE(is_stop("systemctl", "systemctl restart vip@red", groups));
}

TEST_CASE("the daemon itself and a process outside it are no scripts") {
  CHECK_FALSE(daemon::script_behind_stop(0));
  CHECK_FALSE(daemon::script_behind_stop(getpid()));
  CHECK_FALSE(daemon::script_behind_stop(getppid()));
}

}  // namespace stop_signal_test
