/// lvs_sync_daemon: controls the kernel's synchronisation of IPVS connections. With an instance, the VRRP process runs
/// the master daemon while that instance is master, and the backup daemon otherwise. Without an instance, the checker
/// process runs both.
///
/// The daemons are kernel threads. They are switched one loop iteration after the instance's state change, so that
/// adverts and VIPs come first. Daemons that an earlier process left running are stopped at startup, except after a
/// handover.
///
/// Thread: that of the io_context. Only configure() may block, when it opens a socket.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/options/child.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/ipvs_table.hpp"
#include "parser/model/model.hpp"
#include "vrrp/protocol/effect.hpp"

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
      : io_{io}, log_{log}, process_{process}, options_{options}, change_later_{io, [this] { change(); }} {}

  /// Call this before configure() if a predecessor with the same configuration has left its daemons running.
  void inherit() { inherits_ = true; }
  /// Is called at startup and at each reload. If IPVS cannot be opened, that is logged and no daemon runs.
  void configure(const parser::Config &config, const StateOf &state_of);
  /// Handles a state change of an instance. When the instance stops, the daemons keep running until stop().
  void note(std::string_view instance, vrrp::State state);
  /// Stops the daemons.
  void stop();

 private:
  void want(const std::vector<netlink::IpvsSyncRole> &roles);
  void release(bool to_other_process);
  void change();
  bool open(const parser::Config &config);

  boost::asio::io_context &io_;
  base::Log log_;
  ChildKind process_;
  const Options &options_;
  bool inherits_ = false;
  std::optional<netlink::IpvsTable> kernel_;
  std::optional<SyncPlan> plan_;
  std::vector<netlink::IpvsSyncDaemon> wanted_;
  std::vector<netlink::IpvsSyncDaemon> running_;
  event::OncePerTurn change_later_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
