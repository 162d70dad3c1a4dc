/// Recorded lives of routers as a report has them, and back (contrib/docs/keepalivedctl.md).
///
/// All times are nanoseconds since 1970. Keys that are not known are passed over, and one that
/// is missing reads as in a router that has just begun. Pure.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/protocol/input_record.hpp"

namespace sempervivum::daemon {

/// An object a line, each with "kind":"input": one that begins a life, then its inputs. `epoch`:
/// 1970 by the monotonic clock.
std::string to_lines(const std::vector<vrrp::RecordedLife> &lives, base::Instant epoch);

class LifeReader {
 public:
  /// One such object; returns whether it is as it should be.
  bool add(const boost::json::object &line);
  /// Their clock begins in 1970.
  std::vector<vrrp::RecordedLife> take() { return std::move(lives_); }

 private:
  std::vector<vrrp::RecordedLife> lives_;
};

}  // namespace sempervivum::daemon
