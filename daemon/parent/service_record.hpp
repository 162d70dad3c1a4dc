/// The records from which a systemd unit learns what its daemon has left after SIGKILL (service_end.hpp).
///
/// The unit cannot read the configuration for that. A drop-in may name another file, and the file may have changed. So
/// the parent keeps a record for each configuration that its children may run, until it exits in order. It does so only
/// under a unit that has asked for it. A record is in the run directory, and has no secrets.
#pragma once

#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "base/system_error.hpp"
#include "daemon/parent/children.hpp"

namespace sempervivum::daemon {

/// A later release may read it after an upgrade, so members can only be added at the end.
struct ServiceRecord {
  /// The result of network_namespace_id() in the daemon.
  std::string network_namespace;
  std::string parent_pid_file;
  /// Each is empty if the daemon does not run that process, or if an option keeps its resources at a stop.
  std::string vrrp_pid_file, checkers_pid_file;
  /// The configuration as --dump-config prints it.
  std::string config;
};
BOOST_DESCRIBE_STRUCT(ServiceRecord, (), (network_namespace, parent_pid_file, vrrp_pid_file, checkers_pid_file, config))

/// Returns the paths of the records of this unit's daemons.
std::vector<std::string> find_service_records(const std::string &unit);

/// Returns nothing if the file is damaged, or if another user has written it.
std::optional<ServiceRecord> read_service_record(const std::string &path);

/// Runs on the thread of the io_context. The destructor leaves the files, because it also runs in each new child.
class ServiceRecorder {
 public:
  /// Without a `unit` nothing is recorded. Nor is anything with the option -V.
  ServiceRecorder(boost::asio::io_context &io, base::Log log, const Options &options, std::string unit,
                  const Configurations &configurations);

  /// Writes the missing records and removes the outdated ones. After a failure it tries again.
  void update();
  void remove_all();

 private:
  base::SystemResult<void> write(const std::string &path, const Configuration &configuration) const;

  base::Log log_;
  const Options &options_;
  std::string unit_;
  const Configurations &configurations_;
  std::map<std::shared_ptr<Configuration>, std::string> paths_;
  unsigned last_number_ = 0;
  base::Retry retry_;
};

}  // namespace sempervivum::daemon
