/// Repetition: `~SEQ(VAR, …) TEXT` and `~LST(VAR, …) TEXT`.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"

namespace sempervivum::parser {

/// A parsed repetition directive. Each element of `rounds` holds the values of the variables for one iteration.
struct Repetition {
  /// The maximum number of iterations of a ~SEQ.
  static constexpr std::size_t max_rounds = 100000;

  std::vector<std::string> variables;
  std::vector<std::vector<std::string>> rounds;
};

/// If the statement begins with `~SEQ(…)`, `~SEQx(…)` or `~LST(…)`, returns the length of that directive including its
/// closing parenthesis.
std::optional<std::size_t> repetition_size(std::string_view statement);

/// Parses a directive whose parameters are already substituted. The error is a message for the user.
base::Expected<Repetition, std::string> read_repetition(std::string_view directive);

}  // namespace sempervivum::parser
