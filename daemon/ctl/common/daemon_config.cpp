#include "daemon/ctl/common/daemon_config.hpp"

#include <filesystem>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/process_identity.hpp"
#include "base/text.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/daemons.hpp"
#include "daemon/ctl/common/replaced_daemon.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::ctl {
namespace {

DaemonConfig default_daemon_config(std::optional<std::string> config_id, const std::string &program = {}) {
  auto found = daemon::find_default_config(program);
  return {std::move(found.file), std::move(config_id), std::move(found.warning)};
}

std::expected<DaemonConfig, std::string> config_by_command_line(pid_t process) {
  const auto options = options_of_daemon(command_line_of(process));
  // Before a switch, keepalivedctl runs from an unpacked archive, and not below the daemon's prefix.
  if (!options.config_file_given) return default_daemon_config(options.config_id, program_of(process));
  if (std::filesystem::path{options.config_file}.is_absolute())
    return DaemonConfig{options.config_file, options.config_id};
  // A daemon changes its directory after the start.
  return std::unexpected(base::format("keepalived ({}) was started with the relative path {}: name the file", process,
                                      options.config_file));
}

void add_replaced_daemon(pid_t process, DaemonConfig &config) {
  if (const auto replaced = find_replaced_daemon(process, config.file))
    config.replaced = *replaced;
  else
    config.warning += (config.warning.empty() ? "" : "\n") + replaced.error();
}

/// Adds what only the daemon knows. keepalivedctl has no TLS library, and it may have rights that the daemon lacks.
void add_daemons_problems(const daemon::StatusPage &page, std::string &warning) {
  using enum daemon::ProblemKind;
  for (const auto &problem : page.problems)
    if (problem.kind == ssl_file || problem.kind == script_unusable || problem.kind == check_dropped)
      warning += base::format("{}warning: the running daemon reports {}", warning.empty() ? "" : "\n", problem.text);
}

}  // namespace

daemon::Options options_of_daemon(std::vector<std::string> words) {
  return words.empty() ? daemon::Options{} : daemon::parse_options(argv_of(words)).options;
}

daemon::Options reading_options(const DaemonConfig &config, pid_t process) {
  daemon::Options options;
  options.config_file = config.file;
  options.config_id = config.config_id;
  const auto variables = base::read_proc(std::to_string(process), "environ");
  for (std::string_view rest = variables; rest.contains('=');) {
    const auto name = base::take_field(rest, '=');
    options.environment.emplace(name, base::take_field(rest, '\0'));
  }
  return options;
}

std::expected<DaemonConfig, std::string> config_of_daemon(const daemon::DaemonReport &report, pid_t process) {
  if (report.config_file) return DaemonConfig{*report.config_file, report.config_id};
  if (process == 0) return default_daemon_config({});
  auto config = config_by_command_line(process);
  // Only Sempervivum reports a version.
  if (config && !report.version) add_replaced_daemon(process, *config);
  return config;
}

std::expected<DaemonConfig, std::string> daemon_config(const std::string &socket) {
  const auto path = status_socket(socket);
  const auto page = status_page_in(request_status(path)).value_or(daemon::StatusPage{});
  if (const auto process = daemon_pid_for(path); page.daemon.config_file || process != 0) {
    auto config = config_of_daemon(page.daemon, process);
    if (config) add_daemons_problems(page, config->warning);
    return config;
  }
  if (!socket.empty())
    return std::unexpected(base::format("no keepalived at {} reports its configuration: name the file", path));
  if (const auto others = running_daemons(); !others.empty())
    return std::unexpected("name a file, or choose one of the running daemons:" + daemon_list(others));
  return default_daemon_config({});
}

}  // namespace sempervivum::ctl
