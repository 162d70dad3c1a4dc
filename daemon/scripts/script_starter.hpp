/// Starts programs from side threads, so that the event loop never waits for an exec.
///
/// base::Spawner blocks its caller until the new process has called exec. On a busy host or a slow disk that takes
/// longer than an advert may be delayed, and on a dead network share it never ends.
///
/// Programs start one at a time, in the order of the calls, on one thread that the first start creates. If an exec
/// takes longer than `slow_exec`, the next program starts on another thread. Only one idle thread is kept. At most
/// `max_starts_per_path` starts of one program are in progress, and its further starts wait without delaying others.
///
/// A start fails with EAGAIN if it needs more than `max_threads`, or if no thread can be created at the moment. The
/// event loop itself waits for the exec only on a host where threads do not work: they are forbidden, or none could be
/// created for `thread_timeout`.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/descriptor.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/process.hpp"
#include "daemon/scripts/starter_thread.hpp"

namespace sempervivum::daemon {

class ScriptStarter {
 public:
  using Started = std::function<void(StartResult spawned)>;
  using Id = std::uint64_t;

  static constexpr std::chrono::milliseconds slow_exec{50};
  static constexpr std::size_t max_threads = 64;
  static constexpr std::size_t max_starts_per_path = 2;
  static constexpr std::chrono::seconds thread_timeout{10};

  /// `log` receives the lines about programs that have moved.
  explicit ScriptStarter(boost::asio::io_context &io, base::Log log = {});
  /// Waits up to one second for the queued programs to start, and calls their callbacks. It does not wait for an exec
  /// that hangs, and kills such a program if it has a time limit.
  ~ScriptStarter();

  /// Takes enable_script_security of a start or a reload, for programs that have moved. Until then it counts as set.
  void configure(bool must_be_secure);
  /// `started` is called at most once, from the event loop or the destructor.
  Id start(StartRequest request, Started started);
  /// Sends `signal` to a program whose exec hangs, or fails its start with ETIMEDOUT if it waits behind such an exec.
  /// Returns false, and does nothing, if the start is making progress or has ended.
  [[nodiscard]] bool interrupt(Id id, int signal);
  /// Fails if the host lacks the resources to load a program. Nothing is started then until it succeeds again.
  base::SystemResult<void> probe();
  /// Returns where the last start has found this program, or null if it was at its path.
  const MovedScript *move_of(const std::string &path, uid_t user) const;

 private:
  struct Start {
    Id id;
    StartRequest request;
    Started started;
    base::Instant began{};
    /// Another exec of the program was slow when this one began, so later starts do not wait for it.
    bool expected_slow = false;
    std::unique_ptr<StarterThread> thread{};
    std::optional<StartResult> result{};

    bool is_slow(base::Instant now) const;
  };
  using Starts = std::list<Start>;

  void update();
  void advance();
  void collect_results();
  Starts::iterator next_startable();
  std::size_t count_active(const std::string &path) const;
  const Start *awaited_start(base::Instant now) const;
  void begin(Starts::iterator start);
  base::SystemResult<void> provide_thread();
  bool threads_never_work(int error);
  void finish(Starts &list, Starts::iterator start, StartOutcome outcome);
  void record_move(const base::Command &command, std::optional<MovedScript> moved);
  void wait();
  void deliver();
  void deliver_later();
  void start_remaining();

  boost::asio::io_context &io_;
  base::Log log_;
  bool must_be_secure_ = true;
  /// The programs that had moved at their last start, by their old path and their user.
  std::map<std::pair<std::string, uid_t>, MovedScript> moves_;
  std::shared_ptr<StartContext> context_;
  base::Descriptor done_;
  Starts waiting_;
  Starts active_;
  /// The starts whose callbacks have not been called yet.
  Starts finished_;
  std::unique_ptr<StarterThread> idle_thread_;
  Id last_id_ = 0;
  /// Runs only while a start waits for another, so a single script causes no extra wake-up.
  boost::asio::steady_timer slow_timer_;
  bool slow_timer_armed_ = false;
  bool probe_failed_ = false;
  std::optional<base::Instant> threads_fail_since_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
