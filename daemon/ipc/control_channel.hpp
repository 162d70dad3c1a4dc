/// The channel between two of the daemon's processes: small messages over a socket pair, some with a file descriptor.
/// End of file means that the other process has gone.
///
/// From the parent to a child:
/// - `reload`: a memory file holds the snapshot of the new configuration, and the text holds `DnsResults`.
/// - `names`: `DnsResults` alone.
/// - `ask`: a heartbeat request. The child replies with `alive`.
/// - `hand_over`: wait for a successor. The descriptor reaches end of file if none will come. The child replies with
///   `handed_over`.
/// - `order`: a command from the control socket. The child replies with `command_reply` (ipc/order.hpp).
///
/// From a child to the parent:
/// - `started`, and `status` with a line for the service manager.
/// - `reloaded`: the text is empty on success, and otherwise gives the reason.
/// - `session`: a SessionReport of the BFD process, which the parent forwards to the other children.
/// - `standing_orders`: the VRRP process's holds and maintenance in a memory file, whenever they change.
/// - `events`: see ipc/events.hpp.
///
/// The status process sends `report_wanted` to the parent, which forwards it to the children. Its text names a dump, or
/// is empty for the status. The reply is `report`, with a memory file.
///
/// In a handover the successor sends `reload` and `claim`. Its predecessor replies with `reloaded`, and with
/// `handover_state` in a memory file.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "base/descriptor.hpp"
#include "base/expected.hpp"
#include "base/fd.hpp"

namespace sempervivum::daemon {

struct ControlMessage {
  /// A predecessor of another release reads these numbers, so add new kinds at the end.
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
    order,
    command_reply,
    standing_orders,
    events
  };
  Kind kind = Kind::started;
  std::string text{};
  base::UniqueFd file{};
};

/// Returns both ends of a new channel.
base::SystemResult<std::pair<base::UniqueFd, base::UniqueFd>> make_channel();

/// Never blocks. Returns false if the other process has gone or is not reading.
bool send_message(base::Fd socket, const ControlMessage &message);
/// Never blocks. Fails with EAGAIN if no message is waiting, and with ECONNRESET if the other process has gone.
base::SystemResult<ControlMessage> receive_message(base::Fd socket);

class ControlChannel {
 public:
  struct Handlers {
    std::function<void(ControlMessage)> message;
    std::function<void()> closed;
  };

  ControlChannel(boost::asio::io_context &io, base::UniqueFd socket, Handlers handlers);

  bool send(const ControlMessage &message);
  /// Duplicates this end's descriptor, so that another thread can send on it.
  base::UniqueFd duplicate();

 private:
  void wait();
  void receive();

  base::Descriptor socket_;
  Handlers handlers_;
};

/// Creates an anonymous file with these contents.
base::SystemResult<base::UniqueFd> memory_file(const char *name, std::string_view contents);

/// Appends to a memory file.
base::SystemResult<void> write_memory_file(base::Fd file, std::string_view contents);

/// Reads a whole memory file, regardless of its offset.
base::SystemResult<std::string> read_memory_file(base::Fd file);

}  // namespace sempervivum::daemon
