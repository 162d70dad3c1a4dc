/// The grammar of the file's structure. Its input is the expanded text: the statements and braces that remain when
/// comments are removed and all directives are evaluated. So a block may begin in one file or parameter and end in
/// another, and its `{` may stand on a later line than its statement.
#pragma once

#include <boost/fusion/include/adapt_struct.hpp>
#include <cstdint>

#include "parser/grammar/blocks.hpp"
#include "parser/grammar/combinators.hpp"

BOOST_FUSION_ADAPT_STRUCT(sempervivum::parser::grammar::Statement, line, block)
BOOST_FUSION_ADAPT_STRUCT(sempervivum::parser::grammar::Block, line, statements)

namespace sempervivum::parser::grammar::rules {

/// Matches one token of a kind. Its value is the token's line.
template <Token::Kind Kind>
struct TokenParser : x3::parser<TokenParser<Kind>> {
  using attribute_type = std::uint32_t;

  bool parse(const Token *&at, const Token *end, const auto & /*context*/, auto & /*rule_value*/, auto &line) const {
    if (at == end || at->kind != Kind) return false;
    line = (at++)->line;
    return true;
  }
};

constexpr TokenParser<Token::Kind::statement> statement_line;
constexpr TokenParser<Token::Kind::open_brace> open_brace;
constexpr TokenParser<Token::Kind::close_brace> close_brace;

// A file is a list of statements. Any statement may have a block, which is a list of statements again. The rules know
// no keywords: parser/schema says which keyword may stand where, and which takes a block.
//
//     vrrp_instance VI_1 {
//         priority 100
//         virtual_ipaddress {
//             192.0.2.1/24
//         }
//     }

const x3::rule<struct StatementRule, Statement> statement = "statement";
const x3::rule<struct BlockRule, Block> block = "block";

const auto statement_def = statement_line >> -block;
const auto block_def = open_brace >> nested[*statement] >> x3::omit[close_brace];
BOOST_SPIRIT_DEFINE(statement, block)

const auto file = *statement >> eoi;

}  // namespace sempervivum::parser::grammar::rules
