/// Compares the configurations of a cluster's nodes: the settings that must agree, and whether a failure on the master
/// causes a failover.
///
///     std::vector<Loaded> loaded = …;   // without host checks: the files are for other nodes
///     const auto names = node_names({"lb1.conf", "lb2.conf"}, "this-host");
///     const auto comparison = compare_nodes({{names[0], &loaded[0]}, {names[1], &loaded[1]}});
///     if (comparison) std::print("{}", render(comparison->diagnostics, comparison->source));
///
/// Instances are paired if they share VIPs, or agree in everything else (network, virtual_router_id, name, interface
/// and password). The best match is paired first. An instance without VIPs needs two of virtual_router_id, name and
/// interface in common. An instance that is left over may also differ in its network, if only one virtual router fits
/// and the nodes are known to belong together. If they are not, there is only a warning.
/// Nodes with paired instances, or with the same virtual server, form a cluster. Several clusters may be given at once.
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

/// Returns nothing if no two files belong to one cluster. Otherwise a note names the files that belong to none.
std::optional<Comparison> compare_nodes(std::span<const NodeFile> files);

/// Returns the findings for two or more files for which compare_nodes() has returned nothing.
Comparison unrelated_nodes(std::span<const NodeFile> files);

/// Shows a finding in a file that several nodes read only for the first of them.
void hide_shared_findings(std::span<Loaded> nodes);

/// Returns a distinct name for each file: its name without `.conf`, or its directory if the names are equal. FILE@ID is
/// named ID. A keepalived.conf is named after its directory, or `this_host` if that is only the usual one. A descriptor
/// such as /dev/fd/63 is named "peer".
std::vector<std::string> node_names(std::span<const std::string> files, const std::string &this_host);

/// A file and the config id to read it with. FILE@ID means FILE with that id, unless a file has exactly that name.
struct NodeArgument {
  std::string file;
  /// Empty for the id of this node.
  std::string config_id;
};
NodeArgument parse_node_argument(const std::string &argument);

}  // namespace sempervivum::parser
