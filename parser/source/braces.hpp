/// Distinguishes the braces of blocks from those of parameters and templates.
#pragma once

#include <cstddef>
#include <string_view>

namespace sempervivum::parser {

constexpr bool is_brace_or_quote(char c) { return c == '{' || c == '}' || c == '"'; }

/// The size of a template's `{{ NAME }}`, `{% STATEMENT %}` or `{$NAME}` at the beginning of the text; 0 if there is
/// none.
std::size_t placeholder_size(std::string_view text);

/// The first brace outside double quotes, `${NAME}` and placeholders, or npos.
std::size_t find_brace(std::string_view text);

}  // namespace sempervivum::parser
