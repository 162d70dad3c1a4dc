/// lvs_sync_daemon: controls the kernel's synchronisation of IPVS connections. With an instance, the VRRP process runs
/// the master daemon while that instance is master, and the backup daemon otherwise. Without an instance, the checker
/// process runs both.
///
/// The daemons are kernel threads. They are switched one loop iteration after the instance's state change, so that
/// adverts and VIPs come first. Daemons that an earlier process left running are stopped at startup, except after a
/// handover. After a shortage or a lost reply, both daemons are stopped and the wanted ones started again.
///
/// Thread: that of the io_context. It blocks only to open a socket.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "base/retry.hpp"
#include "daemon/options/child.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/ipvs_table.hpp"
#include "parser/model/model.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::daemon {

/// The settings of lvs_sync_daemon. `instance` may be empty, and the role in `daemon` is not used.
struct SyncPlan {
  std::string instance;
  netlink::IpvsSyncDaemon daemon;

  bool operator==(const SyncPlan &) const = default;
};

/// Returns nothing if lvs_sync_daemon is not configured. `id` defaults to the VRID of the instance, or to 0 if that
/// does not exist.
std::optional<SyncPlan> sync_plan(const parser::Config &config);

/// Returns the process that runs the daemons, or nothing if none are configured or that process is not started.
std::optional<ChildKind> sync_owner(const parser::Config &config, const Options &options);

class SyncDaemon {
 public:
  /// Returns the state of the named instance, or nothing if it does not exist.
  using StateOf = std::function<std::optional<vrrp::State>(std::string_view instance)>;

  SyncDaemon(boost::asio::io_context &io, base::Log log, ChildKind process, const Options &options)
      : io_{io},
        log_{log},
        process_{process},
        options_{options},
        change_later_{io, [this] { change(); }},
        retry_{io, [this] { change(); }} {}

  /// Call this before configure() if a predecessor with the same configuration has left its daemons running.
  void inherit() { inherits_ = true; }
  /// Is called at startup and at each reload. If IPVS cannot be opened, that is logged and no daemon runs; after a
  /// shortage it is opened again.
  void configure(const parser::Config &config, const StateOf &state_of);
  /// Handles a state change of an instance. When the instance stops, the daemons keep running until stop().
  void on_instance_state(std::string_view instance, vrrp::State state);
  /// Stops the daemons. `done` is called once the kernel has confirmed that, or at once if none runs.
  void stop(std::function<void()> done = {});
  /// Adds the change that is being retried, or why IPVS cannot be opened.
  void add_problems(base::Problems &problems) const;

 private:
  void set_wanted(const std::vector<netlink::IpvsSyncRole> &roles);
  void release(bool to_other_process);
  void change();
  [[nodiscard]] bool open();
  void send(std::span<const netlink::IpvsSyncRole> stopped, const std::optional<netlink::IpvsSyncDaemon> &started,
            bool knows_state);
  void repeat_after(const std::string &failure);
  void check_complete();

  boost::asio::io_context &io_;
  base::Log log_;
  ChildKind process_;
  const Options &options_;
  bool inherits_ = false;
  /// Daemons other than `running_` may run, or those may not.
  bool in_doubt_ = false;
  /// The settings that select the namespace, while the socket is still to be opened.
  std::unique_ptr<parser::Config> unopened_;
  std::optional<netlink::IpvsTable> kernel_;
  std::optional<SyncPlan> plan_;
  std::vector<netlink::IpvsSyncDaemon> wanted_;
  std::vector<netlink::IpvsSyncDaemon> running_;
  std::string failure_;
  /// Why IPVS cannot be opened. The next reload tries again.
  std::string open_error_;
  std::function<void()> stopped_;
  event::OncePerTurn change_later_;
  base::Retry retry_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
