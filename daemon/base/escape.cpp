#include "base/escape.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cctype>
#include <span>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::base {
namespace {

/// A UTF-8 sequence, or one byte that does not begin any.
struct Character {
  std::string_view bytes;
  /// The code point, or the value of the invalid byte.
  char32_t code = 0;
  bool is_valid = false;
};

struct CodeRange {
  char32_t first;
  char32_t last;
};

constexpr std::array control_codes{CodeRange{0, 0x1f}, CodeRange{0x7f, 0x9f}};
/// Line separators, and the characters that change the direction of the text after them.
constexpr std::array layout_codes{CodeRange{0x2028, 0x202e}, CodeRange{0x2066, 0x2069}};
constexpr std::array zero_width_codes{CodeRange{0x300, 0x36f}, CodeRange{0x200b, 0x200f}, CodeRange{0xfe00, 0xfe0f}};
constexpr std::array wide_codes{CodeRange{0x1100, 0x115f},   CodeRange{0x2e80, 0xa4cf},  CodeRange{0xac00, 0xd7a3},
                                CodeRange{0xf900, 0xfaff},   CodeRange{0xfe30, 0xfe6f},  CodeRange{0xff00, 0xff60},
                                CodeRange{0x1f300, 0x1faff}, CodeRange{0x20000, 0x3fffd}};

bool is_among(std::span<const CodeRange> ranges, const Character &character) {
  return std::ranges::any_of(
      ranges, [&](const CodeRange &range) { return character.code >= range.first && character.code <= range.last; });
}

bool is_control(const Character &character) {
  return is_among(control_codes, character) || is_among(layout_codes, character);
}

/// Decodes the beginning of a text that is not empty (RFC 3629).
Character first_character(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const Character single{text.substr(0, 1), lead, lead < 0x80};
  const auto size = static_cast<std::size_t>(std::countl_one(lead));
  if (size < 2 || size > 4 || size > text.size()) return single;
  char32_t code = lead & (0x7fU >> size);
  for (const char byte : text.substr(1, size - 1)) {
    const auto bits = static_cast<unsigned char>(byte);
    if ((bits & 0xc0U) != 0x80U) return single;
    code = (code << 6U) | (bits & 0x3fU);
  }
  constexpr std::array<char32_t, 5> lowest{0, 0, 0x80, 0x800, 0x10000};
  const bool is_surrogate = code >= 0xd800 && code <= 0xdfff;
  if (code < lowest[size] || code > 0x10ffff || is_surrogate) return single;
  return {text.substr(0, size), code, true};
}

/// Returns whether the byte is an ASCII character that no format replaces.
bool is_always_kept(char byte) {
  return byte >= ' ' && byte <= '~' && byte != '"' && byte != '\\' && byte != '<' && byte != '>' && byte != '&';
}

/// `replace` returns the replacement of a character, or an empty string to keep the character.
template <class Replace>
std::string replace_characters(std::string_view text, Replace replace) {
  // Most texts need no replacement, and are copied at once.
  std::string result{text.begin(), std::ranges::find_if_not(text, is_always_kept)};
  text.remove_prefix(result.size());
  while (!text.empty()) {
    const auto character = first_character(text);
    const std::string replacement = replace(character);
    result += replacement.empty() ? character.bytes : std::string_view{replacement};
    text.remove_prefix(character.bytes.size());
  }
  return result;
}

std::string hex_escapes(const Character &character, std::string_view backslash = "\\") {
  std::string escapes;
  for (const char byte : character.bytes)
    escapes += base::format("{}x{:02x}", backslash, static_cast<unsigned char>(byte));
  return escapes;
}

}  // namespace

std::string for_terminal(std::string_view text) {
  return replace_characters(
      text, [](const Character &one) { return one.is_valid && !is_control(one) ? std::string{} : hex_escapes(one); });
}

std::string for_log(std::string_view text) {
  return replace_characters(text, [](const Character &one) {
    return is_among(control_codes, one) && one.code != '\t' ? hex_escapes(one) : std::string{};
  });
}

std::string for_json(std::string_view text) {
  return replace_characters(text, [](const Character &one) -> std::string {
    if (!one.is_valid) return "\\ufffd";
    if (one.code == '"' || one.code == '\\') return base::format("\\{}", one.bytes);
    if (is_control(one)) return base::format("\\u{:04x}", static_cast<unsigned>(one.code));
    return {};
  });
}

std::string for_xml(std::string_view text) {
  return replace_characters(text, [](const Character &one) -> std::string {
    if (!one.is_valid || is_among(control_codes, one) || one.code == 0xfffe || one.code == 0xffff) return "&#xfffd;";
    switch (one.code) {
      case '<': return "&lt;";
      case '>': return "&gt;";
      case '&': return "&amp;";
      case '"': return "&quot;";
      default: return {};
    }
  });
}

std::string for_label(std::string_view text) {
  return replace_characters(text, [](const Character &one) -> std::string {
    if (one.code == '\n') return "\\n";
    if (one.code == '"' || one.code == '\\') return base::format("\\{}", one.bytes);
    if (!one.is_valid || is_control(one)) return hex_escapes(one, "\\\\");
    return {};
  });
}

std::string for_shell(std::string_view word) {
  const auto is_plain = [](char one) {
    const auto byte = static_cast<unsigned char>(one);
    return byte >= 0x80 || std::isalnum(byte) != 0 || std::string_view{"%+,-./:@_"}.contains(one);
  };
  return !word.empty() && std::ranges::all_of(word, is_plain) ? std::string{word} : shell_quoted(word);
}

std::size_t columns(std::string_view text) {
  std::size_t count = 0;
  while (!text.empty()) {
    const auto character = first_character(text);
    if (!is_among(zero_width_codes, character)) count += is_among(wide_codes, character) ? 2U : 1U;
    text.remove_prefix(character.bytes.size());
  }
  return count;
}

}  // namespace sempervivum::base
