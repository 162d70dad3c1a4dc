/// Carries a command from the control socket to a child process, and the reply back.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/clock.hpp"
#include "base/describe.hpp"
#include "base/lifeline.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

struct ControlCommand {
  /// The request path, such as "/v1/failover".
  std::string path;
  /// The JSON body of the request, which may be empty.
  std::string body;
  /// The user who sent the command, such as "root (login anna)".
  std::string by;
  /// The client's pid, or 0 if it is unknown.
  pid_t client = 0;
  /// See HttpRequest.
  std::string ssh_logins{};
};
BOOST_DESCRIBE_STRUCT(ControlCommand, (), (path, body, by, client, ssh_logins))

struct CommandReply {
  /// An HTTP status: 200 done, 400 malformed, 404 unknown name, 409 refused.
  unsigned status = 200;
  /// An error message in plain text, unless `is_json` is set.
  std::string body;
  bool is_json = false;
};
BOOST_DESCRIBE_STRUCT(CommandReply, (), (status, body, is_json))

inline CommandReply json_reply(std::string body, unsigned status = 200) { return {status, std::move(body), true}; }

/// HTTP's Processing: the child has begun to execute the command, and its reply follows.
inline constexpr unsigned command_begun = 102;
/// Must be called once, at once or later.
using ReplyCallback = std::function<void(const CommandReply &answer)>;

/// A command and its reply carry the same number, by which the parent matches them.
struct NumberedCommand {
  std::uint32_t number = 0;
  ControlCommand command;
  /// After this the parent no longer expects the child to begin.
  base::Instant begin_by{};
};
BOOST_DESCRIBE_STRUCT(NumberedCommand, (), (number, command, begin_by))
struct NumberedReply {
  std::uint32_t number = 0;
  CommandReply answer;
};
BOOST_DESCRIBE_STRUCT(NumberedReply, (), (number, answer))

ControlMessage to_message(const NumberedCommand &numbered);
/// Returns nothing if the message is damaged.
std::optional<NumberedCommand> decode_command(const ControlMessage &message);
ControlMessage to_message(const NumberedReply &answer);

/// Returns whether the command has expired or its client has exited. A child drops such a command.
bool is_abandoned(const NumberedCommand &numbered, base::Instant now);

/// The commands for which the parent awaits a reply. A command that the child does not begin within two seconds is
/// cancelled, and the client gets an error.
///
/// Thread: that of the io_context.
class PendingCommands {
 public:
  explicit PendingCommands(boost::asio::io_context &io) : io_{io} {}

  /// Sends a command. `channel` is null if the child is not running, in which case the client gets an error.
  void submit(ChildKind kind, ControlChannel *channel, ControlCommand command, ReplyCallback answer);
  void on_reply(const ControlMessage &message);
  /// Fails all pending commands of a child that has exited.
  void end(ChildKind kind);

 private:
  struct Pending {
    ChildKind kind;
    ReplyCallback answer;
    /// Runs until the child has begun.
    boost::asio::steady_timer limit;
    bool begun = false;
  };

  void finish(std::uint32_t number, const CommandReply &answer);

  boost::asio::io_context &io_;
  std::uint32_t last_ = 0;
  std::map<std::uint32_t, Pending> pending_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
