// keepalivedctl -H check: fetches the files of several nodes, checks them here, and compares them.
#include <fmt/format.h>
#include <signal.h>

#include <map>
#include <utility>

#include "daemon/config/check_report.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/daemon_config.hpp"
#include "daemon/ctl/hosts/actions.hpp"
#include "daemon/ctl/hosts/node_survey.hpp"
#include "daemon/ctl/hosts/remote_files.hpp"
#include "daemon/options/runtime_paths.hpp"

namespace sempervivum::ctl {
namespace {

/// Fetching or checking a file with thousands of instances takes longer than a status page.
constexpr std::chrono::seconds file_timeout{30};

/// The configuration of one node while it is fetched.
struct NodeConfig {
  parser::LoadOptions options{};
  /// The files among which the daemon chooses; empty if it names its file.
  std::vector<std::string> default_files{};
  RemoteFiles files{};
  parser::Loaded loaded{};
  /// Why it could not be fetched, as the rest of a sentence that begins with the node's name.
  std::string failure{};
};
using NodeConfigs = std::map<std::string, NodeConfig>;

/// The options of the node's daemon as far as they are known; those of a default start for a daemon that is stopped.
daemon::Options daemon_options(const SurveyedNode &node) {
  auto options = options_of_daemon(node.command_line);
  if (node.page && node.page->daemon.config_file) {
    options.config_file = *node.page->daemon.config_file;
    options.config_file_given = true;
    options.config_id = node.page->daemon.config_id.value_or("");
  }
  if (options.config_id.empty()) options.config_id = parser::config_id_of(node.page ? node.page->node : node.host_name);
  return options;
}

void prepare_config(const SurveyedNode &node, const Invocation &invocation, NodeConfig &config) {
  const auto options = daemon_options(node);
  config.options.source = daemon::source_options(options);
  config.options.source.working_directory = "/";
  // This host's environment is not the daemon's, and ${_RANDOM} must not make the nodes differ.
  config.options.source.built_ins = {.config_id = options.config_id};
  config.options.fast_failover = invocation.fast_failover.has_value();
  if (!options.config_file_given) config.default_files = daemon::default_config_files(node.program);
  if (node.keepalived_release) config.options.replaced = parser::ReplacedDaemon{*node.keepalived_release};
  if (!node.is_reached || (!node.page && !invocation.socket.empty()))
    config.failure = why_unavailable(node);
  else if (!options.config_file.starts_with('/'))
    config.failure = fmt::format("has started its daemon with the relative path {}", options.config_file);
}

/// A file counts as the site's until it has been fetched, so that no later one is fetched without need.
daemon::ConfigCandidate examine_remote_file(RemoteFiles &files, const std::string &path) {
  using enum daemon::ConfigCandidate;
  if (files.glob(path).empty()) return files.fetch_command().empty() ? missing : site;
  return daemon::is_keepalived_sample(files.read(path).value_or("")) ? sample : site;
}

void load_fetched(NodeConfig &config) {
  const auto examine = [&](const std::string &path) { return examine_remote_file(config.files, path); };
  if (!config.default_files.empty())
    config.options.source.file =
        daemon::choose_config_file(config.default_files, examine).value_or(daemon::default_config_file);
  config.loaded = parser::load(config.options, config.files);
}

/// Each round reads what has been fetched, and fetches the next level of includes from all nodes at once.
void fetch_configs(const std::vector<SurveyedNode> &nodes, NodeConfigs &configs) {
  for (bool is_complete = false; !is_complete;) {
    const auto runs = run_on_some(nodes, file_timeout, [&](const SurveyedNode &node) {
      auto &config = configs[node.host.name];
      if (!config.failure.empty()) return std::string{};
      load_fetched(config);
      return config.files.fetch_command();
    });
    is_complete = true;
    for (std::size_t at = 0; at < nodes.size(); ++at) {
      const auto &run = runs[at];
      if (!run) continue;
      is_complete = false;
      auto &config = configs[nodes[at].host.name];
      if (run->status != 0)
        config.failure = fmt::format("does not give its files, which may need root there: {}", run->failure_reason());
      else if (!config.files.store(run->output))
        config.failure = "does not give its files: the answer cannot be read";
    }
  }
}

/// Returns the lines that say what a node runs, and how much of it has been checked.
std::string check_remarks(const SurveyedNode &node, const NodeConfig &config) {
  const auto &name = node.host.name;
  if (!config.failure.empty()) return fmt::format("{} {}\n", name, config.failure);
  std::string lines;
  if (const auto program = node.other_program(); !program.empty())
    lines += fmt::format("{} {}; its file is judged as this release reads it\n", name, program);
  else if (!node.page)
    lines += fmt::format("{} {}; {} is checked\n", name, why_unavailable(node), config.options.source.file);
  if (node.runs_keepalived && !node.keepalived_release)
    lines +=
        fmt::format("{} has a keepalived of an unknown release, so what a switch would change is not checked\n", name);
  if (!node.has_keepalivedctl)
    lines += fmt::format("{} has no keepalivedctl, so its interfaces, users and scripts are not looked up\n", name);
  if (node.page && node.page->reload.file_is_newer)
    lines += fmt::format("{} has not loaded this file yet, which differs from what runs\n", name);
  return lines;
}

/// Has each node look up its interfaces, users and scripts. A file with errors fails there for those already.
int check_on_nodes(const std::vector<SurveyedNode> &nodes, const NodeConfigs &configs, const Invocation &invocation,
                   std::string &remarks) {
  const auto runs = run_on_some(nodes, file_timeout, [&](const SurveyedNode &node) {
    const auto &config = configs.at(node.host.name);
    if (!node.has_keepalivedctl || !config.failure.empty() || !config.loaded.valid()) return std::string{};
    const auto command = ctl_command(node.host, invocation, "check");
    return config.files.needs_root() ? as_root(command) : command;
  });
  int status = exit_yes;
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    const auto &run = runs[at];
    if (!run) continue;
    const auto &name = nodes[at].host.name;
    if (run->output.find(fmt::format("[{}]", kind_of(parser::FindingId::hidden_script).name)) != std::string::npos)
      remarks += fmt::format("{} has a script that only root can examine, which is not checked\n", name);
    if (run->status == exit_yes) continue;
    if (run->status == exit_no && !run->output.empty()) {
      remarks += fmt::format("the file does not fit its host; keepalivedctl check on {} says:\n{}", name, run->output);
      status = exit_no;
    } else {
      remarks +=
          fmt::format("{} has not looked up its interfaces, users and scripts: {}\n", name, run->failure_reason());
      if (status == exit_yes) status = exit_no_answer;
    }
  }
  return status;
}

}  // namespace

int check_hosts(const Invocation &invocation) {
  auto nodes = survey(invocation);
  identify_daemons(nodes, invocation);
  NodeConfigs configs;
  for (const auto &node : nodes) prepare_config(node, invocation, configs[node.host.name]);
  fetch_configs(nodes, configs);
  std::string remarks;
  for (const auto &node : nodes) remarks += check_remarks(node, configs[node.host.name]);
  const auto on_nodes = check_on_nodes(nodes, configs, invocation, remarks);
  std::vector<parser::Loaded> loaded;
  std::vector<std::string> names;
  for (const auto &node : nodes) {
    auto &config = configs[node.host.name];
    if (!config.failure.empty()) continue;
    const auto &name = names.emplace_back(node.host.name.substr(node.host.name.rfind('@') + 1));
    loaded.emplace_back(std::move(config.loaded)).source.set_host(name);
  }
  daemon::Options options;
  options.style = invocation.format == Format::text ? daemon::Style::text : daemon::Style::json;
  // The exit status is the verdict, also if the reader has closed the pipe.
  signal(SIGPIPE, SIG_IGN);
  const auto here = daemon::check_nodes(loaded, names, on_nodes == exit_yes && names.size() == nodes.size(), options);
  print_error(remarks);
  if (here != exit_yes) return exit_no;
  return on_nodes == exit_yes && names.size() < nodes.size() ? exit_no_answer : on_nodes;
}

}  // namespace sempervivum::ctl
