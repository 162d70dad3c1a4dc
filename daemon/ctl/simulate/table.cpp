
#include <algorithm>
#include <cmath>
#include <ranges>

#include "base/format.hpp"
#include "daemon/ctl/common/tables.hpp"
#include "daemon/ctl/simulate/pages.hpp"

namespace sempervivum::ctl {
namespace {

using simulation::ClusterForecast;
using simulation::ClusterPlan;
using simulation::Forecast;
using simulation::Holders;
using simulation::Range;

constexpr std::string_view until_fixed = "until fixed";
constexpr const char *collision_note =
    "two backups may take over at once and unseat each other; if that repeats, the outage is longer";

/// Rounds outwards, so that the printed range contains the real one. Times below a second have two decimals.
std::string range_text(const Range &range) {
  const int digits = base::in_seconds(range.max) < 1 ? 2 : 1;
  const double unit = digits == 1 ? 10 : 100;
  const double min = std::floor(base::in_seconds(range.min) * unit) / unit;
  const double max = std::ceil(base::in_seconds(range.max) * unit) / unit;
  if (max - min < 1.5 / unit) return base::format("{:.{}f} s", base::in_seconds(range.max), digits);
  return base::format("{:.{}f}-{:.{}f} s", min, digits, max, digits);
}

std::optional<std::string> brief(const Range &range) {
  if (range.max == base::Duration{0}) return std::nullopt;
  return base::in_seconds(range.max) < 0.1 ? "< 0.1 s" : range_text(range);
}

std::string names_of(const ClusterPlan &plan, const Holders &holders) {
  if (holders.empty()) return "nobody";
  if (holders.size() == 2 && plan.nodes.size() == 2) return "both";
  std::string names;
  for (const auto node : holders) names += (names.empty() ? "" : " and ") + plan.nodes[node].name;
  return names;
}

std::string names_of(const ClusterPlan &plan, const simulation::Succession &succession) {
  std::string names;
  for (const auto &holders : succession) names += (names.empty() ? "" : ", then ") + names_of(plan, holders);
  return names;
}

std::string masters_of(const ClusterPlan &plan, const Forecast &forecast) {
  if (!forecast.moves()) return names_of(plan, forecast.before) + " stays";
  const bool has_commas = std::ranges::any_of(forecast.masters, [](const auto &one) { return one.size() > 1; });
  const auto *between = has_commas ? "; or " : " or ";
  std::string names;
  for (const auto &succession : forecast.masters) names += (names.empty() ? "" : between) + names_of(plan, succession);
  return names;
}

bool ends_in_fault(const simulation::Timeline &timeline, const simulation::InstanceRef &ref) {
  const auto last =
      std::ranges::find(timeline.samples.rbegin(), timeline.samples.rend(), ref, &simulation::StateSample::ref);
  return last != timeline.samples.rend() && last->state == vrrp::State::fault;
}

/// Explains why there is no failover: "lb1 has priority 200, lb2 100".
std::optional<std::string> why_no_failover(const ClusterPlan &plan, const Forecast &forecast) {
  std::string others;
  for (const auto &ref : plan.routers.front()) {
    const auto &name = plan.nodes[ref.node].name;
    const auto &priorities = forecast.worst.priorities[ref.node];
    if (ref.node == forecast.before.front() || priorities.empty()) continue;
    if (ends_in_fault(forecast.worst, ref))
      others += base::format(", {} is in FAULT", name);
    else
      others += base::format(", {} {}{}", name, priorities[ref.instance].value(),
                             plan.instance(ref).router.nopreempt ? " with nopreempt" : "");
  }
  const auto master = std::ranges::find(plan.routers.front(), forecast.before.front(), &simulation::InstanceRef::node);
  const auto &own = forecast.worst.priorities[master->node];
  if (own.empty() || others.empty()) return std::nullopt;
  return base::format("{} has priority {}{}", plan.nodes[master->node].name, own[master->instance].value(), others);
}

std::string router_name(const simulation::RouterName &router) {
  if (router.addresses.empty()) return router.name;
  return base::format("{} ({})", router.addresses.front().to_string(), router.name);
}

Row row_of(const ClusterForecast &cluster, const Forecast &forecast) {
  const auto words = text_of(cluster, forecast);
  Row row{{title_of(cluster.plan, forecast.scenario), words.masters, words.after.value_or(no_duration),
           words.outage.value_or(no_duration), words.split_brain.value_or(no_duration)}};
  if (words.why_no_failover) row.notes.push_back(no_failover_prefix + *words.why_no_failover);
  if (forecast.collision_prolongs_outage && !forecast.is_outage_endless) row.notes.emplace_back(collision_note);
  return row;
}

}  // namespace

std::string title_of(const ClusterForecast &cluster) {
  constexpr std::size_t max_names = 3;
  const auto names = cluster.routers | std::views::transform(router_name);
  const auto shown = names.size() > max_names + 1 ? max_names : names.size();
  auto title = base::join(names | std::views::take(shown), ", ");
  return names.size() == shown ? title : base::format("{} and {} more", title, names.size() - shown);
}

std::string failover_order(const ClusterForecast &cluster) {
  const auto &plan = cluster.plan;
  if (cluster.at_rest.empty()) return "no node becomes master, although all are healthy";
  if (cluster.at_rest.size() > 1)
    return base::format(
        "{} are master at once: they reject each other's adverts; `keepalived --check` of these files names the cause",
        names_of(plan, cluster.at_rest));
  std::vector<std::string> orders;
  for (const auto &succession : cluster.successions) {
    auto &order = orders.emplace_back();
    for (const auto node : succession) order += (order.empty() ? "" : ", then ") + plan.nodes[node].name;
  }
  if (orders.size() == 1) return orders.front();
  return base::format("{} (a tie: timing or the higher address decides)", base::join(orders, "; or "));
}

ForecastText text_of(const ClusterForecast &cluster, const Forecast &forecast) {
  const auto &plan = cluster.plan;
  ForecastText words{
      .masters = masters_of(plan, forecast),
      .after = forecast.after && forecast.moves() ? std::optional{range_text(*forecast.after)} : std::nullopt,
      .outage = forecast.is_outage_endless ? std::string{until_fixed} : brief(forecast.outage),
      .split_brain = forecast.has_split_brain() ? brief(forecast.two) : std::nullopt,
      .why_no_failover = {}};
  if (forecast.may_end_with(2))
    words.split_brain = forecast.worst.over_at ? base::format("{} + {:.1f} s", until_fixed,
                                                              std::ceil(base::in_seconds(forecast.two.max) * 10) / 10)
                                               : std::string{until_fixed};
  if (!forecast.moves() && forecast.is_failure) words.why_no_failover = why_no_failover(plan, forecast);
  return words;
}

std::string simulated_table(ClusterForecasts clusters) {
  std::string text;
  for (const auto &cluster : clusters) {
    text += base::format("{}: {}\n", title_of(cluster), failover_order(cluster));
    std::vector<Row> rows{{{"EVENT", "NEW MASTER", "AFTER", "OUTAGE", "SPLIT BRAIN"}}};
    for (const auto &forecast : cluster.forecasts) rows.push_back(row_of(cluster, forecast));
    if (rows.size() > 1) text += layout(rows);
    text += "\n";
  }
  return text + std::string{not_simulated} + "\n";
}

}  // namespace sempervivum::ctl
