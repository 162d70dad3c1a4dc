/// The result of `keepalivedctl -H ... reload`, and its words. Pure.
///
/// The described members are JSON keys, and the names of the enumerations are JSON values: add new ones at the end.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "daemon/ctl/hosts/reload_order.hpp"

namespace sempervivum::ctl {

///   unchanged  It was not reloaded, and its file does not differ from what it runs.
///   unknown    It was told to reload, and has not reported the result.
BOOST_DEFINE_FIXED_ENUM_CLASS(NodeState, std::uint8_t, not_reloaded, unchanged, reloaded, unknown)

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
                              two_masters, no_verdict, interrupted, node_lost)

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
};
BOOST_DESCRIBE_STRUCT(ClusterReload, (), (ok, result, reasons, next, mode, order, nodes, findings))

/// Returns the line that tells the order.
std::string order_line(const ClusterReload &report);

/// Returns what the operator should do now. It is empty if nothing is left to do.
std::string next_step(const ClusterReload &report);

/// Returns the reasons, which nodes run the new file, and `next`.
std::string closing_text(const ClusterReload &report);

}  // namespace sempervivum::ctl
