#include "parser/schema/known_words.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <ranges>
#include <set>

#include "base/text.hpp"
#include "parser/grammar/characters.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/schema.hpp"
#include "parser/schema/secrets.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

// The namespace hides these short names from the other files of a unity build.
namespace resemblance {

constexpr std::string_view digits = "0123456789";

constexpr bool is_digit(char c) { return c >= '0' && c <= '9'; }
constexpr bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
constexpr bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
constexpr bool is_letter(char c) { return is_lower(c) || is_upper(c); }

bool consists_of(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == text.npos;
}

bool has_only(std::string_view text, bool (*is_wanted)(char), std::string_view others) {
  return std::ranges::all_of(text, [=](char c) { return is_wanted(c) || others.contains(c); });
}

/// The words of the language, in lower case.
struct Vocabulary {
  /// Sorted.
  std::vector<std::string_view> words;
  /// What the underscores of the words separate.
  std::set<std::string_view> parts;
  std::set<std::string> texts;
};

Vocabulary collect_vocabulary() {
  // Besides the booleans and directives, these are values that people guess.
  constexpr std::string_view others =
      "true false on off yes no include none auto enable enabled disable disabled slave standby primary secondary "
      "active passive equal fnat fullnat snat netmask mask reverse noreverse localhost";
  Vocabulary all;
  for (const auto word : base::split(others, ' ')) all.texts.emplace(word);
  for (const auto *table : all_keyword_tables())
    for (const auto &row : table->rows) {
      all.texts.insert(base::lower_case(row.name));
      for (const auto word : words_of(row.takes.choices)) all.texts.insert(base::lower_case(word));
    }
  all.words.assign(all.texts.begin(), all.texts.end());
  for (const auto word : all.words) all.parts.insert_range(base::split(word, '_'));
  // Names of blocks and placeholders often have these parts.
  all.parts.insert({"chk", "vi", "vg", "vip", "keepalived"});
  // Passwords have these parts too.
  for (const auto *part : {"auth", "key", "pass", "password"}) all.parts.erase(part);
  return all;
}

const Vocabulary &vocabulary() {
  static const auto all = collect_vocabulary();
  return all;
}

/// A suggestion tolerates more edits, and so would take many a password for a keyword.
std::size_t max_edits(std::string_view word) { return word.size() < 8 ? 1 : 2; }

bool is_keyword(std::string_view word, bool may_search) {
  const auto lower = base::lower_case(word);
  if (std::ranges::binary_search(vocabulary().words, lower)) return true;
  return may_search && has_only(word, is_letter, "_-") && !nearest(lower, vocabulary().words, max_edits(word)).empty();
}

/// Matches `track_all`, `chk_nginx`, `VI_2` and `refresh`: plain words between underscores, of which the language has
/// one.
bool is_compound(std::string_view word) {
  const auto is_plain = [](std::string_view part) {
    part = part.substr(0, part.find_last_not_of(digits) + 1);
    return has_only(part, is_lower, "-") || has_only(part, is_upper, "-");
  };
  const auto is_usual = [](std::string_view part) { return vocabulary().parts.contains(base::lower_case(part)); };
  auto parts = base::split(word, '_');
  return std::ranges::all_of(parts, is_plain) && std::ranges::any_of(parts, is_usual);
}

/// Matches a number with a unit, and a short one with a slip in it.
bool is_number(std::string_view word) {
  constexpr std::size_t max_slipped_size = 4;
  constexpr auto units = std::to_array<std::string_view>(
      {"", "s", "ms", "us", "m", "h", "sec", "secs", "msec", "min", "seconds", "%", "k", "kb", "mb"});
  if (word.starts_with('-') || word.starts_with('+')) word.remove_prefix(1);
  if (word.empty() || !is_digit(word.front())) return false;
  if (word.size() <= max_slipped_size) return true;
  const auto unit = word.substr(std::min(word.find_first_not_of("0123456789.,-/"), word.size()));
  return std::ranges::contains(units, base::lower_case(unit));
}

bool is_address(std::string_view word) {
  const bool is_numeric = consists_of(word, "0123456789abcdefABCDEFxX.:/-[],*") &&
                          (std::ranges::count(word, '.') >= 2 || std::ranges::count(word, ':') >= 2);
  if (const auto colon = word.rfind(':'); colon != word.npos && consists_of(word.substr(colon + 1), digits))
    word = word.substr(0, colon);
  const auto last_label = word.substr(word.rfind('.') + 1);
  const bool is_host = word.contains('.') && has_only(word, is_lower, "0123456789.-") && last_label.size() <= 5 &&
                       has_only(last_label, is_lower, "");
  return is_numeric || is_host || word == "localhost";
}

bool is_path(std::string_view word) {
  return (word.starts_with('/') || word.starts_with("./")) && has_only(word, is_letter, "0123456789/._-") &&
         word.find_first_of("/.", 1) != word.npos;
}

bool is_interface(std::string_view word) {
  constexpr auto prefixes = std::to_array<std::string_view>({"eth", "ens", "eno", "enp", "bond", "br", "vlan", "wlp"});
  return std::ranges::any_of(prefixes, [=](std::string_view prefix) {
    return word.size() > prefix.size() && word.starts_with(prefix) && is_digit(word[prefix.size()]) &&
           consists_of(word.substr(prefix.size()), "0123456789.:sf");
  });
}

/// Matches `$NAME`, `${NAME}`, `<name>`, `%NAME%` and `@NAME@`, also at the end of a number or an address.
bool is_placeholder(std::string_view word) {
  word.remove_prefix(std::min(word.find_first_not_of("0123456789.:/"), word.size()));
  if (word.starts_with('<')) return word.contains('>') && has_only(word, is_letter, "0123456789<>_-/");
  if (word.find_first_of("$%@") != 0) return false;
  return has_only(word, is_upper, "0123456789${}%@_/") || has_only(word, is_lower, "${}%@_");
}

/// Returns the size of the blank or punctuation at the beginning of `text` that separates words, or 0. Besides ASCII
/// that is what text from a web page has: typographic, full-width and invisible characters. Text from a
/// terminal has the sequences that set colours.
std::size_t separator_size(std::string_view text) {
  if (is_blank(text.front()) || text.front() == '"') return 1;
  if (text.starts_with("\x1b[")) return std::min(text.find_first_not_of("0123456789;", 2), text.size() - 1) + 1;
  if (text.starts_with('\xc2')) return std::min<std::size_t>(2, text.size());
  constexpr auto blocks =
      std::to_array<std::string_view>({"\xe2\x80", "\xe2\x81", "\xe2\x88", "\xe3\x80", "\xef\xbb", "\xef\xbc"});
  return std::ranges::contains(blocks, text.substr(0, 2)) ? std::min<std::size_t>(3, text.size()) : 0;
}

/// Removes the next word from `text`, and returns it without the punctuation around it.
std::string_view take_word(std::string_view &text) {
  while (!text.empty() && separator_size(text) > 0) text.remove_prefix(separator_size(text));
  std::size_t size = 0;
  while (size < text.size() && separator_size(text.substr(size)) == 0) ++size;
  const auto word = text.substr(0, size);
  text.remove_prefix(size);
  return base::trimmed(word, "'`{}()[];,:\\=");
}

}  // namespace resemblance

}  // namespace

KnownWords::KnownWords(const Source &source) {
  const auto lines = source.lines();
  Words header;
  for (std::uint32_t line = 1; line < lines.size(); ++line) {
    if (lines[line].text != "{") continue;
    split_words(lines[line - 1].text, line - 1, header);
    const auto *row = header.words.size() > 1 ? find_keyword(root_table, header.words[0].text) : nullptr;
    if (row != nullptr && row->shape == Shape::block && row->inside->rows.front().name == "NAME")
      names_.push_back(header.words[1].text);
  }
  std::ranges::sort(names_);
}

bool KnownWords::is_known(std::string_view word, bool is_among_secrets, bool may_search) const {
  using namespace resemblance;
  constexpr std::size_t max_harmless_size = 3;
  const bool is_punctuation = consists_of(word, "<>=-+*/.|&#!~$%@");
  if (is_punctuation || is_keyword(word, may_search)) return true;
  if (is_among_secrets) return word.size() < max_harmless_size && consists_of(word, digits);
  return word.size() <= max_harmless_size || is_number(word) || is_address(word) || is_compound(word) ||
         is_path(word) || is_interface(word) || resemblance::is_placeholder(word) ||
         std::ranges::binary_search(names_, word) || (may_search && !nearest(word, names_, max_edits(word)).empty());
}

void KnownWords::mask_others(std::string_view clear, const DoubtfulPart &part, std::string &masked) const {
  // The search for a misspelling is slow, so only the first words get one.
  constexpr std::size_t max_searches = 32;
  // A line may have any number of words. After this many, the rest of the line is masked as a whole.
  constexpr std::size_t max_words = 1024;
  std::size_t count = 0;
  const auto mask_unless_known = [&](std::string_view word, bool is_among_secrets) {
    if (!is_known(word, is_among_secrets, ++count <= max_searches))
      masked.replace(offset_in(clear, word), word.size(), word.size(), mask_character);
  };
  for (auto rest = clear.substr(std::min(part.offset, clear.size())); !rest.empty();) {
    if (count >= max_words) {
      masked.replace(offset_in(clear, rest), rest.size(), rest.size(), mask_character);
      return;
    }
    auto value = resemblance::take_word(rest);
    if (!value.contains('=')) {
      mask_unless_known(value, part.is_among_secrets);
      continue;
    }
    // Unless NAME is a keyword, NAME=VALUE may be meant as a parameter or a variable that holds a password.
    const auto name = base::take_field(value, '=');
    const bool has_keyword = resemblance::is_keyword(name, false);
    if (!resemblance::has_only(name, resemblance::is_upper, "$_")) mask_unless_known(name, part.is_among_secrets);
    mask_unless_known(value, part.is_among_secrets || !has_keyword || base::lower_case(name).contains("pass"));
  }
}

}  // namespace sempervivum::parser
