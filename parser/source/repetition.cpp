#include "parser/source/repetition.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::parser {

namespace {

using Failure = std::string;
using Pieces = std::vector<std::string_view>;

/// Returns the elements of a tuple, or else the argument itself.
Pieces elements_of(std::string_view argument) {
  auto tuple = grammar::parse_tuple(argument);
  return tuple ? std::move(tuple->elements) : Pieces{argument};
}

struct Range {
  std::int64_t start = 1;
  std::int64_t step = 1;
  std::int64_t end = 0;
};

std::expected<Range, Failure> evaluate_range(const Pieces &arguments) {
  std::vector<std::int64_t> numbers;
  for (const auto argument : arguments) {
    const auto number = grammar::parse_sequence_number(argument);
    if (!number) return std::unexpected(base::format("`{}` is not a number", argument));
    const auto value = number->negative ? -number->magnitude : number->magnitude;
    if (value > INT32_MAX || value < INT32_MIN)
      return std::unexpected(
          base::format("`{}` is too large: the limits are {} and {}", argument, INT32_MIN, INT32_MAX));
    numbers.push_back(value);
  }
  Range range;
  range.end = numbers.back();
  if (numbers.size() > 1) range.start = numbers.front();
  range.step = numbers.size() == 3 ? numbers[1] : (range.end < range.start ? -1 : 1);
  if (range.step == 0) return std::unexpected(Failure{"the step is 0"});
  if ((range.end - range.start) * (range.step < 0 ? -1 : 1) < 0)
    return std::unexpected(Failure{"the step leads away from the end"});
  return range;
}

std::expected<RepetitionValues, Failure> evaluate_sequence(const Pieces &arguments, bool hexadecimal) {
  if (arguments.size() < 2 || arguments.size() > 4)
    return std::unexpected(Failure{"~SEQ takes a variable and one to three numbers"});
  const auto range = evaluate_range({arguments.begin() + 1, arguments.end()});
  if (!range) return std::unexpected(range.error());
  if (hexadecimal && (range->start < 0 || range->end < 0))
    return std::unexpected(Failure{"~SEQx takes no negative numbers"});
  const auto rounds = static_cast<std::size_t>((range->end - range->start) / range->step) + 1;
  if (rounds > RepetitionValues::max_rounds)
    return std::unexpected(base::format("{} repetitions exceed the limit of {}", rounds, RepetitionValues::max_rounds));
  return RepetitionValues{
      {arguments.front()}, rounds, RepetitionValues::Sequence{range->start, range->step, hexadecimal}};
}

std::expected<RepetitionValues, Failure> evaluate_list(const Pieces &arguments) {
  if (arguments.size() < 2) return std::unexpected(Failure{"~LST takes a variable and its values"});
  auto variables = elements_of(arguments.front());
  RepetitionValues::List list;
  for (std::size_t i = 1; i < arguments.size(); ++i)
    if (list.emplace_back(elements_of(arguments[i])).size() > variables.size())
      return std::unexpected(base::format("`{}` has more values than there are variables", arguments[i]));
  return RepetitionValues{std::move(variables), arguments.size() - 1, std::move(list)};
}

}  // namespace

std::string RepetitionValues::value(std::size_t round, std::size_t variable) const {
  if (const auto *list = std::get_if<List>(&values))
    return variable < (*list)[round].size() ? std::string{(*list)[round][variable]} : std::string{};
  const auto &sequence = std::get<Sequence>(values);
  const auto number = sequence.start + static_cast<std::int64_t>(round) * sequence.step;
  return sequence.is_hexadecimal ? base::format("{:x}", number) : std::to_string(number);
}

std::expected<RepetitionValues, std::string> evaluate_repetition(const grammar::RepetitionHeader &header) {
  if (header.kind == grammar::RepetitionKind::list) return evaluate_list(header.arguments);
  return evaluate_sequence(header.arguments, header.kind == grammar::RepetitionKind::hexadecimal_sequence);
}

std::size_t count_nested_rounds(std::size_t rounds, std::string_view body, std::size_t limit) {
  // Each of several rounds parses the body again, so this look costs less than they do. For one round it would not.
  if (rounds == 1) return rounds;
  std::uint64_t innermost = rounds;
  std::uint64_t total = rounds;
  while (total <= limit) {
    const auto inner = grammar::parse_repetition(body);
    if (!inner || inner->is_unclosed || grammar::find_parameter_use(inner->header)) break;
    const auto values = evaluate_repetition(grammar::parse_repetition_header(inner->header));
    if (!values) break;
    innermost *= values->rounds;
    total += innermost;
    body = inner->body;
  }
  return static_cast<std::size_t>(std::min<std::uint64_t>(total, limit + 1));
}

}  // namespace sempervivum::parser
