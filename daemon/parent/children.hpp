/// The parent's child processes: starting, restarting and stopping them.
///
/// A child is forked without exec from inside the parent's event loop. In the child the loop then ends and role()
/// is set. The caller destroys the parent's objects and becomes that child; pid files and sockets are not touched.
///
/// With --handover a stop leaves the VRRP and checker processes running for a successor (handover.hpp).
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "daemon/children/child_role.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/options/child.hpp"
#include "daemon/options/options.hpp"
#include "daemon/parent/child_supervision.hpp"

namespace sempervivum::daemon {

struct Configurations {
  std::shared_ptr<Configuration> accepted;
  /// The configuration that a reload is applying. If a child refuses it, it becomes `accepted` once more.
  std::shared_ptr<Configuration> candidate = {};

  const Configuration &running() const { return *accepted; }
  /// Returns the configuration with which a child would be started now.
  const std::shared_ptr<Configuration> &upcoming() const { return candidate ? candidate : accepted; }
};

struct Child {
  Child(ChildKind which, boost::asio::io_context &io, std::function<void()> start)
      : kind{which}, timer{io}, exit_timer{io}, start_retry{io, std::move(start)} {}

  bool running() const { return pid != 0; }
  const ChildTraits &facts() const { return traits(kind); }

  ChildKind kind;
  pid_t pid = 0;
  /// It has reported that its startup is complete.
  bool started = false;
  /// It has died, and no successor has completed its startup yet.
  bool died = false;
  /// The configuration no longer needs it, and it has been asked to exit.
  bool decommissioned = false;
  /// It has been asked to wait for a successor.
  bool stays = false;
  /// The configuration that it was started with or has reloaded since.
  std::shared_ptr<Configuration> configuration;
  /// See ChildRole. It is emptied when a successor has completed its startup.
  ConfigurationSet crashed_with;
  std::unique_ptr<ControlChannel> channel;
  base::Instant spawned_at{};
  RespawnDelay delay;
  Heartbeat heartbeat;
  /// The status reports that have not arrived, with the time of their request.
  std::map<std::string, base::Instant> reports_due;
  /// Restarts it if it is not running. Kills it if it does not answer a reload.
  boost::asio::steady_timer timer;
  /// Kills it if it does not exit when stopped or decommissioned. Only its death cancels this.
  boost::asio::steady_timer exit_timer;
  /// Starts it again while the host is short of resources. That does not count for `delay`.
  base::Retry start_retry;
};

bool has_static_resources(const parser::Config &config);
bool needs_child(ChildKind kind, const parser::Config &config, const Options &options);

/// How the children are stopped.
struct StopRequest {
  /// With --handover they wait for a successor.
  bool may_stay = false;
  /// They end the check scripts that run, which could otherwise start the daemon again.
  bool ends_checks = false;
};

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
  bool is_stopping() const { return stopping_; }
  /// Is set only in a newly forked child, which must then return to the event loop without further action.
  std::optional<ChildRole> &role() { return role_; }

  /// Keeps trying if the process cannot be created.
  void spawn(Child &child);
  /// Starts the child again after a delay. `died` is its previous pid.
  void respawn(Child &child, pid_t died);
  /// Stops a child that is no longer needed.
  void decommission(Child &child);
  /// Asks the child whether it is alive, and kills it if it has not answered for `limit`. Call it
  /// Heartbeat::beats_per_timeout times in that time.
  void check_heartbeat(Child &child, base::Duration limit);

  /// Stops all children, and kills those that remain after child_wait_time. `service_socket` tells those that wait
  /// for a successor whether the service is stopped or restarted.
  void stop(StopRequest request, base::Fd service_socket);
  /// Kills a child that is stopping after child_wait_time from now.
  void restart_stop_timeout(Child &child);
  /// Sends SIGTERM to all children except the VRRP process and those that stay.
  void stop_others();

 private:
  struct Feed {
    base::UniqueFd publisher;
    base::UniqueFd subscriber;
  };

  static Feed make_feed();
  void spawn_if_missing(Child &child);
  void retry_spawn(Child &child, const base::SystemError &error);
  void enter_child(const Child &child, base::UniqueFd control, pid_t parent);
  void attach(Child &child, base::UniqueFd control, pid_t pid);
  void hand_over(Child &child, std::string_view text, base::Fd service_socket) const;
  void terminate(const Child &child) const;
  base::Duration stop_timeout() const;
  void kill_if_running(const Child &child);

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
  std::optional<ChildRole> role_;
  bool stopping_ = false;
  bool ends_checks_ = false;
  /// Stops the other children if the VRRP process takes too long to stop.
  boost::asio::steady_timer release_timer_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
