// keepalivedctl check. It runs no other program, so it cannot start a daemon.
#include <signal.h>

#include "daemon/config/check_report.hpp"
#include "daemon/ctl/check/actions.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/common/daemon_config.hpp"
#include "daemon/ctl/common/daemons.hpp"

namespace sempervivum::ctl {

int check(const Invocation &invocation) {
  daemon::Options options;
  options.files_to_check = invocation.arguments;
  options.style = invocation.format == Format::text ? daemon::Style::text : daemon::Style::json;
  options.fast_failover = invocation.fast_failover;
  // The exit status is the verdict, also if the reader has closed the pipe.
  signal(SIGPIPE, SIG_IGN);
  if (!invocation.arguments.empty()) return daemon::run_check(options);
  const auto config = daemon_config(invocation.socket);
  if (!config) return fail_with(exit_usage, config.error());
  if (!config->warning.empty()) print_error(config->warning + "\n");
  const auto process = daemon_pid_for(status_socket(invocation.socket));
  options.config_file = config->file;
  options.config_id = config->config_id;
  options.environment = reading_options(*config, process).environment;
  const auto running = options_of_daemon(command_line_of(process));
  options.net_namespace = running.net_namespace;
  options.all_config = running.all_config;
  options.snmp = running.snmp;
  return daemon::run_host_check(options, config->replaced);
}

}  // namespace sempervivum::ctl
