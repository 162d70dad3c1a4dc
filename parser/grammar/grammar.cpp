// Runs the rules. Only this file includes them, because Spirit is slow to compile.
#include <ranges>
#include <utility>

#include "parser/grammar/block_rules.hpp"
#include "parser/grammar/directive_rules.hpp"
#include "parser/grammar/line_rules.hpp"
#include "parser/grammar/pattern_rules.hpp"
#include "parser/grammar/word_rules.hpp"

namespace sempervivum::parser::grammar {

namespace {

using rules::match;

/// Runs a rule that matches any text.
template <class Node>
Node match_always(const auto &rule, std::string_view text) {
  return match<Node>(rule, text).value();
}

void trim_each(std::vector<std::string_view> &texts) {
  for (auto &text : texts) text = without_outer_blanks(text);
}

}  // namespace

// Lines.

PhysicalLine parse_physical_line(std::string_view text) {
  return match_always<PhysicalLine>(rules::physical_line, text);
}

Code parse_code(std::string_view line) { return match_always<Code>(rules::code_and_comment, line); }

std::optional<ContinuedLine> parse_continued_line(std::string_view line) {
  return match<ContinuedLine>(rules::continued_line, line);
}

LinePart parse_statement_or_brace(std::string_view line) {
  return match_always<LinePart>(rules::statement_or_brace, line);
}

std::optional<Placeholder> find_placeholder(std::string_view statement) {
  return match<Placeholder>(rules::next_placeholder, statement);
}

std::size_t placeholder_size(std::string_view text) {
  const auto found = match<Text>(rules::field<&Text::text>[rules::placeholder], text);
  return found ? found->text.size() : 0;
}

std::string_view placeholder_name(std::string_view placeholder) {
  return match_always<Text>(rules::placeholder_name, placeholder).text;
}

// Directives.

std::optional<Conditional> parse_conditional(std::string_view line) {
  return match<Conditional>(rules::conditional, line);
}

std::optional<Definition> parse_definition(std::string_view line) { return match<Definition>(rules::definition, line); }

std::optional<ParameterUse> find_parameter_use(std::string_view line) {
  return match<ParameterUse>(rules::next_use, line);
}

bool is_environment_name(std::string_view argument) {
  return match<Text>(rules::environment_name, argument).has_value();
}

RandomRange parse_random_range(std::string_view argument) {
  return match_always<RandomRange>(rules::random_range, argument);
}

std::optional<UnresolvedUse> find_unresolved_use(std::string_view statement) {
  return match<UnresolvedUse>(rules::first_unresolved_use, statement);
}

std::optional<Repetition> parse_repetition(std::string_view line) { return match<Repetition>(rules::repetition, line); }

RepetitionHeader parse_repetition_header(std::string_view header) {
  auto parsed = match_always<RepetitionHeader>(rules::repetition_header, header);
  trim_each(parsed.arguments);
  return parsed;
}

std::optional<Tuple> parse_tuple(std::string_view argument) {
  auto parsed = match<Tuple>(rules::tuple, argument);
  if (parsed) trim_each(parsed->elements);
  return parsed;
}

std::optional<SequenceNumber> parse_sequence_number(std::string_view argument) {
  return match<SequenceNumber>(rules::sequence_number, argument);
}

std::optional<Include> parse_include(std::string_view line) { return match<Include>(rules::include, line); }

std::optional<IncludeCheckList> parse_include_check(std::string_view statement) {
  return match<IncludeCheckList>(rules::include_check, statement);
}

IncludeCheckChange parse_include_check_change(std::string_view word) {
  return match_always<IncludeCheckChange>(rules::include_check_change, word);
}

PatternSize measure_pattern(std::string_view pattern) {
  return match_always<PatternSize>(rules::pattern_size, pattern);
}

std::optional<FirstChoice> parse_first_choice(std::string_view pattern) {
  return match<FirstChoice>(rules::first_choice, pattern);
}

// Blocks.

std::optional<SyntaxTree> parse_blocks(std::span<const Token> tokens) {
  SyntaxTree tree;
  unsigned depth = 0;
  const Token *at = tokens.data();
  if (!rules::x3::parse(at, at + tokens.size(), rules::x3::with<rules::DepthKey>(depth)[rules::file], tree))
    return std::nullopt;
  return tree;
}

}  // namespace sempervivum::parser::grammar

// Words.

namespace sempervivum::parser {

namespace {

/// Returns where the text that no word has matched begins, if there is any.
std::optional<std::uint32_t> unmatched_offset(std::string_view statement, std::string_view rest) {
  rest = without_outer_blanks(rest);
  if (rest.empty()) return std::nullopt;
  return static_cast<std::uint32_t>(offset_in(statement, rest));
}

}  // namespace

void split_words(std::string_view statement, std::uint32_t line, Words &words) {
  namespace rules = grammar::rules;
  words.words.clear();
  auto rest = statement;
  while (const auto word = rules::match<rules::NextWord>(rules::next_word, rest)) {
    const SourceSpan span{line, static_cast<std::uint32_t>(offset_in(statement, word->written)),
                          static_cast<std::uint32_t>(word->written.size())};
    words.words.push_back({word->text, span, word->quoted});
    rest = word->rest;
  }
  words.unterminated = unmatched_offset(statement, rest);
}

std::string_view first_word(std::string_view statement) {
  namespace rules = grammar::rules;
  const auto word = rules::match<rules::NextWord>(rules::keyword, statement);
  return word ? word->text : statement.substr(0, 0);
}

EscapedWords split_escaped(std::string_view statement) {
  namespace rules = grammar::rules;
  EscapedWords split;
  const char *at = statement.data();
  const char *const end = at + statement.size();
  for (;;) {
    rules::x3::parse(at, end, *rules::blank);
    const char *begin = at;
    std::string text;
    if (!rules::x3::parse(at, end, rules::shell_word, text)) break;
    split.words.push_back({std::move(text), {begin, at}, static_cast<std::uint32_t>(begin - statement.data())});
  }
  split.unterminated = unmatched_offset(statement, {at, end});
  std::string tail;
  split.is_closed_by_end = split.unterminated && rules::x3::parse(at, end, rules::quoted_to_end, tail);
  if (!split.is_closed_by_end) return split;
  const bool continues_word =
      !split.words.empty() && split.words.back().offset + split.words.back().written.size() == *split.unterminated;
  if (!continues_word) split.words.push_back({{}, {}, *split.unterminated});
  auto &last = split.words.back();
  last.text += tail;
  last.written = statement.substr(last.offset);
  return split;
}

std::string without_grouping_quotes(std::string_view written) {
  namespace rules = grammar::rules;
  const auto unquoted = grammar::match_always<rules::UnquotedParts>(rules::unquoted_parts, written);
  std::string text;
  for (const auto part : unquoted.parts) text += part;
  return text;
}

std::optional<std::vector<std::string>> split_command(std::string_view command) {
  auto split = split_escaped(command);
  if (split.unterminated) return std::nullopt;
  return split.words | std::views::transform(&EscapedWord::text) | std::views::as_rvalue |
         std::ranges::to<std::vector>();
}

}  // namespace sempervivum::parser
