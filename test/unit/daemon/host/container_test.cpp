#include "daemon/host/container.hpp"

#include "catch.hpp"

namespace container_test {

using sempervivum::daemon::exit_ends_container;
using sempervivum::daemon::ProcessPlace;

namespace {

constexpr pid_t invisible = 0;
constexpr pid_t other_process = 20;

ProcessPlace below(const char *init) {
  return {.pid = 7, .is_in_host_pid_namespace = false, .init = init, .init_handles_sigterm = true};
}

ProcessPlace on_host(const char *init, const char *starter) {
  return {.pid = 700, .is_in_host_pid_namespace = true, .init = init, .session_starter = starter};
}

}  // namespace

TEST_CASE("a container ends with its process 1") {
  CHECK(exit_ends_container({.pid = 1, .is_in_host_pid_namespace = false, .init = "keepalived"}, invisible));
}

TEST_CASE("a container ends with a stop that any process 1 but systemd passes on") {
  CHECK(exit_ends_container(below("entry.sh"), 1));
  CHECK_FALSE(exit_ends_container(below("systemd"), 1));
  CHECK_FALSE(exit_ends_container(below("init"), other_process));
  CHECK_FALSE(exit_ends_container(below("init"), invisible));
}

TEST_CASE("a process 1 that cannot receive SIGTERM may restart the daemon") {
  auto place = below("sh");
  place.init_handles_sigterm = false;
  CHECK_FALSE(exit_ends_container(place, 1));
}

TEST_CASE("below the init of a container it does not matter who sends the signal") {
  for (const auto *init : {"docker-init", "podman-init", "tini", "s6-svscan"})
    for (const auto sender : {invisible, other_process}) CHECK(exit_ends_container(below(init), sender));
}

TEST_CASE("the session of a container's main process ends with it, whatever process 1 is") {
  auto place = below("pause");
  place.is_session_started_from_outside = true;
  CHECK(exit_ends_container(place, other_process));
  place.init = "systemd";
  CHECK_FALSE(exit_ends_container(place, other_process));
}

TEST_CASE("in the host's pid namespace only the main process of a container ends one") {
  CHECK(exit_ends_container(on_host("systemd", "conmon"), other_process));
  CHECK(exit_ends_container(on_host("systemd", "containerd-shim"), other_process));
  CHECK_FALSE(exit_ends_container(on_host("systemd", "systemd"), 1));
  CHECK_FALSE(exit_ends_container(on_host("procd", "procd"), 1));
}

}  // namespace container_test
