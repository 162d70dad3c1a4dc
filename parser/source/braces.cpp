#include "parser/source/braces.hpp"

#include <utility>

#include "parser/source/fragment.hpp"
#include "parser/source/parameters.hpp"

namespace sempervivum::parser {

namespace {

/// Returns the length of `{NAME}` at `at` if a `$` precedes it, otherwise 0.
std::size_t parameter_size(std::string_view text, std::size_t at) {
  if (at == 0 || text.compare(at - 1, 2, "${") != 0) return 0;
  const auto close = text.substr(at, Parameters::max_use).find('}');
  return close == std::string_view::npos ? 0 : close + 1;
}

}  // namespace

std::size_t placeholder_size(std::string_view text) {
  if (text.size() < 2) return 0;  // a brace that ends its line, as nearly all do
  text = text.substr(0, Parameters::max_use);
  for (const auto &[begin, end] : {std::pair{"{{", "}}"}, std::pair{"{%", "%}"}, std::pair{"{$", "}"}}) {
    const auto at = text.starts_with(begin) ? text.find(end, 2) : text.npos;
    if (at != text.npos) return at + std::string_view{end}.size();
  }
  return 0;
}

std::size_t find_brace(std::string_view text) {
  bool quoted = false;
  for (auto at = find_where(is_brace_or_quote, text); at != std::string_view::npos;
       at = find_where(is_brace_or_quote, text, at + 1)) {
    quoted ^= text[at] == '"';
    if (quoted || text[at] == '"') continue;
    auto size = parameter_size(text, at);
    if (size == 0) size = placeholder_size(text.substr(at));
    if (size == 0) return at;
    at += size - 1;
  }
  return std::string_view::npos;
}

}  // namespace sempervivum::parser
