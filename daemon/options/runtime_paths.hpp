/// Where the files of a running daemon are. Pure.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/options/child.hpp"
#include "daemon/options/options.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// The two configuration files that are tried without -f, in their order, for the program at the absolute path
/// `program`. Installed under a prefix other than /usr, it tries PREFIX/etc and then /etc, as keepalived does.
/// Anywhere else it tries /etc and then /usr/local/etc, where a keepalived built from source has its file.
std::array<std::string, 2> usual_config_files(std::string_view program);

/// -p, or else /run/keepalived.pid, or with use_pid_dir, instance or
/// net_namespace /run/keepalived[/NETNS]/keepalived[_INSTANCE].pid.
std::string parent_pid_path(const Options &options, const parser::ProcessSettings &settings);

/// The same for a child, with its own option.
std::string child_pid_path(ChildKind kind, const Options &options, const parser::ProcessSettings &settings);

/// Where operators ask, and where root gives orders: /run/keepalived/status.sock and control.sock;
/// for a daemon with -p, instance or net_namespace beside its pid file, as NAME.sock and
/// NAME.control.sock. `-p /run/keepalived.pid` is the default, and changes nothing.
std::string status_socket_path(const Options &options, const parser::ProcessSettings &settings);
std::string control_socket_path(const Options &options, const parser::ProcessSettings &settings);

/// Beside the VRRP process's pid file: the settings that it has to put back.
std::string settings_memory_path(const Options &options, const parser::ProcessSettings &settings);

/// Beside the checkers process's pid file: what operators have said of real servers.
std::string server_orders_path(const Options &options, const parser::ProcessSettings &settings);

/// Where reload_file is, by default keepalived.reload beside the pid file; nothing if it is not set.
std::optional<std::string> reload_file_path(const Options &options, const parser::Config &config);

/// A process's name in syslog: with _NETNS_INSTANCE where configured.
std::string syslog_ident(std::string_view base, const Options &options, const parser::ProcessSettings &settings);

/// -s, or else net_namespace; empty: stay where we are.
std::string network_namespace(const Options &options, const parser::ProcessSettings &settings);

/// Where iproute2's files lie, whose names routes and rules may use: those of distributions, then the administrator's,
/// whose names outweigh; iproute_usr_dir and iproute_etc_dir stand in for them.
std::vector<std::string> iproute_directories(const parser::FileSettings &files);

}  // namespace sempervivum::daemon
