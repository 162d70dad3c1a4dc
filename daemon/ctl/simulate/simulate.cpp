// `keepalivedctl simulate`: forecasts the effect of failures from the nodes' configuration files alone.

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <ranges>
#include <vector>

#include "base/format.hpp"
#include "base/host_name.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/config_file.hpp"
#include "daemon/ctl/common/output_file.hpp"
#include "daemon/ctl/report/report.hpp"
#include "daemon/ctl/simulate/actions.hpp"
#include "daemon/ctl/simulate/pages.hpp"
#include "parser/cluster/cluster.hpp"
#include "parser/load.hpp"
#include "parser/output/render.hpp"

namespace sempervivum::ctl {
namespace {

using simulation::ClusterForecast;

/// Prints the errors of a file, because the forecast covers only what the daemon would run despite them.
void print_errors(const parser::Loaded &node) {
  if (!node.runnable()) return print_error(parser::render(node.diagnostics, node.source));
  for (const auto &finding : node.diagnostics.findings())
    if (finding.kind().severity == parser::Severity::error && !finding.implied)
      print_error(base::format("{}\n", parser::render_line(finding, node.source)));
}

void print_key_assumption(const std::vector<parser::Loaded> &nodes) {
  if (std::ranges::all_of(nodes, [](const auto &node) { return parser::key_file_paths(node.config).empty(); })) return;
  print_error(
      "keepalivedctl: the key files of auth_hmac are not read, and are assumed to be usable; an instance that cannot "
      "read its key is in FAULT, which `keepalived --check` on its node shows\n");
}

void print_pair_hint(const std::string &argument) {
  print_error(base::format(
      "keepalivedctl: one file is forecast as a lone node; for a pair, name both files, or {0}@lb1 {0}@lb2 if they "
      "share this one\n",
      parser::parse_node_argument(argument).file));
}

std::vector<ClusterForecast> forecast_clusters(const Invocation &invocation,
                                               const std::vector<parser::Loaded> &loaded) {
  const auto &files = invocation.arguments;
  const auto names = parser::node_names(files, parser::config_id_of(base::host_name()));
  std::vector<parser::NodeFile> nodes;
  for (const auto &[name, file] : std::views::zip(names, loaded)) nodes.push_back({name, &file});
  auto plans = simulation::cluster_plans(nodes);
  for (auto &plan : plans)
    for (auto &node : plan.nodes) {
      for (auto &instance : node.plan.instances) instance.await_link = invocation.await_link;
      vrrp::set_fast_failover(node.plan, invocation.fast_failover);
    }
  return simulation::forecast_all(plans);
}

/// Removes all other events. If none has this name, it lists the known ones and returns false.
bool select_event(std::vector<ClusterForecast> &clusters, const std::string &event) {
  std::string known;
  for (auto &cluster : clusters) {
    for (const auto &forecast : cluster.forecasts)
      known += base::format("  {}\n", title_of(cluster.plan, forecast.scenario));
    std::erase_if(cluster.forecasts, [&](const auto &forecast) {
      return forecast.scenario.name != event && title_of(cluster.plan, forecast.scenario) != event;
    });
  }
  std::erase_if(clusters, [](const ClusterForecast &cluster) { return cluster.forecasts.empty(); });
  if (clusters.empty()) print_error(base::format("keepalivedctl: there is no event '{}'; there are\n{}", event, known));
  return !clusters.empty();
}

bool write_svg(const std::vector<ClusterForecast> &clusters, const std::string &path) {
  std::ofstream file{path};
  file << simulated_svg(clusters);
  file.close();
  if (file.good()) return true;
  print_error(base::format("keepalivedctl: {} cannot be written\n", path));
  return false;
}

void print_timelines(const std::vector<ClusterForecast> &clusters) {
  for (const auto &cluster : clusters)
    for (const auto &forecast : cluster.forecasts) print(simulated_timeline(cluster, forecast));
}

}  // namespace

int simulate(const Invocation &invocation) {
  if (!invocation.replay.empty()) return replay(invocation, invocation.replay);
  if (invocation.arguments.empty()) return fail_with(exit_usage, "simulate needs FILE... or --replay=FILE");
  if (!may_overwrite(invocation.svg_file, "<svg"))
    return fail_with(exit_usage,
                     base::format("{} exists and is not an SVG file, so it is not overwritten", invocation.svg_file));
  std::vector<parser::Loaded> loaded;
  for (const auto &file : invocation.arguments) loaded.push_back(load_config_file(file));
  std::ranges::for_each(loaded, print_errors);
  if (!std::ranges::all_of(loaded, &parser::Loaded::runnable)) return exit_no;
  print_key_assumption(loaded);
  auto clusters = forecast_clusters(invocation, loaded);
  if (clusters.empty()) return fail_with(exit_no, "these files share no virtual router");
  if (loaded.size() == 1) print_pair_hint(invocation.arguments.front());
  if (!invocation.event.empty() && !select_event(clusters, invocation.event)) return exit_usage;
  if (!invocation.svg_file.empty()) return write_svg(clusters, invocation.svg_file) ? exit_yes : exit_no;
  if (invocation.format != Format::text)
    print_json(simulated_json(clusters));
  else if (invocation.event.empty())
    print(simulated_table(clusters));
  else
    print_timelines(clusters);
  return exit_yes;
}

}  // namespace sempervivum::ctl
