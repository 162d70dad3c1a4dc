/// An event as GET /v1/events and reports list it (see keepalivedctl(1)).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "daemon/api/record.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::daemon {

enum class EventKind : std::uint8_t {
  /// The first three concern a virtual router.
  decision,
  fault,
  second_master,
  /// The result of a tracked script or of a real server's check has changed.
  check,
  /// The state of a real server or the quorum of a service has changed.
  server,
  bfd,
  reload,
  process,
  /// The number of events that were dropped because there were too many.
  lost,
  /// A notify script has failed.
  notify,
};
BOOST_DESCRIBE_ENUM(EventKind, decision, fault, second_master, check, server, bfd, reload, process, lost, notify)

/// The reasons in the event of the daemon's stop. An ordinary stop has none.
inline constexpr std::string_view stop_by_script = "script";
inline constexpr std::string_view stop_for_handover = "handover";

struct EventRecord {
  /// A replayed decision has no id.
  record::Omittable<std::uint64_t> id{};
  /// Seconds since 1970.
  double at = 0;
  EventKind kind = EventKind::decision;
  std::string name{};
  /// Only a decision has states.
  std::optional<vrrp::State> from{};
  std::optional<vrrp::State> to{};
  std::string text{};
  /// The name of a decision's reason (vrrp::reason_name()), or a stop's. Earlier releases do not write it.
  record::Omittable<std::string> reason{};
  /// The faults of the instance after an event of the kind `fault`, or the first of very many. Earlier releases do not
  /// write them.
  record::Omittable<vrrp::FaultSet> fault_reasons{};
  /// `at` by the monotonic clock, which only the parent's history has.
  std::optional<base::Instant> instant{};
};
BOOST_DESCRIBE_STRUCT(EventRecord, (), (id, at, kind, name, from, to, text, reason, fault_reasons))

/// Reads one line of a list of events. It returns nothing for a line that no daemon can have written, because printing
/// such an event would fail, and with it the whole list.
inline std::optional<EventRecord> parse_event(std::string_view line) {
  constexpr std::size_t max_line_size = std::size_t{64} * 1024;
  // Nanoseconds since 1970 overflow soon after this, in the year 2262.
  constexpr double latest_time = 9e9;
  if (line.size() > max_line_size) return std::nullopt;
  auto event = record::from_json<EventRecord>(line);
  if (event && (event->at < 0 || event->at > latest_time)) return std::nullopt;
  return event;
}

inline EventRecord decision_event(double at, const std::string &instance, const vrrp::Explain &decision,
                                  std::string_view cause = {}) {
  return {.at = at,
          .name = instance,
          .from = decision.from,
          .to = decision.to,
          .text = to_string(decision, cause),
          .reason = std::string{reason_name(decision.why)}};
}

}  // namespace sempervivum::daemon
