#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "daemon/ctl/simulate/pages.hpp"

namespace sempervivum::ctl {
namespace {

namespace json = boost::json;
using simulation::ClusterPlan;
using simulation::Forecast;

json::array range(const simulation::Range &range) { return {base::in_seconds(range.min), base::in_seconds(range.max)}; }

json::array names(const ClusterPlan &plan, const std::vector<std::size_t> &nodes) {
  json::array names;
  for (const auto node : nodes) names.emplace_back(plan.nodes[node].name);
  return names;
}

json::array masters(const ClusterPlan &plan, const Forecast &forecast) {
  json::array ways;
  for (const auto &succession : forecast.masters) {
    json::array way;
    for (const auto &holders : succession) way.emplace_back(names(plan, holders));
    ways.emplace_back(std::move(way));
  }
  return ways;
}

json::array timeline(const ClusterPlan &plan, const Forecast &forecast) {
  json::array nodes;
  const auto all = spans_of(plan, forecast.worst);
  for (std::size_t node = 0; node < all.size(); ++node) {
    json::array spans;
    for (const auto &span : all[node])
      spans.push_back(json::object{{"state", name_of(span.state)}, {"from", span.from}, {"to", span.to}});
    const auto failure = fails_from(forecast.worst, node);
    nodes.push_back(json::object{{"node", plan.nodes[node].name},
                                 {"spans", std::move(spans)},
                                 {"check_fails_from", failure ? json::value(*failure) : json::value(nullptr)}});
  }
  return nodes;
}

json::array event_texts(const ClusterPlan &plan, const std::vector<simulation::NodeEvent> &failures) {
  json::array all;
  for (const auto &node_event : failures) all.emplace_back(simulation::text_of(plan, node_event));
  return all;
}

json::object event(const ClusterPlan &plan, const Forecast &forecast) {
  const auto &scenario = forecast.scenario;
  json::array before;
  for (const auto &step : scenario.before)
    for (auto &text : event_texts(plan, step)) before.push_back(std::move(text));
  return {{"event", scenario.name},
          {"moves", forecast.moves()},
          {"masters_before", names(plan, forecast.before)},
          {"masters", masters(plan, forecast)},
          {"after", forecast.after ? json::value(range(*forecast.after)) : json::value(nullptr)},
          {"nobody", range(forecast.no_master)},
          {"nobody_until_mended", forecast.may_end_with(0)},
          {"two", range(forecast.two)},
          {"two_until_mended", forecast.may_end_with(2)},
          {"course", timeline(plan, forecast)},
          {"before", std::move(before)},
          {"happens", event_texts(plan, scenario.event)},
          {"lasts", scenario.end.empty() ? json::value(nullptr) : json::value(base::in_seconds(scenario.length))},
          {"outage", forecast.is_outage_endless ? json::value(nullptr) : json::value(range(forecast.outage))},
          {"outage_until_mended", forecast.is_outage_endless},
          {"split_brain", forecast.has_split_brain()}};
}

json::array routers(const simulation::ClusterForecast &cluster) {
  json::array routers;
  for (const auto &router : cluster.routers) {
    json::array addresses;
    for (const auto &address : router.addresses) addresses.emplace_back(address.to_string());
    routers.push_back(json::object{{"name", router.name}, {"addresses", std::move(addresses)}});
  }
  return routers;
}

}  // namespace

json::value simulated_json(ClusterForecasts forecasts) {
  json::array clusters;
  for (const auto &cluster : forecasts) {
    const auto &plan = cluster.plan;
    json::array events;
    for (const auto &forecast : cluster.forecasts) events.emplace_back(event(plan, forecast));
    json::array successions;
    for (const auto &order : cluster.successions) successions.emplace_back(names(plan, order));
    clusters.push_back(json::object{{"routers", routers(cluster)},
                                    {"masters", names(plan, cluster.at_rest)},
                                    {"succession", names(plan, cluster.successions.front())},
                                    {"successions", std::move(successions)},
                                    {"events", std::move(events)}});
  }
  return json::object{{"version", 1}, {"clusters", std::move(clusters)}, {"note", not_simulated}};
}

}  // namespace sempervivum::ctl
