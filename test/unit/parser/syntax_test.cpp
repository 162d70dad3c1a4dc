// The rules of parser/grammar on their own: what they return for lines, directives and blocks.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/format.hpp"
#include "catch.hpp"
#include "parser/grammar/blocks.hpp"
#include "parser/grammar/directives.hpp"
#include "parser/grammar/limits.hpp"
#include "parser/grammar/lines.hpp"

namespace syntax_test {

namespace base = sempervivum::base;
using namespace sempervivum::parser::grammar;
using Texts = std::vector<std::string_view>;

namespace {

/// Returns a token for each character: a brace, or else a statement.
std::vector<Token> tokens_of(std::string_view characters) {
  std::vector<Token> tokens;
  for (std::uint32_t line = 0; line < characters.size(); ++line)
    tokens.push_back({token_kind(characters.substr(line, 1)), line});
  return tokens;
}

/// Returns the line of each statement, followed by the line of its `{` and its block in parentheses.
std::string outline(const SyntaxTree &tree) {
  std::string text;
  for (const auto &[line, block] : tree) {
    text += base::format("{}{}", text.empty() ? "" : " ", line);
    if (block) text += base::format(":{}({})", block->line, outline(block->statements));
  }
  return text;
}

std::string nested(std::string_view open, std::string_view close, unsigned depth) {
  std::string text;
  for (unsigned level = 0; level < depth; ++level) text += open;
  for (unsigned level = 0; level < depth; ++level) text += close;
  return text;
}

}  // namespace

TEST_CASE("the syntax tree has each statement and block with its line") {
  CHECK(outline(parse_blocks(tokens_of("")).value()).empty());
  CHECK(outline(parse_blocks(tokens_of("ab")).value()) == "0 1");
  CHECK(outline(parse_blocks(tokens_of("a{}b")).value()) == "0:1() 3");
  CHECK(outline(parse_blocks(tokens_of("a{bc{d}e}f{g}")).value()) == "0:1(2 3:4(5) 7) 9:10(11)");
}

TEST_CASE("the grammar rejects braces that do not balance or that follow no statement") {
  const std::string_view text = GENERATE("a{", "a}", "a{b{}", "a{}}", "{}", "a{{}}", "a{}{}");
  CAPTURE(text);
  CHECK_FALSE(parse_blocks(tokens_of(text)).has_value());
}

TEST_CASE("each recursive rule descends to the nesting limit and no further") {
  CHECK(parse_blocks(tokens_of(nested("a{", "}", max_nesting))).has_value());
  CHECK_FALSE(parse_blocks(tokens_of(nested("a{", "}", max_nesting + 1))).has_value());

  CHECK_FALSE(parse_repetition("~SEQ" + nested("(", ")", max_nesting)).value().is_unclosed);
  CHECK(parse_repetition("~SEQ" + nested("(", ")", max_nesting + 1)).value().is_unclosed);

  CHECK_FALSE(measure_pattern(nested("{", "}", max_nesting)).is_too_deep);
  CHECK(measure_pattern(nested("{", "}", max_nesting + 1)).is_too_deep);
}

TEST_CASE("a line is parsed into statements and braces, except for the braces of quotes and parameters") {
  Texts parts;
  for (std::string_view rest = R"(a "{" ${B} { {{ c }} } d)"; !rest.empty();) {
    const auto part = parse_statement_or_brace(rest);
    parts.push_back(part.text);
    rest = part.rest;
  }
  CHECK(parts == Texts{R"(a "{" ${B} )", "{", "{{ c }} ", "}", "d"});
}

TEST_CASE("a conditional yields its config id and the rest of the line") {
  const auto conditional = parse_conditional("@^lb1  priority 100").value();
  CHECK(conditional.negated);
  CHECK(conditional.config_id == "lb1");
  CHECK(conditional.rest == "priority 100");
  CHECK_FALSE(conditional.is_placeholder);
  CHECK(parse_conditional("@PRIORITY@").value().is_placeholder);
}

TEST_CASE("a definition has no blank before its equals sign") {
  CHECK(parse_definition("$IF= eth0").value().value == "eth0");
  CHECK_FALSE(parse_definition("$IF =eth0").has_value());
  CHECK_FALSE(parse_definition("$1=eth0").has_value());
}

TEST_CASE("the search for a parameter skips a dollar sign that begins no use") {
  const auto use = find_parameter_use("$1 $A: ${_ENV HOME}/x").value();
  CHECK(use.name == "_ENV");
  CHECK(use.argument == "HOME");
  CHECK(use.rest == "/x");
}

TEST_CASE("a comma in braces does not separate the arguments of a repetition") {
  const auto repetition = parse_repetition("~LST({A, B}, {1, (2)}, {3}) x $A").value();
  CHECK(repetition.body == "x $A");
  const auto header = parse_repetition_header(repetition.header);
  CHECK(header.kind == RepetitionKind::list);
  CHECK(header.arguments == Texts{"{A, B}", "{1, (2)}", "{3}"});
  CHECK(parse_tuple("{1, (2)}").value().elements == Texts{"1", "(2)"});
}

TEST_CASE("the alternatives of an include pattern add up within braces and multiply between them") {
  CHECK(measure_pattern("a.conf").alternatives == 1);
  CHECK(measure_pattern("{a,b{c,d}}").alternatives == 3);
  CHECK(measure_pattern("{a,b}/{c,d,e}").alternatives == 6);
}

}  // namespace syntax_test
