/// What a cluster's failures will do, as a table, a course, JSON and a picture. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "vrrp/simulation/forecast.hpp"

namespace sempervivum::ctl {

using Outlooks = std::span<const simulation::Outlook>;

/// A line for each event, below its virtual routers.
std::string simulated_table(Outlooks outlooks);
/// One event as it happened once: who was what, and why it changed.
std::string simulated_course(const simulation::Outlook &outlook, const simulation::Forecast &forecast);
/// Durations in seconds, courses as spans; keys are only ever added.
boost::json::value simulated_json(Outlooks outlooks);
/// An SVG document that follows the reader's choice of light or dark.
std::string simulated_picture(Outlooks outlooks);

// What they share.

inline constexpr std::string_view not_simulated =
    "Not simulated: switches, ARP caches, lost packets, how long scripts really take.";

/// "10.0.0.100 (VI_1)", and how many more of the same kind there are.
std::string title_of(const simulation::Outlook &outlook);
/// "lb1, then lb2", or what is wrong.
std::string order_of(const simulation::Outlook &outlook);

struct ForecastWords {
  /// "lb2", "lb2, lb1", "both", "nobody", "lb1 stays"
  std::string masters;
  /// "2.6-3.7 s", or "-"
  std::string after;
  std::string nobody;
  std::string two;
  /// Why nothing moves although something fails; empty otherwise.
  std::string remark;
};
ForecastWords words_of(const simulation::Outlook &outlook, const simulation::Forecast &forecast);

/// What a node is during part of a course.
struct Span {
  /// "MASTER", "BACKUP", "FAULT", "INIT", or "gone"
  std::string_view state;
  /// Seconds since the event; what was before begins at most `lead` before it.
  double from = 0;
  double to = 0;
};
inline constexpr double lead = 1;
/// Of the first virtual router, by node; until two seconds after the last change that matters.
std::vector<std::vector<Span>> spans_of(const simulation::ClusterPlan &plan, const simulation::Course &course);

}  // namespace sempervivum::ctl
