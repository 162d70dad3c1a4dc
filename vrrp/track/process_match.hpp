/// Matches processes against a vrrp_track_process, and evaluates its quorum.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/system_error.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/plan/tracker_plan.hpp"
#include "vrrp/track/debounce.hpp"

namespace sempervivum::vrrp {

/// A process as /proc shows it.
struct ListedProcess {
  /// At most 15 characters.
  std::string name;
  /// argv, with a NUL after each argument. It is empty for kernel threads, and if it was not requested.
  std::string command_line;
};

bool matches(const ProcessPlan &plan, const ListedProcess &process);

/// Evaluates a count of processes. The result follows the count at once or, with a delay, once the quorum has been met
/// for fork_delay or missed for terminate_delay.
class Quorum {
 public:
  /// The initial `count` takes effect without a delay.
  Quorum(const ProcessPlan &plan, unsigned count);

  /// Returns whether the verdict changed.
  bool set_count(const ProcessPlan &plan, unsigned count, base::Instant now);
  /// Call it when the deadline has passed. Returns whether the verdict changed.
  bool expire(base::Instant now) { return good_.expire(now); }

  unsigned count() const { return count_; }
  Verdict verdict() const { return good_.value() ? Verdict::good : Verdict::bad; }
  /// Returns when expire() must be called.
  std::optional<base::Instant> deadline() const { return good_.deadline(); }

 private:
  unsigned count_;
  Debounce good_;
};

/// Returns the pids in /proc. Fails only for a shortage or a denial.
base::SystemResult<std::vector<pid_t>> list_processes();

/// Returns nothing if the process has exited or is a zombie. Fails only for a shortage or a denial.
base::SystemResult<std::optional<ListedProcess>> read_process(pid_t process, bool with_command_line);

}  // namespace sempervivum::vrrp
