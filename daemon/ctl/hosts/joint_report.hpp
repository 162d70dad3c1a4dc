/// The output of `keepalivedctl -H doctor`. The described members are its JSON keys. Pure.
#pragma once

#include <string>
#include <vector>

#include "daemon/ctl/hosts/joint_diagnosis.hpp"
#include "daemon/ctl/node/request.hpp"

namespace sempervivum::ctl {

struct JointReport {
  std::vector<JointCause> findings{};
  std::vector<NodeExamination> nodes{};
  /// See ClientView.
  std::vector<Endpoint> answering{}, unanswered{};
  /// The command that compares the files, as the operator can paste it. It is no JSON key.
  std::string check_command{};

  bool has_error() const;
  /// Whether every node was examined, and could be compared with the others.
  bool is_complete() const;
};
BOOST_DESCRIBE_STRUCT(JointReport, (), (findings, nodes, answering, unanswered))

std::string to_text(const JointReport &report);

}  // namespace sempervivum::ctl
