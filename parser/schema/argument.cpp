#include "parser/schema/argument.hpp"

#include "base/format.hpp"
#include "parser/grammar/atoms.hpp"

namespace sempervivum::parser {

std::vector<std::string_view> words_of(std::span<const Choice> choices) {
  std::vector<std::string_view> all;
  for (const auto &choice : choices)
    if (!choice.word.empty()) all.push_back(choice.word);
  return all;
}

std::string describe_range(const Argument &argument) {
  const bool ranged = argument.kind == Argument::Kind::integer || argument.kind == Argument::Kind::c_integer ||
                      argument.kind == Argument::Kind::decimal || argument.kind == Argument::Kind::weight;
  if (!ranged) return {};
  return base::format("{}..{}", write_decimal(argument.min, argument.places),
                      write_decimal(argument.max, argument.places));
}

std::string describe(const Argument &argument) {
  auto choices = base::join(words_of(argument.choices), "|");
  if (argument.kind == Argument::Kind::choice) return choices;
  const auto range = describe_range(argument);
  if (range.empty()) return std::string{argument.shown};
  const auto number = base::format("{} within {}", argument.shown, range);
  return choices.empty() ? number : base::format("{}, or {}", number, choices);
}

}  // namespace sempervivum::parser
