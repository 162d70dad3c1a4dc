/// How the kernel treats a process of ours, and what it calls it: nice value, realtime priority, locked
/// memory, CPUs (keywords *_priority, *_rt_priority, *_rlimit_rttime, *_no_swap,
/// *_cpu_affinity).
///
/// Scripts get none of it: base::Spawner remembers how things were when it was made,
/// so make it first.
#pragma once

#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/process.hpp"
#include "daemon/options/child.hpp"
#include "parser/model/global.hpp"

namespace sempervivum::daemon {

/// Tunes the calling thread and those it will start; what the kernel refuses is logged.
///
/// A realtime thread that runs for longer than rlimit_rttime without a blocking call gets SIGXCPU,
/// and SIGKILL at twice that, but only if the limit is configured: keepalived's default of 10 ms
/// would end us in a take-over with many addresses.
class ProcessTuner {
 public:
  explicit ProcessTuner(base::Log log) : log_{log} {}

  /// At the start and at each reload. A setting that is removed returns to its value at the start.
  void apply(const parser::ProcessTuning &tuning);

 private:
  base::Log log_;
  base::Grants original_ = base::present_grants();
  parser::ProcessTuning applied_;
};

/// The realtime priority alone, of a process that runs.
void raise_priority(int priority, base::Log log);

/// Renames the parent, if process_name asks for it.
void name_parent(const parser::GlobalDefs &global);
/// Renames a child, if process_names or its own keyword asks for it.
void name_child(ChildKind kind, const parser::GlobalDefs &global);
/// Raises the soft limit of open files to the hard one. Each check and each BFD session needs a socket.
void allow_many_files();
/// Lets the kernel write a core file of any size.
void allow_core_dumps();

/// Realtime priority for a process that is scheduled too late (keywords
/// max_auto_priority and min_auto_priority_delay).
///
/// Each time a deadline was served later than the configured delay, the priority under
/// SCHED_RR goes up by one, from none to 1 at first, and not beyond the configured
/// one. It does not come down again: what was too late once will be so again.
class AutoPriority {
 public:
  AutoPriority(const parser::GlobalDefs &global, base::Log log) : log_{log} { configure(global); }

  /// A changed vrrp_rt_priority replaces the priority that was reached.
  void configure(const parser::GlobalDefs &global);
  /// A deadline was served so much too late.
  void note(base::Duration lag);

 private:
  int most_ = 0;
  base::Duration bearable_{};
  int configured_ = 0;
  int present_ = 0;
  base::Log log_;
};

}  // namespace sempervivum::daemon
