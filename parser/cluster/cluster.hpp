/// Compares the configurations of a cluster's nodes: the settings that must agree, and whether a failure on the master
/// causes a failover.
///
///     std::vector<Loaded> loaded = …;   // without host checks: the files are for other nodes
///     const auto names = node_names({"lb1.conf", "lb2.conf"});
///     const auto comparison = compare_nodes({{names[0], &loaded[0]}, {names[1], &loaded[1]}});
///     if (comparison) fmt::print("{}", render(comparison->diagnostics, comparison->source));
///
/// Instances are paired if they share VIPs, or agree in everything else (network, virtual_router_id, name, interface
/// and password). The best match is paired first. An instance without VIPs needs two of virtual_router_id, name and
/// interface in common. Nodes with paired instances, or with the same virtual server, form a cluster. Several clusters
/// may be given at once.
///
/// A mistake that is already reported for one file causes no finding here.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "parser/findings/diagnostics.hpp"
#include "parser/load.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

struct NodeFile {
  /// The name of the node in findings: "lb1".
  std::string name;
  const Loaded *loaded = nullptr;
};

struct Comparison {
  Diagnostics diagnostics;
  /// The lines of all nodes, one after the other; refers to the nodes' texts, which must outlive it.
  Source source;
};

/// Returns nothing if no two files belong to one cluster.
std::optional<Comparison> compare_nodes(std::span<const NodeFile> files);

/// Shows a finding in a file that several nodes read only for the first of them.
void hide_shared_findings(std::span<Loaded> nodes);

/// Returns a distinct name for each file: its name without `.conf`, or its directory if the names are equal. FILE@ID is
/// named ID.
std::vector<std::string> node_names(std::span<const std::string> files);

/// A file and the config id to read it with. FILE@ID means FILE with that id, unless a file has exactly that name.
struct NodeArgument {
  std::string file;
  /// Empty for the id of this node.
  std::string config_id;
};
NodeArgument parse_node_argument(const std::string &argument);

}  // namespace sempervivum::parser
