/// Hides the values that the schema marks as secret: passwords, keys, payloads, the arguments of commands and of
/// tracked processes, and the query and user of a URL. Secrets are declared only through Keyword::secret.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

/// Returns the replacement text for a secret.
using Conceal = std::function<std::string(std::string_view secret)>;

/// Replaces each byte of a secret, so that columns do not shift.
inline constexpr char mask_character = '*';

/// Which part of the row's value is secret.
Secret secret_part(const Keyword &row);

/// Whether any block has a keyword of this name whose value holds a secret.
bool may_hold_secret(std::string_view keyword);

/// A row's value, as the dump writes it, with its secrets replaced. The result can be parsed again.
std::string conceal_value(const Keyword &row, std::string_view written, const Conceal &conceal);

/// Masks the query and the user of a URL: "/health?..." and "http://...@host/".
std::string masked_url(std::string_view url);

/// A command with every word masked that may be a secret; see command_secrets.hpp.
std::vector<std::string> masked_command(const std::vector<std::string> &argv);

/// Masks the secrets in a configuration line and preserves its length. The line need not be valid: a keyword is
/// recognised anywhere, even in a comment, in the wrong block or after another keyword.
std::string masked_line(std::string_view line);

/// Whether the line after this statement may hold its secret or the rest of it, as it does if an editor wrapped the
/// line.
bool may_continue_secret(std::string_view statement);

/// Whether a block of this name has a keyword whose whole value is secret, as `authentication` has.
bool is_block_of_secrets(std::string_view keyword);

/// Like masked_line(), for a statement with an unknown keyword. Its values are masked like those of the suggested
/// keyword `meant`. Without a suggestion their meaning is unknown, so all are masked.
std::string masked_unknown_statement(std::string_view statement, std::string_view meant);

}  // namespace sempervivum::parser
