/// The lines of a report (`keepalivedctl report`), each a JSON object. link_json.hpp and recording_json.hpp have the
/// lines of kind `link` and `input`.
#pragma once

#include <cstdint>
#include <string>

#include "daemon/api/event.hpp"
#include "daemon/api/page.hpp"

namespace sempervivum::daemon {

inline constexpr int report_version = 1;

/// The first line.
struct ReportHeader {
  /// The version of the format; 0 in a file that is not a report.
  int report = 0;
  std::string node{};
  std::string version{};
  std::string kernel{};
  double time = 0;
};
BOOST_DESCRIBE_STRUCT(ReportHeader, (), (report, node, version, kernel, time))

/// A line of kind `missing` says which part could not be collected. A later version may add kinds, which read as
/// `unknown`.
enum class LineKind : std::uint8_t { unknown, config, event, status, link, input, missing };
BOOST_DESCRIBE_ENUM(LineKind, config, event, status, link, input, missing)

struct ReportLine {
  LineKind kind = LineKind::unknown;
  Omittable<std::string> text{};
  Omittable<EventRecord> event{};
  Omittable<StatusPage> status{};
};
BOOST_DESCRIBE_STRUCT(ReportLine, (), (kind, text, event, status))

}  // namespace sempervivum::daemon
