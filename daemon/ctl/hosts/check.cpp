// keepalivedctl -H check: fetches the files of several nodes, checks them here, and compares them.
#include <signal.h>

#include <ranges>
#include <utility>

#include "base/format.hpp"
#include "daemon/config/check_report.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/node_configs.hpp"
#include "daemon/ctl/hosts/node_findings.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"

namespace sempervivum::ctl {
namespace {

/// Returns the lines that say what a node runs, and how much of it has been checked.
std::string check_remarks(const SurveyedNode &node, const NodeConfig &config) {
  const auto &name = node.host.name;
  if (!config.failure.empty()) return base::format("{} {}\n", name, config.failure);
  std::string lines;
  if (const auto program = node.other_program(); !program.empty())
    lines += base::format("{} {}; its file is judged as this release reads it\n", name, program);
  else if (!node.page)
    lines += base::format("{} {}; {} is checked\n", name, why_unavailable(node), config.options.source.file);
  if (node.runs_keepalived && !node.keepalived_release)
    lines +=
        base::format("{} has a keepalived of an unknown release, so what a switch would change is not checked\n", name);
  if (!node.has_keepalivedctl)
    lines += base::format("{} has no keepalivedctl, so its interfaces, users and scripts are not looked up\n", name);
  if (node.page && node.page->reload.file_is_newer)
    lines += base::format("{} has not loaded this file yet, which differs from what runs\n", name);
  return lines;
}

/// Has each node look up its interfaces, users and scripts, and adds its findings to those of its file.
int check_on_nodes(const std::vector<SurveyedNode> &nodes, NodeConfigs &configs, const Invocation &invocation,
                   RemoteShells &shells, std::string &remarks) {
  const auto line_for = [&](const SurveyedNode &node) {
    const auto &config = configs.at(node.host.name);
    if (!node.has_keepalivedctl || !config.failure.empty()) return std::string{};
    const auto command = ctl_command(node.host, invocation, "check --json");
    return config.files.needs_root() ? as_root(command) : command;
  };
  const auto runs = run_on_some(nodes, file_timeout, line_for, shells);
  int status = exit_yes;
  for (const auto &[node, run] : std::views::zip(nodes, runs)) {
    if (!run) continue;
    const auto &name = node.host.name;
    const auto found =
        run->status == exit_yes || run->status == exit_no ? record::from_json<NodeFindings>(run->json()) : std::nullopt;
    if (!found) {
      remarks +=
          base::format("{} has not looked up its interfaces, users and scripts: {}\n", name, run->failure_reason());
      if (status == exit_yes) status = exit_no_answer;
      continue;
    }
    auto &file = configs.at(name).loaded;
    for (const auto &line : add_node_findings(*found, file)) remarks += base::format("{}:{}\n", name, line);
    if (run->status == exit_yes) continue;
    status = exit_no;
    if (file.valid())
      remarks += base::format("the file does not fit its host; on {}, {}\n", name, run->failure_reason());
  }
  return status;
}

}  // namespace

int check_hosts(const Invocation &invocation) {
  RemoteShells shells;
  auto nodes = survey(invocation, shells);
  identify_daemons(nodes, invocation, shells);
  auto configs = prepare_configs(nodes, invocation);
  fetch_configs(nodes, configs, shells);
  std::string remarks;
  for (const auto &node : nodes) remarks += check_remarks(node, configs[node.host.name]);
  const auto on_nodes = check_on_nodes(nodes, configs, invocation, shells, remarks);
  std::vector<parser::Loaded> loaded;
  std::vector<std::string> names;
  for (const auto &node : nodes) {
    auto &config = configs[node.host.name];
    if (!config.failure.empty()) continue;
    const auto &name = names.emplace_back(name_in_findings(node.host));
    loaded.emplace_back(std::move(config.loaded)).source.set_host(name);
  }
  daemon::Options options;
  options.style = invocation.format == Format::text ? daemon::Style::text : daemon::Style::json_merged;
  // The exit status is the verdict, also if the reader has closed the pipe.
  signal(SIGPIPE, SIG_IGN);
  const auto here = daemon::check_nodes(loaded, names, on_nodes == exit_yes && names.size() == nodes.size(), options);
  print_error(remarks);
  if (here != exit_yes) return exit_no;
  return on_nodes == exit_yes && names.size() < nodes.size() ? exit_no_answer : on_nodes;
}

}  // namespace sempervivum::ctl
