/// The parent's child processes: forking those that are needed, and stopping them in order. child.hpp has the life
/// cycle of each.
///
/// A child is forked without exec. A handler only requests the start, and the Supervisor forks when the handler has
/// returned. So the child unwinds through no handler of the parent. It destroys the parent's objects, which leaves pid
/// files and sockets as they are, and takes up its role.
///
/// With --handover a stop leaves the VRRP and checker processes running for a successor (handover.hpp).
#pragma once

#include <sys/types.h>

#include <bitset>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/children/child_role.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/options/child.hpp"
#include "daemon/options/options.hpp"
#include "daemon/parent/child.hpp"
#include "daemon/parent/stop_plan.hpp"

namespace sempervivum::daemon {

struct Configurations {
  std::shared_ptr<Configuration> accepted;
  /// The configuration that a reload is applying. If a child refuses it, it becomes `accepted` once more.
  std::shared_ptr<Configuration> candidate = {};

  const Configuration &running() const { return *accepted; }
  /// Returns the configuration with which a child would be started now.
  const std::shared_ptr<Configuration> &upcoming() const { return candidate ? candidate : accepted; }
};

bool needs_child(ChildKind kind, const parser::Config &config, const Options &options);

class Children {
 public:
  using OnMessage = std::function<void(Child &child, ControlMessage message)>;

  /// `lease` is the timer of the lease on the VIPs, for the VRRP process. Throws if the session feeds cannot be
  /// created.
  Children(boost::asio::io_context &io, const Options &options, base::Log log, const Configurations &configurations,
           OnMessage on_message, base::Fd lease);

  auto begin() { return all_.begin(); }
  auto end() { return all_.end(); }
  Child &operator[](ChildKind kind);

  /// Returns whether the upcoming configuration needs this child.
  bool is_needed(ChildKind kind) const;
  void warn_if_idle() const;
  bool any_running() const;
  /// Returns whether a child has yet to complete its startup, or is about to be forked.
  bool any_starting() const;
  bool is_stopping() const { return stop_plan_.has_value(); }
  PerChild<ChildState> states() const;

  /// Requests a start of the child before the next handler runs, if the child is then still missing and needed.
  void start_soon(const Child &child) { requested_.set(static_cast<std::size_t>(child.kind())); }
  /// Forks those children. It returns nothing in the parent, and the role in each new child, so no handler may call it.
  /// If a process cannot be created, the attempt is repeated later.
  [[nodiscard]] std::optional<ChildRole> fork_requested();
  /// Returns how long a child may take to exit: child_wait_time.
  base::Duration stop_timeout() const;

  /// Stops all children, and kills those that remain after child_wait_time. `service_socket` tells those that wait
  /// for a successor whether the service is stopped or restarted.
  void stop(const StopPlan &plan, base::Fd service_socket);
  /// Sends SIGTERM to the children that stop after the VRRP process.
  void stop_others();

 private:
  struct Feed {
    base::UniqueFd publisher;
    base::UniqueFd subscriber;
  };

  static Feed make_feed();
  std::optional<ChildRole> spawn(Child &child);
  ChildRole enter_child(const Child &child, base::UniqueFd control, pid_t parent) noexcept;
  void hand_over(Child &child, const HandOver &terms, base::Fd service_socket) const;
  void terminate(const Child &child) const;

  boost::asio::io_context &io_;
  const Options &options_;
  base::Log log_;
  const Configurations &configurations_;
  OnMessage on_message_;
  base::Fd lease_;
  /// The socket pairs from the BFD process to the other children (children/session_feed.hpp).
  Feed vrrp_feed_;
  Feed checkers_feed_;
  std::deque<Child> all_;
  /// The children that are to be started, by their kind.
  std::bitset<child_table.size()> requested_;
  std::optional<StopPlan> stop_plan_;
  /// Stops the other children if the VRRP process takes too long to stop.
  boost::asio::steady_timer release_timer_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
