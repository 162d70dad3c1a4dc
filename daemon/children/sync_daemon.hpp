/// lvs_sync_daemon: the kernel's IPVS connection synchronisation, whose end follows
/// an instance: this router sends while the instance is master and listens
/// otherwise. That is the VRRP process's job. Without an instance the checkers'
/// process runs both daemons, the master and the backup.
///
/// The daemons are kernel threads. They are changed in the turn of the loop after
/// the instance's state did, so that adverts and addresses go first. What a process
/// before us has left running is ended at the start, unless it has handed over.
///
/// Thread: that of the io_context. Nothing blocks but configure(), which may open a socket.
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

/// What lvs_sync_daemon asks for: the instance (empty: none), and the daemon but for its role.
struct SyncPlan {
  std::string instance;
  netlink::IpvsSyncDaemon daemon;

  bool operator==(const SyncPlan &) const = default;
};

/// Nothing where it is not configured. `id` is the VRID of the instance by default;
/// an instance that does not exist leaves it at 0.
std::optional<SyncPlan> sync_plan(const parser::Config &config);

/// The process that runs the daemons; nothing if none are configured or that process is not started.
std::optional<ChildKind> sync_owner(const parser::Config &config, const Options &options);

class SyncDaemon {
 public:
  /// The state of an instance of this name, or nothing.
  using StateOf = std::function<std::optional<vrrp::State>(std::string_view instance)>;

  SyncDaemon(boost::asio::io_context &io, base::Log log, ChildKind process, const Options &options)
      : io_{io}, log_{log}, process_{process}, options_{options}, change_later_{io, [this] { change(); }} {}

  /// Before configure(): a predecessor with the same configuration has left its daemons running.
  void inherit() { inherits_ = true; }
  /// At start and at reload; what cannot be had is logged, and there is none.
  void configure(const parser::Config &config, const StateOf &state_of);
  /// An instance has entered a state; at its end nothing changes until stop().
  void note(std::string_view instance, vrrp::State state);
  /// Ends it for good.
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
