/// Compares the status of several nodes, VIP by VIP. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/health.hpp"
#include "daemon/ctl/common/tables.hpp"

namespace sempervivum::ctl {

struct NodeAnswer {
  /// The name as given to --hosts.
  std::string host;
  /// Empty if the node has not replied.
  std::optional<daemon::StatusPage> page = {};
  /// The reason why there is no page.
  std::string why = {};
};

/// Builds a partial status page from the dump that keepalived writes on SIGJSON. Returns nothing for any other text.
std::optional<daemon::StatusPage> page_from_dump(std::string_view dump);

/// A problem that daemon::instance_health() finds on a node.
struct NodeProblem {
  std::string host;
  daemon::Problem problem;
};

struct SharedAddress {
  std::string address;
  /// "51", or "51/52" if the nodes disagree.
  std::string vrid;
  struct Role {
    vrrp::State state;
    base::Priority priority;
    base::Vrid vrid;
    /// See shown_state().
    std::string shown;
  };
  /// One entry for each node; empty if the node does not have the VIP or has not replied.
  std::vector<std::optional<Role>> roles;
  daemon::HealthLevel level = daemon::HealthLevel::ok;
  /// "two masters for 41s, lb2 drops lb1's adverts: wrong password"; empty if the VIP is healthy.
  std::string verdict;
  /// The verdict without the parts that the nodes' own problems repeat.
  std::string problem{};
  /// The nodes' problems that `problem` quotes.
  std::vector<NodeProblem> quoted{};
  /// The nodes' problems that `verdict` quotes, or says in other words.
  std::vector<NodeProblem> told{};
  /// The nodes that answer and do not have the VIP in their configuration.
  std::vector<std::string> lacking{};
};

/// Returns every VIP that any of the nodes has, in the order of their configurations.
std::vector<SharedAddress> join(const std::vector<NodeAnswer> &nodes, const std::vector<std::string> &only = {});

/// Returns the problems of the VIPs and of the nodes, each once, the worst first.
std::vector<daemon::Problem> problems_of(const std::vector<NodeAnswer> &nodes,
                                         const std::vector<SharedAddress> &addresses);

std::string cluster_table(const std::vector<NodeAnswer> &nodes, const std::vector<SharedAddress> &addresses,
                          const TableStyle &style);
/// Returns one line of JSON.
std::string cluster_json(const std::vector<NodeAnswer> &nodes, const std::vector<SharedAddress> &addresses);

}  // namespace sempervivum::ctl
