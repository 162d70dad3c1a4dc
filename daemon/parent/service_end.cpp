#include "daemon/parent/service_end.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <string>
#include <string_view>

#include "base/descriptor.hpp"
#include "base/whole_file.hpp"
#include "daemon/children/checkers_clean_up.hpp"
#include "daemon/host/left_programs.hpp"
#include "daemon/host/net_namespace.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/host/service_manager.hpp"
#include "daemon/ipc/handover.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/parent/service_record.hpp"
#include "daemon/parent/vip_guard.hpp"
#include "netlink/outlast_shortage.hpp"
#include "parser/load.hpp"
#include "vrrp/guard/vip_remover.hpp"
#include "vrrp/kernel/clean_up.hpp"
#include "vrrp/plan/firewall_plan.hpp"
#include "vrrp/plan/stop_times.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::string_view after_service_word = "--after-service";
constexpr std::string_view end_programs_word = "--end-programs";

class StandardErrorSink final : public base::LogSink {
 public:
  void write(base::Severity, std::string_view line) noexcept override {
    std::fprintf(stderr, "%.*s\n", static_cast<int>(line.size()), line.data());
  }
};

Configuration recorded_configuration(const ServiceRecord &record) {
  parser::LoadOptions options;
  options.known = true;
  parser::MemoryFiles files{{{options.source.file, record.config}}};
  Configuration configuration;
  configuration.config = parser::load(options, files).config;
  configuration.files.route_names = read_route_names(configuration.config);
  return configuration;
}

/// Waits for a child that has outlived its parent, because that child stops in order. Returns whether it has gone.
bool await_child(const std::string &pid_file, const parser::Config &config, base::Log log) {
  if (pid_file.empty()) return false;
  const auto limit = std::chrono::duration_cast<std::chrono::milliseconds>(vrrp::child_wait(config));
  if (const auto killed = wait_for_predecessor(pid_file, limit))
    log.warning("Process {} has outlived its daemon, and still holds {}: killed", *killed, pid_file);
  return !is_running(pid_file);
}

void remove_recorded_vips(const vrrp::Plan &plan, base::Log log) {
  const auto end = base::Clock::now() + netlink::clean_up_timeout;
  boost::asio::io_context io{1};
  if (const auto prepared = netlink::outlast_shortage(end, [&io] { return base::prepare_loop(io); }); !prepared)
    return log.error("VIPs may remain: cannot {}", prepared.error().message());
  const auto report = [log](const std::string &instance, const std::string &vip) {
    log.warning("({}) removing {}, because the daemon has been killed", instance, vip);
  };
  vrrp::VipRemover remover{io, log, {.is_needed = [] { return true; }, .removing = report, .done = [] {}}};
  for (const auto &instance : plan.instances) {
    remover.remove(instance);
    // An instance may have routes and rules but no VIP, also because its stop was cut short.
    auto routing = instance.resources();
    routing.addresses.clear();
    remover.remove_routing(routing);
  }
  while (!remover.is_idle() && io.run_one_until(end) != 0) continue;
}

void remove_vrrp_resources(const Options &options, const Configuration &configuration, base::Log log) {
  // The lock makes the next VRRP process wait until the host is clean.
  const auto pid_file = PidFile::write(*options.vrrp_pid_file);
  if (!pid_file && pid_file.error().code == EWOULDBLOCK) return;
  const auto plan = plan_without_scripts(configuration);
  remove_recorded_vips(plan, log);
  vrrp::clean_up_links_of(plan, log, saved_settings_path(options, {}));
}

void remove_recorded(const ServiceRecord &record, base::Log log) {
  const auto space = ScopedNamespace::enter_by_id(record.network_namespace);
  if (!space) return log.error("What the killed daemon has left stays: cannot {}", space.error().message());
  // A predecessor that waits for a handover has the resources, and removes them itself if no successor comes.
  for (const auto &pid_file : {record.vrrp_pid_file, record.checkers_pid_file})
    if (!pid_file.empty() && HandoverClient::has_socket(pid_file)) return;
  const auto configuration = recorded_configuration(record);
  Options options;
  options.vrrp_pid_file = record.vrrp_pid_file;
  options.checkers_pid_file = record.checkers_pid_file;
  if (await_child(record.vrrp_pid_file, configuration.config, log)) remove_vrrp_resources(options, configuration, log);
  if (await_child(record.checkers_pid_file, configuration.config, log))
    clean_up_after_checkers(log, options, configuration, {});
}

void remove_what_daemons_have_left(const std::string &unit, base::Log log) {
  for (const auto &path : find_service_records(unit)) {
    const auto record = read_service_record(path);
    if (record && is_running(record->parent_pid_file)) continue;
    if (record)
      remove_recorded(*record, log);
    else
      log.warning("{} is not a record of this service, and is ignored", path);
    base::discard_file(path);
  }
}

}  // namespace

bool is_service_end(std::span<char *const> argv) {
  return (argv.size() > 1 && argv.back() == after_service_word) ||
         (argv.size() > 3 && argv[argv.size() - 3] == end_programs_word);
}

int run_service_end(std::span<char *const> argv) {
  StandardErrorSink sink;
  const base::Log log{sink};
  const auto unit = ServiceManager::from_environment().unit();
  if (unit.empty()) {
    log.error("Nothing is done: this command is only for the systemd unit");
    return exit_fatal;
  }
  if (argv.back() == after_service_word)
    remove_what_daemons_have_left(unit, log);
  else if (should_end_programs(read_service_ending(argv[argv.size() - 2], argv.back())))
    end_left_programs(unit, log);
  return exit_ok;
}

}  // namespace sempervivum::daemon
