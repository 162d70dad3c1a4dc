/// The configurations of a cluster's nodes compared with each other: what two files must agree on, and
/// whether a failure on the master moves its addresses.
///
///     std::vector<Loaded> loaded = …;   // without the host's facts: it is another machine's file
///     const auto names = node_names({"lb1.conf", "lb2.conf"});
///     const auto comparison = compare_nodes({{names[0], &loaded[0]}, {names[1], &loaded[1]}});
///     if (comparison) fmt::print("{}", render(comparison->diagnostics, comparison->source));
///
/// Instances belong together when they share virtual addresses, or are alike in all but these (network,
/// virtual_router_id, name, interface and password); the best match comes first. An instance without addresses
/// needs two of virtual_router_id, name and interface in common. Nodes with such instances, or with the same
/// virtual server, are a cluster. Several clusters may be given at once.
///
/// What is wrong in one file already is no reason for a finding here.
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
  /// What findings call it: "lb1".
  std::string name;
  const Loaded *loaded = nullptr;
};

struct Comparison {
  Diagnostics diagnostics;
  /// The lines of all nodes, one after the other; refers to the nodes' texts, which must outlive it.
  Source source;
};

/// Nothing if no two of them belong to one cluster.
std::optional<Comparison> compare_nodes(std::span<const NodeFile> files);

/// What several nodes read from one file is told of the first of them only.
void tell_once(std::span<Loaded> nodes);

/// What tells files apart: their names without `.conf`, or the folders in which files of one name lie. A file
/// for a config id, FILE@ID, has the name of that.
std::vector<std::string> node_names(std::span<const std::string> files);

/// A file, and as whom it is to be read: FILE@ID is FILE as the node with that config id reads it, unless a file
/// has that very name.
struct ReadAs {
  std::string file;
  /// Empty: as this machine.
  std::string config_id;
};
ReadAs read_as(const std::string &argument);

}  // namespace sempervivum::parser
