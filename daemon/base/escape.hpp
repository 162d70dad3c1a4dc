/// Makes arbitrary bytes safe for one kind of output. Names, comments, URLs and the replies of servers may hold
/// anything, so every output passes its text through the function for its destination.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace sempervivum::base {

/// Returns UTF-8 for one line of a terminal. Control characters, characters that reverse the direction of text and
/// bytes that are not UTF-8 become `\xNN`.
std::string for_terminal(std::string_view text);

/// Returns one line of the log, in which control characters other than the tab are `\xNN`. Letters in encodings other
/// than UTF-8 are unchanged, as in keepalived's log.
std::string for_log(std::string_view text);

/// Returns the content of a JSON string, without the quotes. Bytes that are not UTF-8 become U+FFFD.
std::string for_json(std::string_view text);

/// Returns XML text, or an attribute value without the quotes. What XML does not allow becomes U+FFFD.
std::string for_xml(std::string_view text);

/// Returns the value of a Prometheus label, without the quotes. Control characters other than the line feed, and
/// bytes that are not UTF-8, are spelt `\xNN`, so that different names remain different series.
std::string for_label(std::string_view text);

/// Returns one word of a command that the user may paste into a shell. It is quoted only if it has to be.
std::string for_shell(std::string_view word);

/// Returns how many columns of a terminal a text takes: two for East Asian characters, none for combining marks.
std::size_t columns(std::string_view text);

}  // namespace sempervivum::base
