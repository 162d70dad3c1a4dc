/// What keepalivedctl knows of each kind of problem. A kind without a row does not compile.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/problem.hpp"
#include "parser/findings/cautions.hpp"

namespace sempervivum::ctl {

/// The order in which doctor reports its findings.
enum class Rank : std::uint8_t {
  /// The daemon does not work at all.
  daemon,
  /// A line of the file that explains what the daemon reports.
  mistake,
  /// The state of this node, such as a fault.
  state,
  /// A cause that the examination has seen at work.
  seen,
  /// A line of the file that may explain two masters or a VIP without answers.
  suspect,
  /// A cause that is inferred from what was not seen.
  inferred,
  symptom,
  /// A warning that explains nothing that was seen.
  other,
  past,
};

struct ProblemRanks {
  Rank warning;
  Rank critical;
  /// Replaces the other two if no node is master of the instance that has the problem.
  std::optional<Rank> without_master{};
};

struct ProblemTraits {
  /// `show` has the problem in its table of instances, or else in a line below that.
  enum class Display : std::uint8_t { in_table, as_line };

  base::ProblemKind kind;
  Display display;
  /// The words that the web page shows in place of the problem's text. They are empty only if that text consists of
  /// names, addresses and numbers. Other texts may quote commands, paths, user names and secrets.
  std::string_view public_words;
  ProblemRanks ranks;
  /// The remedy that doctor prints, and what following it can change.
  std::string_view help{};
  parser::Cautions cautions{};
};

const ProblemTraits &traits_of(base::ProblemKind kind);

}  // namespace sempervivum::ctl
