/// Hands a running child process over to its successor (option --handover). Each process defines its own state and
/// Engine::hand_over(). The BFD process has no state, and its successor sends only the claim.
///
/// A stopping parent leaves these children running, so adverts and checks continue. Each listens on a socket that is
/// named after its pid file, which separates daemons with different pid files or network namespaces. The successor
/// connects and sends its configuration, which the old process applies as a reload. At the last moment the successor
/// claims the handover state. The old process replies and exits without cleaning up, so only the pid changes.
///
/// The old process stops normally if no successor connects in time, if the service manager stops the service, if it
/// cannot apply a configuration with which the successor goes on to start, or if it does not know the claim. It keeps
/// the connection until it exits, because a successor without the state waits for that, and then starts cold.
///
/// Both sides accept only a peer that runs as the same user.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "base/retry.hpp"
#include "base/system_error.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "event/notify_event.hpp"

namespace sempervivum::daemon {

/// Connects to a socket of its own as a successor would, and fails only if a security policy denies that.
base::SystemResult<void> probe_for_handover();

/// Runs in the old process and waits for a successor.
class HandoverServer {
 public:
  struct Callbacks {
    /// Applies the snapshot of the successor's configuration, and then calls `done`, with an error message if it
    /// cannot.
    std::function<void(std::string snapshot, std::function<void(const std::string &refusal)> done)> reload;
    /// Calls `ready`, at once or later, when the state can be handed over.
    std::function<void(std::function<void()> ready)> prepare;
    /// Returns the serialised state. The process exits once that has been sent.
    std::function<std::string()> handover_state;
    /// Returns the notify scripts that run or wait.
    std::function<std::vector<event::NotifyEvent>()> notify_scripts;
    /// Starts those that wait, if they cannot be sent to the successor.
    std::function<void()> end_waits;
    /// Returns the lines of the event history (ipc/events.hpp).
    std::function<std::string()> event_history;
    std::function<void(pid_t successor)> handed_over;
    /// Is called if no successor takes over.
    std::function<void()> unclaimed;
    /// Set if a successor must not run beside this process. This process then waits for a slow successor, and one that
    /// comes after `unclaimed` waits until this process has exited. It works only if successors of every release
    /// connect before they start.
    bool is_exclusive = false;
  };

  /// `service_socket` is the socket to the service manager, and may be closed. Fails with EADDRINUSE if another process
  /// is already waiting. The wait also ends when a process without handover support has taken the pid file.
  static base::SystemResult<std::unique_ptr<HandoverServer>> open(boost::asio::io_context &io,
                                                                  const std::string &pid_file,
                                                                  std::chrono::seconds limit,
                                                                  base::UniqueFd service_socket, Callbacks callbacks);

 private:
  HandoverServer(boost::asio::io_context &io, base::UniqueFd socket, base::UniqueFd service_socket,
                 Callbacks callbacks);
  void listen();
  void accept();
  void answer(const ControlMessage &message);
  void hand_over();
  void pass_on_scripts();
  void pass_on_events();
  void watch_service_socket();
  void watch_pid_file(std::string path, bool was_taken);
  void give_up();

  boost::asio::io_context &io_;
  base::Descriptor listener_;
  std::optional<base::Descriptor> service_socket_;
  boost::asio::steady_timer limit_;
  boost::asio::steady_timer pid_file_timer_;
  Callbacks callbacks_;
  pid_t successor_ = 0;
  std::unique_ptr<ControlChannel> channel_;
  /// The connection of `channel_`.
  base::Fd connection_;
  base::Retry accept_retry_{io_, [this] { listen(); }};
  base::Lifeline lifeline_;
};

/// Runs in the successor. Its calls block, because the process has nothing else to do yet.
class HandoverClient {
 public:
  using Found = base::SystemResult<std::optional<HandoverClient>>;

  /// Returns nothing if no predecessor is waiting. Fails if a shortage leaves that unknown, or if one is waiting and
  /// the connection is denied.
  static Found find(const std::string &pid_file);
  /// Returns whether the socket of a predecessor exists, without connecting to it.
  static bool has_socket(const std::string &pid_file);
  /// Waits until a predecessor that cannot be reached has given up. Returns false after 8 s, because any user may have
  /// taken the name of the socket.
  [[nodiscard]] static bool wait_until_gone(const std::string &pid_file);

  /// Sends the configuration and returns whether the old process has applied it. If it has not, it stops, unless the
  /// caller cannot start without it and will exit. It then waits for another successor.
  [[nodiscard]] bool send_configuration(const std::string &snapshot, bool can_start_alone = true);
  /// Returns the handover state, or an empty string if the old process sent none. That process exits afterwards.
  std::string claim(std::chrono::seconds timeout = std::chrono::seconds{1});
  /// Returns the notify scripts that have come with the state.
  std::vector<event::NotifyEvent> take_notify_scripts() { return std::move(notify_scripts_); }
  /// Returns the lines of the event history that have come with the state.
  std::string take_event_history() { return std::move(event_history_); }
  /// Waits until the old process has exited. After 6 s it counts as hung, and is killed.
  void wait_for_exit();
  pid_t predecessor() const { return predecessor_; }

 private:
  static Found connect_to(const std::string &pid_file);
  HandoverClient(base::UniqueFd socket, pid_t predecessor) : socket_{std::move(socket)}, predecessor_{predecessor} {}

  base::UniqueFd socket_;
  pid_t predecessor_;
  std::vector<event::NotifyEvent> notify_scripts_;
  std::string event_history_;
};

}  // namespace sempervivum::daemon
