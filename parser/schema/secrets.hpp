/// Hides what the schema calls secret: passwords, keys, payloads, the arguments of commands and of tracked
/// processes, and the query and the user of a URL. Keyword::secret is the only declaration of it.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

/// Returns the text that stands in the place of a secret.
using Conceal = std::function<std::string(std::string_view secret)>;

/// A masked text has this character for each byte of a secret, so that columns stay where they are.
inline constexpr char mask_character = '*';

/// Which part of the row's value is secret.
Secret secret_part(const Keyword &row);

/// Whether any block has a keyword of this name whose value holds a secret.
bool may_hold_secret(std::string_view keyword);

/// A row's value, as the dump writes it, with its secrets replaced. The result can be parsed again.
std::string conceal_value(const Keyword &row, std::string_view written, const Conceal &conceal);

/// "/health?..." and "http://...@host/".
std::string masked_url(std::string_view url);

/// A command with its arguments masked, except for plain options and shell operators.
std::vector<std::string> masked_command(std::vector<std::string> argv);

/// A line of configuration with its secrets masked; it keeps its length. The line need not be valid: a keyword
/// counts wherever it stands, also in a comment, in the wrong block or behind another keyword.
std::string masked_line(std::string_view line);

/// The same for a statement whose keyword is unknown. Its values are masked as those of `meant`. If nothing
/// seems to be meant, the schema cannot tell what they are, and all are masked.
std::string masked_unknown_statement(std::string_view statement, std::string_view meant);

}  // namespace sempervivum::parser
