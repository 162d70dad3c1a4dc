/// Sets the name, nice value, realtime priority, memory locking and CPU affinity of a process (keywords *_priority,
/// *_rt_priority, *_rlimit_rttime, *_no_swap and *_cpu_affinity).
///
/// Scripts do not inherit these settings. base::Spawner restores the values that applied when it was created, so create
/// it first.
#pragma once

#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/process.hpp"
#include "daemon/options/child.hpp"
#include "parser/model/global.hpp"

namespace sempervivum::daemon {

/// Tunes the calling thread and the threads that it starts later. A setting that the kernel refuses is logged.
///
/// A realtime thread that runs for longer than rlimit_rttime without blocking gets SIGXCPU, and SIGKILL at twice that
/// time. The limit is set only if it is configured, because keepalived's default of 10 ms would kill the process during
/// a takeover with many VIPs.
class ProcessTuner {
 public:
  explicit ProcessTuner(base::Log log) : log_{log} {}

  /// Is called at startup and at each reload. A setting that was removed returns to its original value.
  void apply(const parser::ProcessTuning &tuning);

 private:
  base::Log log_;
  base::InheritedLimits original_ = base::current_limits();
  parser::ProcessTuning applied_;
};

/// Changes only the realtime priority of the calling thread.
void raise_priority(int priority, base::Log log);

/// Renames the parent, if process_name asks for it.
void name_parent(const parser::GlobalDefs &global);
/// Renames a child, if process_names or its own keyword asks for it.
void name_child(ChildKind kind, const parser::GlobalDefs &global);
/// Raises the soft limit of open files to the hard one. Each check and each BFD session needs a socket.
void allow_many_files();
/// Lets the kernel write a core file of any size.
void allow_core_dumps();

/// Raises the realtime priority of a process that is scheduled too late (keywords max_auto_priority and
/// min_auto_priority_delay).
///
/// Each time a timer is late by at least the configured delay, the SCHED_RR priority rises by one, up to
/// max_auto_priority. A process without realtime priority starts at 1. The priority is never lowered, because the delay
/// is likely to recur.
class AutoPriority {
 public:
  AutoPriority(const parser::GlobalDefs &global, base::Log log) : log_{log} { configure(global); }

  /// A changed vrrp_rt_priority replaces the priority to which late timers have raised the process.
  void configure(const parser::GlobalDefs &global);
  /// Handles a timer that fired late by `lag`.
  void on_timer_lag(base::Duration lag);

 private:
  int max_priority_ = 0;
  base::Duration min_delay_{};
  int configured_ = 0;
  int current_ = 0;
  base::Log log_;
};

}  // namespace sempervivum::daemon
