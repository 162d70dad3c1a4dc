/// Reads a report and replays it: the inputs of the routers, and the decisions that they made.
#pragma once

#include <cstddef>
#include <expected>
#include <istream>
#include <string>
#include <vector>

#include "daemon/api/event.hpp"
#include "daemon/ctl/common/invocation.hpp"
#include "vrrp/router/input_record.hpp"

namespace sempervivum::ctl {

struct Report {
  std::string node;
  std::vector<vrrp::RecordedRun> runs;
  /// The decisions that were still in the daemon's event history, the oldest first.
  std::vector<daemon::EventRecord> decisions;
  /// The number of unreadable lines; the last line may be truncated.
  std::size_t damaged = 0;
  /// It comes from a release whose routers decide by other rules, so its runs cannot be replayed.
  bool has_other_rules = false;
};

/// A report of a thousand instances has a few megabytes.
inline constexpr std::size_t max_report_size = 256U << 20U;

/// Fails, with a reason, if the input is not a report, is of a later version, or is longer than `max_size` bytes.
/// The first line decides, so little is read of a file that is not a report.
std::expected<Report, std::string> read_report(std::istream &input, std::size_t max_size = max_report_size);

struct ReplayResult {
  /// The replayed decisions of all routers, sorted by time.
  std::vector<daemon::EventRecord> decisions;
  /// The recorded decisions that the replay does not reproduce, except those older than the recorded inputs.
  std::vector<daemon::EventRecord> unreproduced;
};
/// For a report of other rules, the result has the decisions as they were recorded.
ReplayResult replay_report(const Report &report);

/// keepalivedctl simulate --replay: passes the recorded inputs to new routers.
///
/// Prints each decision with its time and reason, and reports recorded decisions that are not reproduced. Returns the
/// exit status: 0 if all are reproduced, 1 if not, 2 if the file is not a usable report.
int replay(const Invocation &invocation, const std::string &file);

}  // namespace sempervivum::ctl
