/// The first step of every command with --hosts: finds out which nodes answer, and what they run.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/page.hpp"
#include "daemon/ctl/common/invocation.hpp"
#include "daemon/ctl/hosts/remote_shells.hpp"
#include "parser/check/old_releases.hpp"

namespace sempervivum::ctl {

/// The time limit of a command that only asks a node.
inline constexpr std::chrono::seconds ssh_timeout{5};
inline constexpr const char *no_keepalivedctl = "it has no keepalivedctl";

struct SurveyedNode {
  Host host;
  /// A shell runs there.
  bool is_reached = false;
  bool has_keepalivedctl = false;
  std::optional<daemon::StatusPage> page{};
  /// The reason why there is no page.
  std::string why{};
  /// The seconds by which its daemon's clock is ahead of this host's.
  double clock_offset = 0;
  /// The seconds that its answer has taken. The offset may be too small by that much.
  double round_trip = 0;
  /// identify_daemons() fills these for a node whose page does not tell them.
  std::string host_name{};
  /// The path of the system's daemon; empty if it is unknown.
  std::string program{};
  /// The arguments of the system's daemon; empty if it does not run.
  std::vector<std::string> command_line{};
  /// Its daemon is keepalived and not Sempervivum.
  bool runs_keepalived = false;
  /// The release of that keepalived, if it is known.
  std::optional<parser::Release> keepalived_release{};

  /// Returns "runs keepalived" or "runs an older release (0.2.0)", and an empty string for any other node.
  std::string other_program() const;
};

/// `run` is that of `keepalivedctl show --json`.
SurveyedNode surveyed_node(Host host, const RemoteRun &run);
/// Asks each node for its status page.
std::vector<SurveyedNode> survey(const Invocation &invocation, RemoteShells &shells);
/// Asks the nodes that are reached and report no configuration file for their host name and their daemon's process.
void identify_daemons(std::vector<SurveyedNode> &nodes, const Invocation &invocation, RemoteShells &shells);

/// Returns the command line that runs keepalivedctl with these words on a host, for the daemon that -s selects.
std::string ctl_command(const Host &host, const Invocation &invocation, std::string_view words);

/// Returns the command with these words for all nodes, as the operator can paste it: "keepalivedctl -H lb1,lb2 doctor".
std::string joint_command(const Invocation &invocation, std::string_view words);

/// Returns the words with which the operator runs keepalivedctl on one node: "ssh ops@lb1 sudo keepalivedctl".
std::string program_on(const Host &host, const Invocation &invocation, bool needs_root);

/// Runs a command on each node for which `line_for` returns one. The results have the order of `nodes`.
std::vector<std::optional<RemoteRun>> run_on_some(const std::vector<SurveyedNode> &nodes, base::Duration limit,
                                                  const std::function<std::string(const SurveyedNode &)> &line_for,
                                                  RemoteShells &shells);

/// Returns why a node cannot be asked by its keepalivedctl, as the rest of a sentence that begins with its name.
std::string why_unavailable(const SurveyedNode &node);
/// The same for a node that has answered, and would not execute a reload now. The text is empty if it would.
std::string why_not_reloadable(const daemon::StatusPage &page);

}  // namespace sempervivum::ctl
