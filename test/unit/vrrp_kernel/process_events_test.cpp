// The kernel's process events; it has none for containers.
#include "vrrp/track/process_events.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <vector>

#include "catch.hpp"
#include "namespace.hpp"

namespace process_events_test {

using namespace sempervivum;
using sempervivum::test::run_until;
using vrrp::ProcessEvent;
using vrrp::ProcessEvents;

namespace {

struct EventListener {
  boost::asio::io_context io;
  std::vector<ProcessEvent> heard;
  base::SystemResult<std::unique_ptr<ProcessEvents>> events =
      ProcessEvents::open(io, {}, [this](const ProcessEvent &event) { heard.push_back(event); });

  bool receives(ProcessEvent::Kind kind, pid_t process) {
    return run_until(io, [&] {
      return std::ranges::any_of(
          heard, [&](const ProcessEvent &event) { return event.kind == kind && event.process == process; });
    });
  }

  /// The value from its fork event, or 0 if none came. Other processes start and end meanwhile.
  pid_t parent_of(pid_t process) const {
    const auto found = std::ranges::find_if(heard, [process](const ProcessEvent &event) {
      return event.kind == ProcessEvent::Kind::forked && event.process == process;
    });
    return found == heard.end() ? 0 : found->parent;
  }
};

/// Runs true(1) to its end.
pid_t run_something() {
  const auto process = fork();
  if (process == 0) {
    execl("/bin/true", "true", nullptr);
    _exit(127);
  }
  waitpid(process, nullptr, 0);
  return process;
}

void check_events() {
  EventListener capture;
  if (!capture.events) {
    WARN("skipped: no process events here: " << capture.events.error().message());
    return;
  }
  const auto process = run_something();
  CHECK(capture.receives(ProcessEvent::Kind::forked, process));
  CHECK(capture.parent_of(process) == getpid());
  CHECK(capture.receives(ProcessEvent::Kind::changed, process));
  CHECK(capture.receives(ProcessEvent::Kind::ended, process));
}

}  // namespace

TEST_CASE("fork, exec and exit of a process are reported") { check_events(); }

TEST_CASE("process events also reach another network namespace") {
  IN_NETWORK_NAMESPACE
  check_events();
}

}  // namespace process_events_test
