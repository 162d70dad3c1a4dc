/// The output of `keepalivedctl -H doctor`. The described members are its JSON keys. Pure.
#pragma once

#include <string>
#include <vector>

#include "daemon/ctl/hosts/joint_diagnosis.hpp"

namespace sempervivum::ctl {

struct JointReport {
  std::vector<JointCause> findings{};
  std::vector<NodeExamination> nodes{};

  bool has_error() const;
  /// Whether every node was examined, and could be compared with the others.
  bool is_complete() const;
};
BOOST_DESCRIBE_STRUCT(JointReport, (), (findings, nodes))

std::string to_text(const JointReport &report);

}  // namespace sempervivum::ctl
