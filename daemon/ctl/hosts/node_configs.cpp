#include "daemon/ctl/hosts/node_configs.hpp"

#include <ranges>

#include "base/format.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/ctl/common/daemon_config.hpp"
#include "daemon/options/runtime_paths.hpp"

namespace sempervivum::ctl {
namespace {

/// The options of the node's daemon as far as they are known; those of a default start for a daemon that is stopped.
daemon::Options daemon_options(const SurveyedNode &node) {
  auto options = options_of_daemon(node.command_line);
  if (node.page && node.page->daemon.config_file) {
    options.config_file = *node.page->daemon.config_file;
    options.config_file_given = true;
    options.config_id = node.page->daemon.config_id;
  }
  if (!options.config_id) options.config_id = parser::config_id_of(node.page ? node.page->node : node.host_name);
  return options;
}

void prepare_config(const SurveyedNode &node, const Invocation &invocation, NodeConfig &config) {
  const auto options = daemon_options(node);
  config.options.source = daemon::source_options(options);
  config.options.source.working_directory = "/";
  // This host's environment is not the daemon's, and ${_RANDOM} must not make the nodes differ.
  config.options.source.built_ins = {.config_id = *options.config_id};
  config.options.fast_failover = invocation.fast_failover.has_value();
  if (!options.config_file_given) config.default_files = daemon::default_config_files(node.program);
  if (node.keepalived_release) config.options.replaced = parser::ReplacedDaemon{*node.keepalived_release};
  if (!node.is_reached || (!node.page && !invocation.socket.empty()))
    config.failure = why_unavailable(node);
  else if (!options.config_file.starts_with('/'))
    config.failure = base::format("has started its daemon with the relative path {}", options.config_file);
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

}  // namespace

NodeConfigs prepare_configs(const std::vector<SurveyedNode> &nodes, const Invocation &invocation) {
  NodeConfigs configs;
  for (const auto &node : nodes) prepare_config(node, invocation, configs[node.host.name]);
  return configs;
}

void fetch_configs(const std::vector<SurveyedNode> &nodes, NodeConfigs &configs, RemoteShells &shells) {
  const auto line_for = [&](const SurveyedNode &node) {
    auto &config = configs[node.host.name];
    if (!config.failure.empty()) return std::string{};
    load_fetched(config);
    return config.files.fetch_command();
  };
  for (bool is_complete = false; !is_complete;) {
    const auto answers = run_on_some(nodes, file_timeout, line_for, shells);
    is_complete = true;
    for (const auto &[node, answer] : std::views::zip(nodes, answers)) {
      if (!answer) continue;
      is_complete = false;
      auto &config = configs[node.host.name];
      if (answer->status != 0)
        config.failure =
            base::format("does not give its files{}: {}",
                         answer->has_failed_there() ? ", which may need root there" : "", answer->failure_reason());
      else if (!config.files.store(answer->output))
        config.failure = "does not give its files: the answer cannot be read";
    }
  }
}

std::string name_in_findings(const Host &host) { return host.name.substr(host.name.rfind('@') + 1); }

}  // namespace sempervivum::ctl
