/// Adds what only a node can find in its file, such as a missing script, to the findings of `-H check`. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "parser/load.hpp"

namespace sempervivum::ctl {

/// A part of the output of `check --json`; see parser/output/render_machine.hpp.
struct NodeFinding {
  std::string id{}, severity{}, file{};
  std::uint32_t line = 0, column = 0, length = 0;
  std::string message{}, help{};
  std::vector<std::string> cautions{};
};
BOOST_DESCRIBE_STRUCT(NodeFinding, (), (id, severity, file, line, column, length, message, help, cautions))

struct NodeFindings {
  std::vector<NodeFinding> findings{};
};
BOOST_DESCRIBE_STRUCT(NodeFindings, (), (findings))

/// `file` is the node's configuration as it was read here. A finding that it has at the same place is not repeated,
/// unless it is only a note here. Returns a line for each finding whose kind this release does not know.
std::vector<std::string> add_node_findings(const NodeFindings &of_node, parser::Loaded &file);

}  // namespace sempervivum::ctl
