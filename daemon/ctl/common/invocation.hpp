/// What a command of keepalivedctl gets from the command line, and what it returns.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "daemon/ctl/common/tables.hpp"
#include "vrrp/plan/await_link.hpp"

namespace sempervivum::ctl {

/// The exit statuses of all commands except `health`, which follows Nagios: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN
/// (also for wrong usage).
inline constexpr int exit_yes = 0;
inline constexpr int exit_no = 1;
inline constexpr int exit_usage = 2;
inline constexpr int exit_no_answer = 3;

enum class Format : unsigned char { text, json, json_dump };

struct Invocation {
  std::vector<std::string> arguments;
  Format format = Format::text;
  TableStyle style;
  /// -s; if empty, the daemon is found automatically.
  std::string socket;
  /// -H; if empty, this node is queried.
  std::vector<std::string> hosts;
  /// --listen; if empty, the metrics are printed once.
  std::string listen;
  /// -n; if empty, the command's default applies.
  std::optional<std::size_t> count = {};
  /// -f
  bool follow = false;
  /// --replay
  std::string replay = {};
  /// --event; if empty, all events are shown.
  std::string event;
  /// --svg
  std::string svg_file;
  vrrp::AwaitLink await_link = vrrp::default_await_link;
  std::optional<base::Duration> fast_failover = {};
  /// --wait
  std::optional<base::Duration> wait = {};
  /// --dry-run
  bool dry_run = false;
  /// --force, --back and --for (in seconds; 0 if not given).
  bool force = false;
  bool back = false;
  double duration = 0;
  /// --config; if empty, the default configuration file is used.
  std::string config = {};
};

}  // namespace sempervivum::ctl
