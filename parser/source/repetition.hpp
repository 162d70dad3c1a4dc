/// Computes the values of the variables of `~SEQ(VAR, …) TEXT` and `~LST(VAR, …) TEXT`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "parser/grammar/directives.hpp"

namespace sempervivum::parser {

/// The values of the variables in each round. Those of a sequence are computed only when they are asked for.
struct RepetitionValues {
  /// The maximum number of iterations of a ~SEQ.
  static constexpr std::size_t max_rounds = 100000;

  struct Sequence {
    std::int64_t start = 1;
    std::int64_t step = 1;
    bool is_hexadecimal = false;
  };
  /// The values of each round. The last variables may have none.
  using List = std::vector<std::vector<std::string_view>>;

  /// The texts are parts of the header.
  std::vector<std::string_view> variables;
  std::size_t rounds = 0;
  std::variant<Sequence, List> values;

  std::string value(std::size_t round, std::size_t variable) const;
};

/// The error is a message for the user.
std::expected<RepetitionValues, std::string> evaluate_repetition(const grammar::RepetitionHeader &header);

/// Counts the rounds of a repetition together with those of the repetitions that begin its body, as far as no parameter
/// decides them. It stops counting above `limit`.
std::size_t count_nested_rounds(std::size_t rounds, std::string_view body, std::size_t limit);

}  // namespace sempervivum::parser
