/// How the kernel treats a process of ours, and what it calls it: nice value, realtime priority, locked
/// memory, CPUs (keywords *_priority, *_rt_priority, *_rlimit_rttime, *_no_swap,
/// *_cpu_affinity).
///
/// Scripts get none of it: base::Spawner remembers how things were when it was made,
/// so make it first.
#pragma once

#include "base/clock.hpp"
#include "base/log.hpp"
#include "daemon/options/child.hpp"
#include "parser/model_global.hpp"

namespace sempervivum::daemon {

/// Sets all of it for the calling thread and those it will start; what the kernel
/// refuses is logged. A realtime thread that runs for longer than rlimit_rttime
/// without a blocking call gets SIGXCPU, and SIGKILL at twice that, but only if the
/// limit is configured: keepalived's default of 10 ms would end us in a take-over
/// with many addresses.
void tune_process(const parser::ProcessTuning &tuning, base::Log log);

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
  /// `present`: the realtime priority there is already; 0: none.
  AutoPriority(const parser::GlobalDefs &global, int present, base::Log log);

  /// A deadline was served so much too late.
  void note(base::Duration lag);
  bool is_wanted() const { return most_ > 0; }

 private:
  int most_;
  base::Duration bearable_;
  int present_;
  base::Log log_;
};

}  // namespace sempervivum::daemon
