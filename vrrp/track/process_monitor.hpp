/// Counts the processes that match each vrrp_track_process, and reports changes of the quorum.
///
/// The kernel reports process events (process_events.hpp), so /proc is scanned once at the start and then read only
/// after an exec or a rename. If the events are unavailable or the kernel does not confirm the subscription, the
/// monitor logs that and scans /proc once a second, a few processes at a time.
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

  /// Returns unknown for a tracker that is not watched.
  Verdict verdict(const std::string &tracker) const;
  /// Returns null for a tracker that is not watched.
  const Quorum *quorum(const std::string &tracker) const;

 private:
  struct Tracked {
    ProcessPlan plan;
    Quorum quorum;
    std::unique_ptr<event::Alarm> delay;
  };
  /// The trackers that a process matches, as indices into tracked_.
  using TrackerIndices = std::vector<std::size_t>;

  /// Whether the kernel sends process events. It is unknown until the first one arrives.
  enum class EventSupport : std::uint8_t { unknown, good, none };

  void subscribe(const ProcessBuffer &buffer);
  void on_scan_timer();
  void take(const ProcessEvent &event);
  TrackerIndices matching_trackers(pid_t process) const;
  void set_matches(pid_t process, TrackerIndices places);
  void count(std::size_t index, int more);
  void expired(std::size_t index);
  void settle(Tracked &tracked, bool changed);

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
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::vrrp
