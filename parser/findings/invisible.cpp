#include "parser/findings/invisible.hpp"

#include <algorithm>
#include <array>

#include "base/format.hpp"

namespace sempervivum::parser {

namespace {

struct Invisible {
  char32_t first;
  char32_t last;
  bool is_space;
  std::string_view name;
};

constexpr auto invisibles = std::to_array<Invisible>({
    {0x0001, 0x0008, false, "a control character"},
    {0x000e, 0x001a, false, "a control character"},
    {0x001b, 0x001b, false, "the escape character that begins a terminal's colour code"},
    {0x001c, 0x001f, false, "a control character"},
    {0x007f, 0x007f, false, "a control character"},
    {0x00a0, 0x00a0, true, "a no-break space"},
    {0x00ad, 0x00ad, false, "a soft hyphen"},
    {0x1680, 0x1680, true, "an Ogham space"},
    {0x2000, 0x200a, true, "a typographic space"},
    {0x200b, 0x200d, false, "a zero-width space"},
    {0x200e, 0x200f, false, "a text direction mark"},
    {0x2028, 0x2029, true, "a line separator"},
    {0x202a, 0x202e, false, "a text direction mark"},
    {0x202f, 0x202f, true, "a narrow no-break space"},
    {0x205f, 0x205f, true, "a typographic space"},
    {0x2060, 0x206f, false, "a zero-width mark"},
    {0x3000, 0x3000, true, "a full-width space"},
    {0xfeff, 0xfeff, false, "a byte order mark"},
});

/// A UTF-8 character of at most three bytes, which covers all invisible characters.
struct Character {
  char32_t code = 0;
  std::size_t size = 1;
};

Character character_at(std::string_view text, std::size_t at) {
  const auto byte = [&](std::size_t offset) -> char32_t {
    return at + offset < text.size() ? static_cast<unsigned char>(text[at + offset]) : 0U;
  };
  const auto continues = [&](std::size_t offset) { return (byte(offset) & 0xc0U) == 0x80U; };
  if ((byte(0) & 0xe0U) == 0xc0U && continues(1)) return {(byte(0) & 0x1fU) << 6U | (byte(1) & 0x3fU), 2};
  if ((byte(0) & 0xf0U) == 0xe0U && continues(1) && continues(2))
    return {(byte(0) & 0x0fU) << 12U | (byte(1) & 0x3fU) << 6U | (byte(2) & 0x3fU), 3};
  return {byte(0), 1};
}

const Invisible *find_invisible(char32_t code) {
  const auto found = std::ranges::find_if(invisibles, [=](const Invisible &one) { return code <= one.last; });
  return found != invisibles.end() && code >= found->first ? &*found : nullptr;
}

constexpr bool is_printable_ascii(char c) { return c >= ' ' && c <= '~'; }

/// Passes each invisible character to `on_invisible`, and the text between them to `on_text`.
template <class OnText, class OnInvisible>
void scan(std::string_view text, OnText on_text, OnInvisible on_invisible) {
  std::size_t begin = 0;
  for (std::size_t at = 0; at < text.size();) {
    if (is_printable_ascii(text[at])) {
      ++at;
      continue;
    }
    const auto character = character_at(text, at);
    const auto *invisible = find_invisible(character.code);
    if (invisible) {
      on_text(text.substr(begin, at - begin));
      on_invisible(character.code, *invisible);
      begin = at + character.size;
    }
    at += character.size;
  }
  on_text(text.substr(begin));
}

}  // namespace

std::optional<char32_t> first_invisible(std::string_view text) {
  std::optional<char32_t> first;
  if (std::ranges::all_of(text, is_printable_ascii)) return first;
  scan(text, [](std::string_view) {}, [&](char32_t code, const Invisible &) { first = first.value_or(code); });
  return first;
}

std::string name_of_invisible(char32_t character) {
  const auto *invisible = find_invisible(character);
  return base::format("U+{:04X}, {}", static_cast<std::uint32_t>(character),
                      invisible ? invisible->name : "a character");
}

std::string visible_text(std::string_view text) {
  std::string seen;
  scan(
      text, [&](std::string_view part) { seen += part; },
      [&](char32_t, const Invisible &invisible) { seen += invisible.is_space ? " " : ""; });
  return seen;
}

std::string with_named_invisibles(std::string_view text) {
  std::string shown;
  char32_t before = 0;
  scan(
      text,
      [&](std::string_view part) {
        if (!part.empty()) before = 0;
        shown += part;
      },
      [&](char32_t code, const Invisible &) {
        if (code != before) shown += base::format("<U+{:04X}>", static_cast<std::uint32_t>(code));
        before = code;
      });
  return shown;
}

}  // namespace sempervivum::parser
