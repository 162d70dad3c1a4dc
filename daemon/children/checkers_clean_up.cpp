#include "daemon/children/checkers_clean_up.hpp"

#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <utility>

#include "base/descriptor.hpp"
#include "checkers/plan/succession.hpp"
#include "checkers/table/ipvs_updater.hpp"
#include "daemon/children/checkers_process.hpp"
#include "daemon/children/group_marker.hpp"
#include "daemon/children/sync_daemon.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "daemon/host/pid_file.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "netlink/outlast_shortage.hpp"

namespace sempervivum::daemon {
namespace {

void remove_left_services(checkers::IpvsUpdater &table, GroupMarker &marker, const Configuration &running,
                          const ConfigurationSet &crashed_with, const std::string &pid_path) {
  const auto mark_as_ours = [&table](const checkers::Plan &plan) {
    table.mark_as_ours(checkers::services_of(plan, table.table_at_start()));
  };
  for (const auto &configuration : crashed_with) mark_as_ours(checkers_plan(*configuration));
  const auto plan = checkers_plan(running);
  mark_as_ours(plan);
  if (const auto marked = marker.start(running.config, plan, pid_path)) mark_as_ours(*marked);
  table.mark_as_ours(marker.take_former_services());
  if (plan.flush_on_stop == parser::FlushOnStop::everything)
    table.flush();
  else
    table.start({}, {});
}

base::SystemResult<void> release_ipvs(base::Log log, const Options &options, const Configuration &running,
                                      const ConfigurationSet &crashed_with, base::Instant end) {
  boost::asio::io_context io{1};
  if (auto prepared = base::prepare_loop(io); !prepared) return prepared;
  auto socket = open_for_ipvs(running.config, [&io] { return netlink::IpvsTable::open(io); });
  if (!socket) return std::unexpected(socket.error());
  auto contents = socket->read();
  if (!contents) return std::unexpected(contents.error());
  log.info("The checker process has not stopped in order: removing its IPVS services");
  checkers::IpvsUpdater table{io, std::move(*socket), std::move(*contents), log};
  GroupMarker marker{io, log, [] {}};
  SyncDaemon sync{io, log, ChildKind::checkers, options};
  remove_left_services(table, marker, running, crashed_with,
                       child_pid_path(ChildKind::checkers, options, running.config.process));
  sync.configure(running.config, {});
  int unfinished = 3;
  const auto on_finished = [&unfinished] { --unfinished; };
  table.when_complete(on_finished);
  marker.remove(on_finished);
  sync.stop(on_finished);
  while (unfinished > 0 && io.run_one_until(end) != 0) continue;
  if (unfinished == 0) return {};
  return std::unexpected(base::SystemError{ETIMEDOUT, "wait for the kernel"});
}

}  // namespace

void clean_up_after_checkers(base::Log log, const Options &options, const Configuration &running,
                             const ConfigurationSet &crashed_with) {
  const auto pid_path = child_pid_path(ChildKind::checkers, options, running.config.process);
  if (!options.release_ipvs || is_running(pid_path)) return;
  // The lock makes the next checker process wait until the table is empty.
  const auto pid_file = PidFile::write(pid_path);
  if (!pid_file && pid_file.error().code == EWOULDBLOCK) return;
  const auto end = base::Clock::now() + netlink::clean_up_timeout;
  const auto released =
      netlink::outlast_shortage(end, [&] { return release_ipvs(log, options, running, crashed_with, end); });
  // ENOENT means that the kernel has no IPVS.
  if (!released && released.error().code != ENOENT)
    log.error("IPVS services may remain after this stop: cannot {}", released.error().message());
}

}  // namespace sempervivum::daemon
