/// The channel between two of the daemon's processes: messages over a socket pair. End of file means that the other
/// process has gone. Until then no message is lost: what the socket does not take waits in a queue.
///
/// From the parent to a child:
/// - `reload`: the body is the snapshot of the new configuration, and the text holds `DnsResults`.
/// - `names`: `DnsResults` alone.
/// - `ask`: a heartbeat request. The child replies with `alive`.
/// - `decommission`: stop, because a reload has left nothing to do. At a stop of the daemon the child gets SIGTERM.
/// - `hand_over`: wait for a successor, on the terms of a `HandOver`. The descriptor reaches end of file if none will
///   come. The child replies with `handed_over`.
/// - `event_history`: the body has events that the child is to pass to its successor (ipc/events.hpp).
/// - `command`: a command from the control socket. The child replies with `command_reply` (ipc/command.hpp).
///
/// From a child to the parent:
/// - `started`, and `status` with a line for the service manager.
/// - `start_failed`: the text has the lines that the child has logged about the failure. It exits afterwards.
/// - `ready`: for the first time, each instance of the VRRP process is master or knows one.
/// - `first_script_result`: the first run of a track script has ended (parent/restart_series.hpp).
/// - `reloaded`: the text is empty once the configuration is applied, and otherwise says why it is refused.
/// - `reload_postponed`: the text names a shortage. The parent sends the configuration again later.
/// - `session`: a SessionReport of the BFD process.
/// - `dump`: the body is the BFD process's dump, which the parent writes to its file.
/// - `awaits_script`: the child is stopping, and waits for a notify script. Its timeout starts again.
/// - `overrides`: the body has the VRRP process's holds and maintenance, whenever they change.
/// - `events`: see ipc/events.hpp.
/// - `event_history`: the body has the events that the child has got from its predecessor, or its own last ones.
///
/// The BFD process also sends each `session` straight to the children that track it. A child that starts asks for all
/// of them with `report_wanted` (children/session_feed.hpp).
///
/// The status process sends `report_wanted` to the parent, which forwards it to the children. The reply is `report`
/// (ipc/report.hpp).
///
/// In a handover the successor sends `reload` and `claim`. Its predecessor replies with `reloaded`, and with
/// `handover_state`, which `notify_scripts` (ipc/handover_scripts.hpp) and `event_history` precede. The dialogue has no
/// bodies: all of these travel in memory files.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/retry.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

struct ControlMessage {
  /// A predecessor of another release reads these numbers, so add new kinds at the end. The number 20 is unused.
  enum class Kind : std::uint8_t {
    started,
    reload,
    reloaded,
    status,
    ask,
    alive,
    hand_over,
    handed_over,
    claim,
    handover_state,
    names,
    session,
    report_wanted,
    report,
    command,
    command_reply,
    overrides,
    events,
    /// A piece of the body of the next message of another kind.
    body_part,
    reload_postponed,
    decommission = 21,
    dump,
    notify_scripts,
    awaits_script,
    event_history,
    ready,
    /// The status process may not execute the daemon's program, and exits.
    exec_denied,
    first_script_result,
    start_failed
  };
  Kind kind = Kind::started;
  /// At most 4096 bytes.
  std::string text{};
  base::UniqueFd file{};
  /// Data of any length. Unlike a memory file, it needs no descriptor in either process. Only a ControlChannel sends
  /// it.
  std::string body{};
};

/// Returns both ends of a new channel.
base::SystemResult<std::pair<base::UniqueFd, base::UniqueFd>> make_channel();

/// Never blocks. Fails with EAGAIN if the other process is not reading, and with EPIPE if it has gone.
base::SystemResult<void> send_message(base::Fd socket, const ControlMessage &message);
/// Never blocks. Fails with EAGAIN if no message is waiting, and with ECONNRESET if the other process has gone.
base::SystemResult<ControlMessage> receive_message(base::Fd socket);

/// Thread: that of the io_context.
class ControlChannel {
 public:
  struct Callbacks {
    std::function<void(ControlMessage)> message;
    std::function<void()> closed;
    /// Clear it for an untrusted sender, which could fill our memory with a body.
    bool accepts_bodies = true;
  };

  ControlChannel(boost::asio::io_context &io, base::UniqueFd socket, Callbacks callbacks);

  /// Sends the message after all earlier ones. It never blocks.
  void send(ControlMessage message);
  /// Like send(), for a state of which only the latest value matters. The message replaces a waiting one of the same
  /// kind and subject, so the queue does not grow while the other process is not reading.
  void send_latest(ControlMessage message, std::string subject = {});
  /// Returns whether no message is waiting to be sent.
  bool is_idle() const { return queue_.empty(); }

  /// Returns the messages that have arrived, without calling the handlers.
  std::vector<ControlMessage> take_arrived();

 private:
  using Subject = std::pair<ControlMessage::Kind, std::string>;
  struct Waiting {
    ControlMessage message;
    /// Is set while a later message may replace this one.
    std::optional<Subject> subject{};
    /// The number of bytes of the body that have been sent.
    std::size_t sent = 0;
  };

  void flush();
  base::SystemResult<void> send_next_piece();
  void wait_for_space();
  void wait();
  void receive();
  base::SystemResult<ControlMessage> receive_whole();

  base::UniqueFd socket_;
  base::Descriptor watcher_;
  Callbacks callbacks_;
  std::list<Waiting> queue_;
  std::map<Subject, std::list<Waiting>::iterator> replaceable_;
  /// The socket was full, and has taken nothing since.
  bool full_ = false;
  bool has_waited_for_space_ = false;
  /// The parts of the next message's body that have arrived.
  std::string body_;
  base::Retry send_retry_;
  base::Retry receive_retry_;
};

/// Creates an anonymous file with these contents.
base::SystemResult<base::UniqueFd> memory_file(const char *name, std::string_view contents);

/// Appends to a memory file.
base::SystemResult<void> write_memory_file(base::Fd file, std::string_view contents);

/// Reads a whole memory file, regardless of its offset.
base::SystemResult<std::string> read_memory_file(base::Fd file);

}  // namespace sempervivum::daemon
