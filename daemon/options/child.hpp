/// The kinds of child process, with their names and settings.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/options/options.hpp"
#include "parser/model/global.hpp"

namespace sempervivum::daemon {

enum class ChildKind : unsigned char { checkers, vrrp, bfd };

/// The names of two children in the status page, in events and in the messages to the status process.
inline constexpr std::string_view checkers_child = "checkers";
inline constexpr std::string_view vrrp_child = "vrrp";
/// The name in the event of a stop.
inline constexpr std::string_view parent_process_name = "keepalived";

struct ChildTraits {
  ChildKind kind;
  /// The name in log lines.
  std::string_view name;
  /// The syslog identifier.
  std::string_view ident;
  /// The process name (comm) if process_names is set.
  std::string_view process_name;
  /// The name of its pid file, without ".pid", and its name in the status page.
  std::string_view pid_file;
  /// The option that overrides the pid file.
  std::optional<std::string> Options::*given_pid_file;
  std::optional<std::string> parser::GlobalDefs::*given_name;
  parser::ProcessTuning parser::GlobalDefs::*tuning;
};

/// The children in the order in which they are started.
inline constexpr std::array child_table{
    ChildTraits{ChildKind::checkers, "Healthcheck", "Keepalived_healthcheckers", "keepalived_lvs", checkers_child,
                &Options::checkers_pid_file, &parser::GlobalDefs::checker_process_name,
                &parser::GlobalDefs::checker_tuning},
    ChildTraits{ChildKind::vrrp, "VRRP", "Keepalived_vrrp", "keepalived_vrrp", vrrp_child, &Options::vrrp_pid_file,
                &parser::GlobalDefs::vrrp_process_name, &parser::GlobalDefs::vrrp_tuning},
    ChildTraits{ChildKind::bfd, "BFD", "Keepalived_bfd", "keepalived_bfd", "bfd", &Options::bfd_pid_file,
                &parser::GlobalDefs::bfd_process_name, &parser::GlobalDefs::bfd_tuning},
};

inline const ChildTraits &traits(ChildKind kind) { return child_table[std::to_underlying(kind)]; }

}  // namespace sempervivum::daemon
