/// The paths of a running daemon's files. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/options/child.hpp"
#include "daemon/options/options.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// The configuration files that are tried without -f, in their order, for the program at the absolute path `program`:
/// those in PREFIX/etc if the prefix is not /usr, in /etc, and in /usr/local/etc. keepalived 2.2.7 reads the last one
/// if it is built from source, whatever its prefix is.
std::vector<std::string> default_config_files(std::string_view program);

/// Returns the value of -p, or else /run/keepalived.pid. With use_pid_dir, instance or net_namespace the default is
/// /run/keepalived[/NETNS]/keepalived[_INSTANCE].pid.
std::string parent_pid_path(const Options &options, const parser::ProcessSettings &settings);

/// The file that a parent locks from the beginning of its stop until its exit, next to its pid file.
std::string stop_marker_path(const Options &options, const parser::ProcessSettings &settings);

/// The file with the event history: /run/keepalived/events, or NAME.events beside a daemon's own sockets.
std::string event_file_path(const Options &options, const parser::ProcessSettings &settings);

/// The file that describes the last quick restarts of a daemon with --handover, next to the parent's pid file.
std::string restart_series_path(const Options &options, const parser::ProcessSettings &settings);

/// Like parent_pid_path(), for a child and its own option.
std::string child_pid_path(ChildKind kind, const Options &options, const parser::ProcessSettings &settings);

/// The sockets for queries and for root's commands: /run/keepalived/status.sock and control.sock. A daemon with -p,
/// instance or net_namespace has NAME.sock and NAME.control.sock next to its pid file. `-p /run/keepalived.pid` is the
/// default and changes nothing.
std::string status_socket_path(const Options &options, const parser::ProcessSettings &settings);
std::string control_socket_path(const Options &options, const parser::ProcessSettings &settings);

/// The file with the settings that the VRRP process has to restore, next to its pid file.
std::string saved_settings_path(const Options &options, const parser::ProcessSettings &settings);

/// The file that counts the starts of a VRRP process that does not get ready, next to its pid file.
std::string unready_starts_path(const Options &options, const parser::ProcessSettings &settings);

/// The file with the overrides of real servers, next to the pid file of the checker process.
std::string server_overrides_path(const Options &options, const parser::ProcessSettings &settings);

/// Returns the path of reload_file, by default keepalived.reload next to the pid file, or nothing if it is not set.
std::optional<std::string> reload_file_path(const Options &options, const parser::Config &config);

/// Returns the syslog identifier of a process, with _NETNS and _INSTANCE appended if they are configured.
std::string syslog_ident(std::string_view base, const Options &options, const parser::ProcessSettings &settings);

/// Returns the value of -s, or else of net_namespace. It is empty for the current namespace.
std::string network_namespace(const Options &options, const parser::ProcessSettings &settings);

/// Returns the directories of iproute2's name files, which routes and rules can refer to: the distribution's, then the
/// administrator's, which takes precedence. iproute_usr_dir and iproute_etc_dir replace them.
std::vector<std::string> iproute_directories(const parser::FileSettings &files);

}  // namespace sempervivum::daemon
