/// Computes the values of the variables of `~SEQ(VAR, …) TEXT` and `~LST(VAR, …) TEXT`.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/expected.hpp"
#include "parser/grammar/directives.hpp"

namespace sempervivum::parser {

/// Each element of `rounds` holds the values of the variables for one iteration.
struct RepetitionValues {
  /// The maximum number of iterations of a ~SEQ.
  static constexpr std::size_t max_rounds = 100000;

  std::vector<std::string> variables;
  std::vector<std::vector<std::string>> rounds;
};

/// The error is a message for the user.
base::Expected<RepetitionValues, std::string> evaluate_repetition(const grammar::RepetitionHeader &header);

}  // namespace sempervivum::parser
