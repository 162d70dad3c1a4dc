/// The result of `keepalivedctl -H ... reload`, and its words. Pure.
///
/// The described members are JSON keys, and the names of the enumerations are JSON values: add new ones at the end.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "daemon/ctl/common/invocation.hpp"
#include "daemon/ctl/hosts/reload_order.hpp"
#include "daemon/ctl/node/request.hpp"

namespace sempervivum::ctl {

///   unchanged  It was not reloaded, and its file does not differ from what it runs.
///   unknown    It was told to reload, and has not reported the result.
///   undone     It runs the last good copy, also after a restart.
///   returning  It does not answer. It returns to the last good copy when its lease ends, or when its daemon starts.
BOOST_DEFINE_FIXED_ENUM_CLASS(NodeState, std::uint8_t, not_reloaded, unchanged, reloaded, unknown, undone, returning)

struct NodeReload {
  std::string node{};
  NodeState state = NodeState::not_reloaded;
  /// What the node's dry run has foretold.
  std::optional<daemon::ReloadPreview> preview{};
  /// See ReloadOutcome.
  std::vector<CheckOutcome> checks{};
  std::vector<daemon::Problem> critical{}, still_critical{};
};
BOOST_DESCRIBE_STRUCT(NodeReload, (), (node, state, preview, checks, critical, still_critical))

///   planned    A dry run has found no obstacle.
///   node_lost  A node has stopped answering after it was told to reload.
BOOST_DEFINE_FIXED_ENUM_CLASS(ClusterResult, std::uint8_t, done, planned, no_answer, unsupported_node, file_refused,
                              files_conflict, mixed_edit, would_fail, unnamed_node, node_critical, no_master,
                              two_masters, no_verdict, interrupted, node_lost, port_closed, check_fails, not_stored,
                              address_in_use, has_clients, new_error, retired_node, busy)

/// A VIP whose service the trial cannot judge, or only in part.
struct NotVerified {
  base::IpAddress address{};
  std::string why{};

  auto operator<=>(const NotVerified &) const = default;
};
BOOST_DESCRIBE_STRUCT(NotVerified, (), (address, why))

struct ClusterReload {
  /// All nodes run the new file, or would be reloaded.
  bool ok = false;
  ClusterResult result = ClusterResult::done;
  /// The causes of any other result, as sentences.
  std::vector<std::string> reasons{};
  /// See next_step().
  std::string next{};
  /// Both are empty if the command has ended before it has chosen the order.
  std::optional<ReloadMode> mode{};
  std::vector<std::vector<std::string>> order{};
  std::vector<NodeReload> nodes{};
  /// The findings between the files, as `check --json` prints them; null if the files were not compared.
  std::optional<boost::json::value> findings{};
  /// The nodes were told to return to the old configuration.
  bool undone = false;
  /// What has not recovered after that.
  std::vector<std::string> still_wrong{};
  /// The ports that have answered before the first step.
  std::vector<Endpoint> ports{};
  std::vector<NotVerified> not_verified{};
  /// See election_time().
  std::optional<double> election{};
};
BOOST_DESCRIBE_STRUCT(ClusterReload, (),
                      (ok, result, reasons, next, mode, order, nodes, findings, undone, still_wrong, ports,
                       not_verified, election))

/// Returns the lines that tell the order and the election.
std::string order_lines(const ClusterReload &report);

/// Returns a line for each reason, with its VIPs.
std::string not_verified_lines(std::span<const NotVerified> vips);

/// Returns the sentence that names the promise which a breach with this result breaks.
std::string breach_sentence(ClusterResult result, std::string_view breach);

/// Returns what the operator should do now. It is empty if nothing is left to do.
std::string next_step(const ClusterReload &report, const Invocation &invocation);

/// Returns the reasons, which nodes run the new file, and `next`.
std::string closing_text(const ClusterReload &report);

}  // namespace sempervivum::ctl
