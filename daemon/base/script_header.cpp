#include "base/script_header.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace sempervivum::base {
namespace {

constexpr std::string_view header_blanks = " \t";

std::string_view without_header_blanks(std::string_view text) { return trimmed(text, header_blanks); }

bool has_command_with_crlf(std::string_view text) {
  while (!text.empty())
    if (const auto line = take_field(text, '\n'); line.ends_with('\r') && !line.contains('#')) return true;
  return false;
}

}  // namespace

ScriptHeader parse_script_header(std::string_view start) {
  using Format = ScriptHeader::Format;
  if (start.starts_with("\xff\xfe") || start.starts_with("\xfe\xff")) return {.format = Format::utf16};
  const auto line = start.substr(0, start.find('\n'));
  if (line.contains('\0')) return {.format = Format::binary};
  const auto command = line.starts_with("#!") ? without_header_blanks(line.substr(2)) : std::string_view{};
  if (command.empty()) return {.format = Format::plain, .has_crlf = has_command_with_crlf(start)};
  const auto interpreter = command.substr(0, command.find_first_of(header_blanks));
  return {.format = Format::interpreted,
          .interpreter = std::string{interpreter},
          .argument = std::string{without_header_blanks(command.substr(interpreter.size()))}};
}

}  // namespace sempervivum::base
