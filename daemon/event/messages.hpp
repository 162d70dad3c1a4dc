/// Log messages about tracked files. Those marked [k] are keepalived's and must not change, because monitoring matches
/// on them.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::event {

/// Returns the first line of a text, with `?` for each byte that is not printable ASCII.
inline std::string printable(std::string_view text) {
  std::string line{text.substr(0, text.find_first_of("\r\n"))};
  for (auto &c : line)
    if (c < ' ' || c > '~') c = '?';
  return line;
}

namespace messages {

using Text = std::string_view;

inline constexpr Text file_no_directory = "Track file directory for {} does not exist - removing";  // [k]
inline constexpr Text file_unwatched = "Track file {} is not tracked: {}";
inline constexpr Text file_polled = "Track file {} is read every second until it can be watched: {}";
inline constexpr Text file_unread = "Track file {} keeps its value: cannot {}";
inline constexpr Text file_bad_number = "Invalid number {} read from {} - ignoring";  // [k]

}  // namespace messages
}  // namespace sempervivum::event
