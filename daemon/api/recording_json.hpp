/// Converts the recorded runs of routers to the lines of a report, and back (see keepalivedctl(1)).
///
/// All times are nanoseconds since 1970. Unknown keys are skipped, and a missing key has the value of a newly created
/// router. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/router/input_record.hpp"

namespace sempervivum::daemon {

/// Returns one object for each line, with "kind":"input": the initial state of a run, then its inputs. `epoch` is the
/// start of 1970 on the monotonic clock.
std::string to_lines(const std::vector<vrrp::RecordedRun> &runs, base::Instant epoch);

class RecordingReader {
 public:
  /// Adds one line and returns whether it is valid.
  bool add(const boost::json::object &line);
  /// The instants in the result count from 1970.
  std::vector<vrrp::RecordedRun> take() { return std::move(runs_); }
  /// Returns whether the routers that were recorded decide by other rules than ours (vrrp::rules_revision).
  bool has_other_rules() const { return has_other_rules_; }

 private:
  std::vector<vrrp::RecordedRun> runs_;
  bool has_other_rules_ = false;
};

}  // namespace sempervivum::daemon
