/// Counts the processes that match each vrrp_track_process, and reports changes of the quorum.
///
/// The kernel reports process events (process_events.hpp), so /proc is scanned once at the start and then read only
/// after an exec or a rename. If the events are unavailable or the kernel does not confirm the subscription, the
/// monitor logs that and scans /proc once a second, a few processes at a time.
///
/// While a shortage keeps /proc from being read, each tracker keeps its verdict, and a new one has none. Afterwards all
/// processes are counted anew. A process that may not be read is not counted, as in keepalived, because it is usually
/// an unrelated one. The first such denial is logged.
///
/// Thread: any single thread. Reading /proc does not block on I/O.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "event/timers.hpp"
#include "vrrp/plan/tracker_plan.hpp"
#include "vrrp/track/process_events.hpp"
#include "vrrp/track/process_match.hpp"

namespace sempervivum::vrrp {

class ProcessMonitor {
 public:
  /// Called with the name of a tracker whose verdict has changed.
  using Changed = std::function<void(const std::string &tracker)>;

  /// Subscribes to process events; normally ProcessEvents::open().
  using Open = std::function<base::SystemResult<std::unique_ptr<ProcessEvents>>(
      boost::asio::io_context &io, const ProcessBuffer &buffer, ProcessEvents::Callback callback)>;

  ProcessMonitor(boost::asio::io_context &io, event::Timers &timers, base::Log log, Changed changed, Open open);
  ProcessMonitor(const ProcessMonitor &) = delete;
  ProcessMonitor &operator=(const ProcessMonitor &) = delete;

  /// Replaces the trackers. Each unchanged one keeps its verdict and its running delay. `changed` is not called.
  void watch(const std::vector<ProcessPlan> &processes, const ProcessBuffer &buffer);

  /// Returns unknown for a tracker that is not watched, or whose processes have not been counted yet.
  Verdict verdict(const std::string &tracker) const;
  /// Returns null for a tracker that is not watched.
  const Quorum *quorum(const std::string &tracker) const;
  /// Adds the shortage that keeps the processes from being counted, if there is one.
  void add_problems(base::Problems &problems) const;

 private:
  struct Tracked {
    ProcessPlan plan;
    Quorum quorum;
    std::unique_ptr<event::Alarm> delay;
    bool is_counted = false;
  };
  /// The trackers that a process matches, as indices into tracked_.
  using TrackerIndices = std::vector<std::size_t>;

  /// Whether the kernel sends process events. It is unknown until the first one arrives.
  enum class EventSupport : std::uint8_t { unknown, good, none };

  void subscribe();
  std::vector<std::size_t> count_all();
  base::SystemResult<std::map<pid_t, TrackerIndices>> find_matching();
  void mark_stale(const base::SystemError &error);
  void recover();
  void on_scan_timer();
  void on_event(const ProcessEvent &event);
  base::SystemResult<TrackerIndices> matching_trackers(pid_t process);
  template <class Value>
  base::SystemResult<Value> empty_if_denied(base::SystemResult<Value> result);
  void update_process(pid_t process);
  void set_matches(pid_t process, TrackerIndices indices);
  void count(std::size_t index, int more);
  void expired(std::size_t index);
  void apply_quorum(Tracked &tracked, bool changed);

  void start_scan();
  void continue_scan();
  void finish_scan();

  boost::asio::io_context &io_;
  event::Timers &timers_;
  base::Log log_;
  Changed changed_;
  Open open_;
  std::vector<Tracked> tracked_;
  bool reads_command_lines_ = false;
  std::map<pid_t, TrackerIndices> matching_;
  std::unique_ptr<ProcessEvents> events_;
  EventSupport event_support_ = EventSupport::unknown;
  /// The processes that the current scan has not read yet.
  std::vector<pid_t> pending_;
  event::Alarm next_scan_;
  ProcessBuffer buffer_;
  /// A shortage has prevented the subscription.
  bool must_subscribe_ = false;
  /// A shortage has left `matching_` incomplete. Events are ignored until count_all() succeeds.
  bool is_stale_ = false;
  bool is_denial_logged_ = false;
  base::Retry retry_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
