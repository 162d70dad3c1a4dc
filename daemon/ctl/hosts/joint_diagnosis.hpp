/// Joins what `doctor` has seen on several nodes at the same time, and names the causes that lie between them. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/doctor/report.hpp"
#include "daemon/ctl/hosts/cluster.hpp"

namespace sempervivum::ctl {

/// The described members of this and the next types are JSON keys.
struct NodeExamination {
  /// The name as given to --hosts.
  std::string node;
  /// Empty if it was not examined.
  std::optional<DoctorReport> report{};
  /// What it runs or why it was not examined, as the rest of a sentence that begins with its name. It may be empty.
  std::string why{};

  /// Whether its report says what it has sent and heard.
  bool can_be_joined() const { return report && report->instances; }
};
BOOST_DESCRIBE_STRUCT(NodeExamination, (), (node, report, why))

struct JointCause {
  /// Empty for a cause between the nodes.
  std::string node;
  Cause finding;
};
BOOST_DESCRIBE_STRUCT(JointCause, (), (node, finding))

/// Returns the causes between the nodes and the nodes' own findings, errors first. A finding that says only that the
/// cause cannot be seen from its host is left out if another one explains it. `addresses` is the result of join().
std::vector<JointCause> joint_causes(std::span<const NodeExamination> nodes, std::span<const SharedAddress> addresses);

}  // namespace sempervivum::ctl
