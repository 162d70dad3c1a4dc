/// Carries out a reload in the parent, from the request to the last child's answer.
///
/// A side process reads and checks the new configuration, so that the parent never waits for disks and name services.
/// Unless the ReloadRule refuses it, each running child receives a snapshot and answers (`ReloadProgress`). If one
/// child refuses, the others return to the old configuration. A reload that is requested meanwhile is queued. A
/// shortage of resources delays a reload, and never fails it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "daemon/host/service_manager.hpp"
#include "daemon/parent/children.hpp"
#include "daemon/parent/config_reading.hpp"
#include "daemon/parent/host_name_resolver.hpp"
#include "daemon/parent/reload_progress.hpp"
#include "daemon/parent/reload_scheduler.hpp"

namespace sempervivum::daemon {

class Reload {
 public:
  /// Reads the configuration files. It is called in a side process.
  using Load = std::function<LoadedConfiguration(const Configuration &running, ReloadRule rule)>;
  /// Takes the place of Load in one reload, and may call it.
  using SpecialLoad = std::function<LoadedConfiguration(const Load &read_files)>;

  struct Callbacks {
    /// An ordinary reload is about to begin, or to be queued.
    std::function<void()> requested;
    std::function<void()> began;
    /// Is called once for a reload that a shortage delays.
    std::function<void(const std::string &cause)> delayed;
    /// The children are about to get the candidate.
    std::function<void()> applying;
    /// All children run the accepted configuration again, which is the new one or the old one.
    std::function<void()> settled;
    /// `failure` is empty if the reload has succeeded. Any user may read it.
    std::function<void(const std::optional<std::string> &failure)> ended;
  };

  /// What is logged to `transcript` during a reload is also sent to the client that requested it.
  Reload(boost::asio::io_context &io, base::Log log, base::Log transcript, ServiceManager &manager,
         Configurations &configurations, Children &children, Load load, Callbacks callbacks);

  /// Starts watching reload_time_file and resolving the host names of the configuration.
  void start();
  void request(ReloadRule rule);
  /// Begins the reload of a trial or of its undo, unless the daemon stops. Must not be called while is_busy().
  void begin_special(ReloadRule rule, SpecialLoad load);
  bool is_busy() const { return reading_.busy() || configurations_.candidate; }
  /// Cancels the reload that is in progress or queued, because the daemon stops.
  void abandon();

  /// A child has applied the candidate, or `failure` says why it has not.
  void on_answer(Child &child, const std::string &failure);
  /// A child is short of resources, and gets the candidate again later.
  void on_postponed(Child &child, const std::string &cause);
  /// Handles the death of a child during a reload. Returns false if the caller has to handle it as usual.
  bool on_death(Child &child, pid_t died, bool permanent);

  /// Returns how many errors of the running configuration came with a reload.
  std::size_t skipped_errors() const { return count_new_errors(startup_errors_, configurations_.running().errors); }

 private:
  void begin(ReloadRule rule, SpecialLoad load = {});
  void report_delay(const std::string &cause);
  void on_loaded(ConfigReading::Result loaded);
  void distribute();
  void update(Child &child);
  void send_candidate(Child &child);
  void conclude();
  void accept_candidate();
  void record_failure(const std::string &cause);
  void finish();
  void distribute_names();

  base::Log log_;
  ServiceManager &manager_;
  Configurations &configurations_;
  Children &children_;
  Callbacks callbacks_;
  ReloadScheduler clock_;
  HostNameResolver names_;
  ConfigReading reading_;
  ReloadProgress progress_;
  /// The first reason why the current reload fails.
  std::optional<std::string> failure_;
  bool rolling_back_ = false;
  bool is_delay_reported_ = false;
  ReloadRule rule_ = ReloadRule::tolerant;
  SpecialLoad special_load_;
  /// The rule of the queued reload, if there is one.
  std::optional<ReloadRule> queued_rule_;
  /// The errors of the configuration at startup.
  std::vector<std::string> startup_errors_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
