/// A report read again: what routers were told, and what they decided then.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"
#include "daemon/ctl/commands.hpp"
#include "daemon/status/event.hpp"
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

/// Fails, with a reason, if it is no report, or one of a version that says more than we know.
base::Expected<Report, std::string> read_report(std::string_view text);

/// keepalivedctl simulate --replay: recorded routers live their lives again.
///
/// Prints each decision with its time and reason, and whether they are those that were recorded.
/// Returns the exit status: 0 they are, 1 they are not, 2 the file is no report.
int replay(const Invocation &invocation, const std::string &file);

}  // namespace sempervivum::ctl
