/// Parses the expanded text into a syntax tree by the rules of block_rules.hpp.
#pragma once

#include <boost/optional/optional.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace sempervivum::parser::grammar {

/// A logical line: one statement or one brace. Its number leads to the text and to its position in the files.
struct Token {
  enum class Kind : std::uint8_t { statement, open_brace, close_brace };
  Kind kind = Kind::statement;
  /// The index of the logical line in Source::lines(), which is not a line number of a file.
  std::uint32_t line = 0;
};

constexpr Token::Kind token_kind(std::string_view logical_line) {
  if (logical_line == "{") return Token::Kind::open_brace;
  return logical_line == "}" ? Token::Kind::close_brace : Token::Kind::statement;
}

struct Statement;

struct Block {
  /// The line of the `{`.
  std::uint32_t line = 0;
  std::vector<Statement> statements;
};

struct Statement {
  std::uint32_t line = 0;
  /// X3 fills only Boost's optional in every supported version.
  boost::optional<Block> block;
};

using SyntaxTree = std::vector<Statement>;

/// Returns nullopt if the braces do not balance, a `{` follows no statement, or blocks are nested more than max_nesting
/// deep.
std::optional<SyntaxTree> parse_blocks(std::span<const Token> tokens);

}  // namespace sempervivum::parser::grammar
