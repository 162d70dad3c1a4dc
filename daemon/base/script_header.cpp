#include "base/script_header.hpp"

#include <algorithm>

namespace sempervivum::base {
namespace {

constexpr std::string_view header_blanks = " \t";

std::string_view without_header_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(header_blanks), text.size()));
  return text.substr(0, text.find_last_not_of(header_blanks) + 1);
}

}  // namespace

ScriptHeader parse_script_header(std::string_view start) {
  using Format = ScriptHeader::Format;
  if (start.starts_with("\xff\xfe") || start.starts_with("\xfe\xff")) return {.format = Format::utf16};
  const auto line = start.substr(0, start.find('\n'));
  if (line.find('\0') != std::string_view::npos) return {.format = Format::binary};
  const bool has_crlf = line.ends_with('\r');
  const auto command = line.starts_with("#!") ? without_header_blanks(line.substr(2)) : std::string_view{};
  if (command.empty()) return {.format = Format::plain, .has_crlf = has_crlf};
  const auto interpreter = command.substr(0, command.find_first_of(header_blanks));
  return {.format = Format::interpreted,
          .interpreter = std::string{interpreter},
          .argument = std::string{without_header_blanks(command.substr(interpreter.size()))},
          .has_crlf = has_crlf};
}

}  // namespace sempervivum::base
