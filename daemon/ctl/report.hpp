/// A report read again: what routers were told, and what they decided then.
#pragma once

#include <cstddef>
#include <istream>
#include <string>
#include <vector>

#include "base/expected.hpp"
#include "daemon/api/event.hpp"
#include "daemon/ctl/commands.hpp"
#include "vrrp/protocol/input_record.hpp"

namespace sempervivum::ctl {

struct Report {
  std::string node;
  std::vector<vrrp::RecordedLife> lives;
  /// As the daemon told them, from the oldest on that it still knew.
  std::vector<daemon::EventRecord> decisions;
  /// Lines that could not be read; the last may have been cut off.
  std::size_t damaged = 0;
};

/// A report of a thousand instances has a few megabytes.
inline constexpr std::size_t max_report_size = 256U << 20U;

/// Fails, with a reason, if the input is not a report, is of a later version, or is longer than `max_size` bytes.
/// The first line decides, so little is read of a file that is not a report.
base::Expected<Report, std::string> read_report(std::istream &input, std::size_t max_size = max_report_size);

/// keepalivedctl simulate --replay: recorded routers live their lives again.
///
/// Prints each decision with its time and reason, and whether they are those that were recorded.
/// Returns the exit status: 0 they are, 1 they are not, 2 the file is no report.
int replay(const Invocation &invocation, const std::string &file);

}  // namespace sempervivum::ctl
