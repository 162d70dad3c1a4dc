#include "vrrp/track/process_monitor.hpp"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <string>

#include "catch.hpp"
#include "fake_runner.hpp"
#include "problem_texts.hpp"
#include "without_descriptors.hpp"

namespace process_monitor_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using vrrp::ProcessEvent;

namespace {

/// A monitor with a fake kernel that accepts the subscription and sends the test's events.
struct Kernel {
  void watch() { monitor.watch({{.name = "none", .command = {"no such program"}}}, {}); }
  /// Runs the loop until `happened`, or for so long.
  template <class Predicate>
  bool wait_for(Predicate happened, std::chrono::milliseconds limit) {
    const auto deadline = std::chrono::steady_clock::now() + limit;
    while (!happened() && std::chrono::steady_clock::now() < deadline) io.run_one_until(deadline);
    return happened();
  }
  bool polls() const {
    return book.has(
        "Cannot receive process events from this kernel; looking at all processes every 1 s for tracked ones");
  }

  boost::asio::io_context io;
  test::LogBook book;
  event::Timers timers{io};
  vrrp::ProcessEvents::Callback deliver;
  vrrp::ProcessMonitor monitor{io, timers, base::Log{book}, [](const std::string &) {},
                               [this](auto &loop, const auto &, const auto &callback) {
                                 int ends[2] = {-1, -1};
                                 socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, ends);
                                 other_end = base::UniqueFd{ends[1]};
                                 deliver = callback;
                                 return base::SystemResult<std::unique_ptr<vrrp::ProcessEvents>>{
                                     std::make_unique<vrrp::ProcessEvents>(loop, base::UniqueFd{ends[0]}, callback)};
                               }};
  base::UniqueFd other_end;
};

/// Gives this process another name for as long as it lives.
class Renamed {
 public:
  explicit Renamed(const std::string &name) {
    prctl(PR_GET_NAME, former_.data());
    prctl(PR_SET_NAME, name.c_str());
  }
  Renamed(const Renamed &) = delete;
  Renamed &operator=(const Renamed &) = delete;
  ~Renamed() { prctl(PR_SET_NAME, former_.data()); }

 private:
  std::array<char, 16> former_{};
};

}  // namespace

TEST_CASE("the monitor polls if the kernel never confirms the subscription") {
  Kernel kernel;
  kernel.watch();
  CHECK(kernel.wait_for([&] { return kernel.polls(); }, 10s));
}

TEST_CASE("the monitor does not poll once the kernel has confirmed the subscription") {
  Kernel kernel;
  kernel.watch();
  kernel.deliver({ProcessEvent::Kind::confirmed});
  CHECK_FALSE(kernel.wait_for([&] { return kernel.polls(); }, 1500ms));
}

TEST_CASE("a tracker keeps its verdict and its running delay when another one is added") {
  const auto name = "late" + std::to_string(getpid());
  const vrrp::ProcessPlan delayed{.name = "delayed", .command = {name}, .fork_delay = 20ms};
  Kernel kernel;
  kernel.monitor.watch({delayed}, {});
  const Renamed renamed{name};
  kernel.deliver({ProcessEvent::Kind::changed, getpid()});
  const auto deadline = kernel.monitor.quorum("delayed")->deadline();
  REQUIRE(deadline.has_value());

  kernel.monitor.watch({{.name = "added", .command = {name}, .fork_delay = 1h}, delayed}, {});
  kernel.deliver({ProcessEvent::Kind::confirmed});
  CHECK(kernel.monitor.verdict("added") == vrrp::Verdict::good);
  CHECK(kernel.monitor.verdict("delayed") == vrrp::Verdict::bad);
  CHECK((kernel.monitor.quorum("delayed")->deadline() == deadline));
  CHECK(kernel.wait_for([&] { return kernel.monitor.verdict("delayed") == vrrp::Verdict::good; }, 10s));
}

TEST_CASE("a process that cannot be read during a shortage does not count as gone") {
  const auto name = "kept" + std::to_string(getpid());
  Kernel kernel;
  {
    const Renamed renamed{name};
    kernel.monitor.watch({{.name = "kept", .command = {name}}}, {});
    const test::WithoutDescriptors shortage;
    kernel.deliver({ProcessEvent::Kind::changed, getpid()});
    kernel.deliver({ProcessEvent::Kind::lost});
    CHECK(kernel.monitor.verdict("kept") == vrrp::Verdict::good);
    REQUIRE(test::problem_texts(kernel.monitor).size() == 1);
    CHECK(test::problem_texts(kernel.monitor).front().starts_with("WARNING shortage: "));
  }
  CHECK(kernel.wait_for([&] { return kernel.monitor.verdict("kept") == vrrp::Verdict::bad; }, 10s));
  CHECK(test::problem_texts(kernel.monitor).empty());
}

TEST_CASE("a tracker that is added during a resource shortage has no verdict until the shortage ends") {
  const auto name = "added" + std::to_string(getpid());
  const Renamed renamed{name};
  Kernel kernel;
  {
    const test::WithoutDescriptors shortage;
    kernel.monitor.watch({{.name = "added", .command = {name}}}, {});
    CHECK(kernel.monitor.verdict("added") == vrrp::Verdict::unknown);
  }
  CHECK(kernel.wait_for([&] { return kernel.monitor.verdict("added") == vrrp::Verdict::good; }, 10s));
}

TEST_CASE("a shortage that keeps the processes from being read is logged once") {
  Kernel kernel;
  kernel.watch();
  {
    const test::WithoutDescriptors shortage;
    kernel.deliver({ProcessEvent::Kind::changed, getpid()});
    kernel.deliver({ProcessEvent::Kind::lost});
  }
  const auto is_warning = [](const std::string &line) {
    return line.starts_with("Tracked processes keep their last result for now: cannot read /proc");
  };
  CHECK(std::ranges::count_if(kernel.book.lines, is_warning) == 1);
}

}  // namespace process_monitor_test
