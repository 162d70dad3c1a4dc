/// Characters that look like a blank or like nothing, and are letters to a configuration:
/// no-break and other Unicode spaces, zero-width ones, byte order marks.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sempervivum::parser {

std::optional<char32_t> first_invisible(std::string_view text);

/// "U+00A0, a no-break space"
std::string name_of_invisible(char32_t character);

/// The text as one who reads it sees it: spaces are blanks, what has no width is not there.
std::string as_seen(std::string_view text);

/// For terminals and logs: each run of one such character as "<U+00A0>".
std::string with_named_invisibles(std::string_view text);

}  // namespace sempervivum::parser
