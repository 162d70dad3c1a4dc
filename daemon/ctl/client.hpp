/// Questions and orders to the daemon that runs here, over its sockets; and why there is no answer.
#pragma once

#include <sys/types.h>

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/expected.hpp"
#include "daemon/ctl/commands.hpp"
#include "daemon/ctl/daemons.hpp"

namespace sempervivum::ctl {

struct Question {
  std::string socket;
  std::string target;
  std::string method = "GET";
  /// From the connection to the whole answer.
  base::Duration limit = std::chrono::seconds{2};
  /// The daemon it must be, by its parent's pid; 0: any.
  pid_t daemon = 0;
  /// JSON, for a POST.
  std::string body = {};
};

struct Reply {
  enum class Kind : unsigned char {
    answered,
    /// There is no socket, or nobody listens at it.
    nobody,
    forbidden,
    /// Another daemon's.
    stranger,
    /// It took longer than the limit, or ended in the middle.
    silent,
    /// It gave no sign of life, so the command was not sent.
    hung,
  };
  Kind kind = Kind::nobody;
  /// As HTTP has it, and the body that came with it.
  unsigned status = 0;
  std::string body = {};
};

/// Asks again while the daemon has too many connections, until the limit is over.
Reply ask(const Question &question);

/// For a command whose answer may take minutes: finds out first whether the daemon answers at all. The reply is
/// `silent` only if it did so, and then never told the result; a daemon that hangs makes it `hung`.
Reply ask_patiently(const Question &question, base::Duration sign_of_life = std::chrono::seconds{3});

/// All output passes through these functions, which escape control characters. JSON is printed on one line.
void print(std::string_view text);
void print_json(const boost::json::value &value);
/// On standard error.
void complain(std::string_view text);
/// Says why on standard error, and returns the exit status.
int give_up(int status, std::string_view why);

inline constexpr std::string_view not_running = "keepalived is not running";
/// Why nobody has answered at a socket.
std::string absence(const Reply &reply, const std::string &socket);

/// MAINPID, which systemd and the init script set for a reload; 0 if it is empty, nothing if it is not set.
std::optional<pid_t> service_pid();

/// An order over control.sock, and what to say if it is not carried out.
struct Order {
  /// "/v1/server"
  std::string path;
  boost::json::object body;
  base::Duration limit = std::chrono::seconds{5};
};

/// Says why an order was not heard; the status to leave with.
int unheard(const Reply &reply, const std::string &socket);

/// The daemon's answer; or the status to leave with, once standard error has the reason.
base::Expected<boost::json::object, int> give(const Order &order, const Invocation &invocation);

}  // namespace sempervivum::ctl
