#include "parser/schema/tree.hpp"

#include <span>
#include <utility>

#include "parser/grammar/blocks.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/brace_repair.hpp"
#include "parser/schema/unknown_keyword.hpp"

namespace sempervivum::parser {

namespace {

struct UnknownStatement {
  const KeywordTable *table = nullptr;
  std::uint32_t line = 0;
};

struct BoundFile {
  Tree tree;
  std::vector<UnknownStatement> unknown;
  /// False if a block is missing after a keyword that takes one, or follows a statement that takes none.
  bool blocks_fit = true;
};

class Binder {
 public:
  explicit Binder(const Source &source) : lines_{source.lines()} { bound_.tree.reserve(lines_.size()); }

  BoundFile bind(const grammar::SyntaxTree &file, const KeywordTable &root) && {
    bind_statements(file, root);
    return std::move(bound_);
  }

 private:
  void bind_statements(std::span<const grammar::Statement> statements, const KeywordTable &table) {
    for (const auto &statement : statements) {
      const auto *keyword = find_keyword(table, first_word(lines_[statement.line].text));
      if (keyword && takes_block(*keyword))
        bind_block(statement, *keyword);
      else if (const auto *row = keyword ? keyword : find_fallback(table))
        bind_line(statement, row);
      else
        bound_.unknown.push_back({&table, statement.line});
    }
  }

  void bind_block(const grammar::Statement &statement, const Keyword &keyword) {
    const auto index = add(statement, &keyword);
    if (!statement.block) {
      bound_.blocks_fit = false;
      return;
    }
    if (keyword.shape == Shape::block)
      bind_statements(statement.block->statements, *keyword.inside);
    else
      for (const auto &item : statement.block->statements) bind_line(item, nullptr);
    bound_.tree[index].has_block = true;
    bound_.tree[index].end = size();
  }

  void bind_line(const grammar::Statement &statement, const Keyword *keyword) {
    add(statement, keyword);
    if (statement.block) bound_.blocks_fit = false;
  }

  std::uint32_t add(const grammar::Statement &statement, const Keyword *keyword) {
    const auto index = size();
    bound_.tree.push_back({statement.line, index + 1, keyword, false});
    return index;
  }

  std::uint32_t size() const { return static_cast<std::uint32_t>(bound_.tree.size()); }

  std::span<const Source::Line> lines_;
  BoundFile bound_;
};

std::vector<grammar::Token> tokens_of(const Source &source) {
  const auto lines = source.lines();
  std::vector<grammar::Token> tokens;
  tokens.reserve(lines.size());
  for (std::uint32_t line = 0; line < lines.size(); ++line)
    if (!lines[line].hidden) tokens.push_back({grammar::token_kind(lines[line].text), line});
  return tokens;
}

}  // namespace

Tree build_tree(const Source &source, const KeywordTable &root, Diagnostics &diagnostics) {
  if (const auto file = grammar::parse_blocks(tokens_of(source))) {
    if (auto bound = Binder{source}.bind(*file, root); bound.blocks_fit) {
      for (const auto &[table, line] : bound.unknown)
        report_unknown_keyword(*table, source.lines()[line].text, line, diagnostics);
      return std::move(bound.tree);
    }
  }
  const auto repaired = grammar::parse_blocks(repair_braces(source, root, diagnostics));
  return Binder{source}.bind(repaired.value(), root).tree;
}

}  // namespace sempervivum::parser
