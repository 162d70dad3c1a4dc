/// What several nodes say of the same virtual addresses. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/health.hpp"
#include "daemon/ctl/tables.hpp"

namespace sempervivum::ctl {

struct NodeAnswer {
  /// As it was asked for.
  std::string host;
  /// Its status page; nothing if it has not answered.
  std::optional<daemon::StatusPage> page = {};
  /// Why not.
  std::string why = {};
};

/// A status page, as far as it can be made of what keepalived writes on SIGJSON. Nothing if
/// `dump` is not that.
std::optional<daemon::StatusPage> page_from_dump(std::string_view dump);

struct SharedAddress {
  std::string address;
  /// "51"; "51/52" where the nodes do not agree.
  std::string vrid;
  struct Role {
    vrrp::State state;
    base::Priority priority;
    base::Vrid vrid;
  };
  /// Node by node; nothing where it has no such address, or has not answered.
  std::vector<std::optional<Role>> roles;
  daemon::HealthLevel level = daemon::HealthLevel::ok;
  /// "two masters for 41s, lb2 drops lb1's adverts: wrong password"; empty if all is well.
  std::string verdict;
};

/// Every address that one of them has, in the order of their configurations.
std::vector<SharedAddress> join(const std::vector<NodeAnswer> &nodes, const std::vector<std::string> &only = {});

/// The addresses' worst, or a node's own.
std::vector<daemon::Problem> problems_of(const std::vector<NodeAnswer> &nodes,
                                         const std::vector<SharedAddress> &addresses);

std::string cluster_table(const std::vector<NodeAnswer> &nodes, const std::vector<SharedAddress> &addresses,
                          const TableStyle &style);
/// One line.
std::string cluster_json(const std::vector<NodeAnswer> &nodes, const std::vector<SharedAddress> &addresses);

}  // namespace sempervivum::ctl
