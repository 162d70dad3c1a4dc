/// Which processes count for a vrrp_track_process, and when there are enough: pure.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/plan/tracker_plan.hpp"
#include "vrrp/protocol/debounce.hpp"
#include "vrrp/protocol/tracking.hpp"

namespace sempervivum::vrrp {

/// A process as /proc shows it.
struct ListedProcess {
  /// At most 15 characters.
  std::string name;
  /// argv, each word ended by a NUL; empty for kernel threads, and unless it was asked for.
  std::string command_line;
};

bool matches(const ProcessPlan &plan, const ListedProcess &process);

/// Counts processes. The verdict follows the count at once, or, where a delay is
/// configured, once the count has been enough (fork_delay) or not (terminate_delay)
/// for that long.
class Quorum {
 public:
  /// `count` processes run at the beginning; that counts at once.
  Quorum(const ProcessPlan &plan, unsigned count);

  /// Returns whether the verdict changed.
  bool set_count(const ProcessPlan &plan, unsigned count, base::Instant now);
  /// The deadline has passed. Returns whether the verdict changed.
  bool expire(base::Instant now) { return good_.expire(now); }

  unsigned count() const { return count_; }
  Verdict verdict() const { return good_.value() ? Verdict::good : Verdict::bad; }
  /// When expire() is to be called.
  std::optional<base::Instant> deadline() const { return good_.deadline(); }

 private:
  unsigned count_;
  Debounce good_;
};

/// Every process there is.
std::vector<pid_t> list_processes();

/// Nothing if it has ended, be it a zombie.
std::optional<ListedProcess> look_at_process(pid_t process, bool with_command_line);

}  // namespace sempervivum::vrrp
