/// Finds characters that look like a blank or like nothing, but that the parser treats as part of a word: no-break and
/// other Unicode spaces, zero-width characters and byte order marks.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sempervivum::parser {

std::optional<char32_t> first_invisible(std::string_view text);

/// "U+00A0, a no-break space"
std::string name_of_invisible(char32_t character);

/// Returns the text as it appears on screen: Unicode spaces become blanks, and zero-width characters are removed.
std::string visible_text(std::string_view text);

/// Replaces each run of one invisible character with its code, such as "<U+00A0>", for terminals and logs.
std::string with_named_invisibles(std::string_view text);

}  // namespace sempervivum::parser
