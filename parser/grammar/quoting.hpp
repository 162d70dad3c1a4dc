/// Writes words and commands so that the grammar reads them back unchanged.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::parser {

/// The inverse of split_escaped() followed by split_command(): returns the command in double quotes.
std::string quote_command(const std::vector<std::string> &argv);
/// The inverse of split_escaped(): returns one word in double quotes.
std::string quote_text(std::string_view text);
/// As quote_text(), but a word that needs no quotes gets none.
std::string quote_escaped_word(std::string_view word);

/// Returns a word for an ordinary keyword, in double quotes if it needs them. Such a word holds no double quote.
std::string quote_word(std::string_view word);

}  // namespace sempervivum::parser
