/// Formats the forecasts of a cluster's failures as a table, a timeline, JSON or SVG. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "vrrp/simulation/forecast.hpp"

namespace sempervivum::ctl {

using ClusterForecasts = std::span<const simulation::ClusterForecast>;

/// Returns a row for each event, grouped by virtual routers.
std::string simulated_table(ClusterForecasts clusters);
/// Returns the timeline of the worst run of one event: the state of each node, and the reason for each change.
std::string simulated_timeline(const simulation::ClusterForecast &cluster, const simulation::Forecast &forecast);
/// Durations are seconds, and timelines are lists of spans. Keys may be added but never changed.
boost::json::value simulated_json(ClusterForecasts clusters);
/// Returns an SVG document that follows the viewer's light or dark theme.
std::string simulated_svg(ClusterForecasts clusters);

// Helpers for all formats.

inline constexpr std::string_view not_simulated =
    "Not simulated: switches, ARP caches, lost packets, how long scripts really take, and the roles of a database.";

/// Returns "10.0.0.100 (VI_1)" for the first few virtual routers that behave alike, and the number of the others.
std::string title_of(const simulation::ClusterForecast &cluster);
/// Returns the order of failover, "lb1, then lb2", or why there is none.
std::string failover_order(const simulation::ClusterForecast &cluster);

struct ForecastText {
  /// "lb2", "lb2, then lb1", "both", "nobody", "lb1 stays"
  std::string masters;
  /// Durations such as "2.6-3.7 s", or nothing if there is no failover, outage or split brain.
  std::optional<std::string> after;
  std::optional<std::string> outage;
  std::optional<std::string> split_brain;
  /// The reason why a failure causes no failover.
  std::optional<std::string> why_no_failover;
};
/// Stands in the table and in the timeline for a duration that does not apply.
inline constexpr const char *no_duration = "-";
/// Precedes ForecastText::why_no_failover in the table and in the timeline.
inline constexpr const char *no_failover_prefix = "no failover: ";
ForecastText text_of(const simulation::ClusterForecast &cluster, const simulation::Forecast &forecast);

/// In the last two, a node is master or backup while its check fails. Only drawn_spans() returns them.
enum class SpanState : std::uint8_t { init, backup, master, fault, gone, failing_master, failing_backup };
/// Returns the value in JSON, which is also the class in SVG.
std::string_view name_of(SpanState state);

/// The state of a node during part of a timeline.
struct Span {
  SpanState state = SpanState::gone;
  /// Seconds since the event. An earlier state begins at most `seconds_before_event` seconds before it.
  double from = 0;
  double to = 0;
};
inline constexpr double seconds_before_event = 1;
/// Returns each node's spans for the first virtual router, until two seconds after the last relevant change.
std::vector<std::vector<Span>> spans_of(const simulation::ClusterPlan &plan, const simulation::Timeline &timeline);
/// Returns the second since the event from which a check of the node fails, which is at least -`seconds_before_event`.
std::optional<double> fails_from(const simulation::Timeline &timeline, std::size_t node);
/// Returns spans_of(), with the states `failing_master` and `failing_backup` where they apply.
std::vector<std::vector<Span>> drawn_spans(const simulation::ClusterPlan &plan, const simulation::Timeline &timeline);

}  // namespace sempervivum::ctl
