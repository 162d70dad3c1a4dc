/// Sends queries and commands to the local daemon over its sockets, and explains why there is no reply.
#pragma once

#include <sys/types.h>

#include <boost/json/object.hpp>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "daemon/api/page.hpp"
#include "daemon/ctl/common/daemons.hpp"
#include "daemon/ctl/common/invocation.hpp"

namespace sempervivum::ctl {

struct DaemonRequest {
  std::string socket;
  std::string target;
  std::string method = "GET";
  /// The timeout, from connecting to the end of the reply.
  base::Duration limit = std::chrono::seconds{2};
  /// The pid that the daemon's parent process must have; 0 accepts any daemon.
  pid_t daemon = 0;
  /// The JSON body of a POST.
  std::string body = {};
  /// The value of daemon::ssh_logins_header; empty for none.
  std::string ssh_logins = {};
};

struct Reply {
  enum class Kind : unsigned char {
    answered,
    /// The socket does not exist, or no process listens on it.
    no_listener,
    forbidden,
    /// The socket belongs to another daemon than the requested one.
    other_daemon,
    /// The request timed out, or the reply was truncated.
    timed_out,
    /// The daemon did not reply to the liveness probe, so the command was not sent.
    hung,
  };
  Kind kind = Kind::no_listener;
  /// The HTTP status and body.
  unsigned status = 0;
  std::string body = {};
};

/// Sends a request. While the daemon has too many connections, it retries until the timeout.
Reply send_request(const DaemonRequest &question);

/// Sends a command whose reply may take minutes, after probing that the daemon replies at all. The result is `hung` if
/// the probe times out, and `timed_out` if the command was sent but no result arrived.
Reply send_after_probe(const DaemonRequest &question, base::Duration probe_timeout = std::chrono::seconds{3});

/// Requests the status page or the past events from a status socket.
Reply request_status(const std::string &socket);
Reply request_events(const std::string &socket, base::Duration limit = DaemonRequest{}.limit);
/// Returns the page in the reply to request_status(), or nothing if the daemon has not sent one.
std::optional<daemon::StatusPage> status_page_in(const Reply &reply);

/// All output passes through these functions, which escape control characters. JSON is printed on one line.
void print(std::string_view text);
void print_json(const boost::json::value &value);
/// Prints to standard error.
void print_error(std::string_view text);
/// Prints the reason to standard error and returns `status`.
int fail_with(int status, std::string_view why);
/// Reports that no instance, sync group or VIP has this name, and returns `status`.
int unknown_name(int status, std::string_view name);

inline constexpr std::string_view not_running = "keepalived is not running";
/// Explains why no daemon replied on a socket.
std::string why_no_reply(const Reply &reply, const std::string &socket);

/// MAINPID, which systemd and the init script set for a reload; 0 if it is empty, nothing if it is not set.
std::optional<pid_t> service_pid();

/// A command for control.sock.
struct ControlRequest {
  /// "/v1/server"
  std::string_view path;
  /// The result of daemon::request_body().
  std::string body;
  base::Duration limit = std::chrono::seconds{5};
};

/// Prints why a command did not reach the daemon, and returns the exit status.
int report_undelivered(const Reply &reply, const std::string &socket);

/// Sends a command and returns the reply. On failure it prints the reason and returns the exit status.
std::expected<boost::json::object, int> send_command(const ControlRequest &command, const Invocation &invocation);

}  // namespace sempervivum::ctl
