#include "parser/schema/suggest.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/format.hpp"
#include "base/text.hpp"
#include "parser/findings/invisible.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/grammar/characters.hpp"
#include "parser/grammar/words.hpp"

namespace sempervivum::parser {

namespace {

/// A longer word cannot be a misspelt keyword. EditDistance needs a bit for each letter.
constexpr std::size_t max_misspelt_length = 64;

/// Whether `negated` is `word` with a prefix that reverses its meaning.
bool negates(std::string_view negated, std::string_view word) {
  if (!negated.ends_with(word)) return false;
  negated.remove_suffix(word.size());
  return negated == "no" || negated == "no_";
}

/// The largest edit distance at which a word of this length counts as a misspelling.
unsigned tolerance(std::string_view word) { return word.size() <= 3 ? 1 : word.size() <= 6 ? 2 : 3; }

/// Counts the edits (insert, delete, replace, swap adjacent letters) from one word to others, ignoring case.
///
/// This is Hyyrö's bit-vector algorithm (2003). Neighbours in the usual table of distances differ by at most 1, so a
/// column fits into two masks, and a letter of the other word takes a few operations.
class EditDistance {
 public:
  /// `word` has from 1 to max_misspelt_length letters.
  explicit EditDistance(std::string_view word) {
    Mask place = 1;
    for (const char letter : word) {
      places_[index_of(letter)] |= place;
      all_places_ |= place;
      place <<= 1U;
    }
  }

  std::size_t to(std::string_view other) const {
    // Where a cell is larger or smaller than the one above it, and where it equals the one above and to the left.
    Mask rises = ~Mask{0};
    Mask falls = 0;
    Mask level = 0;
    Mask previous_matches = 0;
    for (const char letter : other) {
      const auto matches = places_[index_of(letter)];
      const auto swaps = (~level & matches) << 1U & std::exchange(previous_matches, matches);
      level = (((matches & rises) + rises) ^ rises) | matches | falls | swaps;
      const auto above_left = (falls | ~(level | rises)) << 1U | 1U;
      const auto below_left = (level & rises) << 1U;
      rises = below_left | ~(level | above_left);
      falls = above_left & level;
    }
    // The last column begins with the length of `other`, and ends with the distance.
    return other.size() + count(rises) - count(falls);
  }

 private:
  using Mask = std::uint64_t;

  static std::size_t index_of(char letter) { return static_cast<unsigned char>(base::to_lower(letter)); }
  std::size_t count(Mask mask) const { return static_cast<std::size_t>(std::popcount(mask & all_places_)); }

  Mask all_places_ = 0;
  /// Where each letter is in the word.
  std::array<Mask, 256> places_{};
};

}  // namespace

std::string_view nearest(std::string_view word, std::span<const std::string_view> candidates) {
  return nearest(word, candidates, tolerance(word));
}

std::string_view nearest(std::string_view word, std::span<const std::string_view> candidates, std::size_t max_edits) {
  std::string_view best;
  if (word.empty() || word.size() > max_misspelt_length || candidates.size() > max_candidates) return best;
  const EditDistance distances{word};
  std::size_t best_distance = max_edits + 1;
  for (const auto candidate : candidates) {
    // Each letter that one word has more than the other takes an edit.
    if (candidate.size() >= word.size() + best_distance || word.size() >= candidate.size() + best_distance) continue;
    const auto distance = distances.to(candidate);
    if (distance >= best_distance || distance >= candidate.size()) continue;
    if (negates(word, candidate) || negates(candidate, word)) continue;
    best = candidate;
    best_distance = distance;
  }
  return best;
}

std::string did_you_mean(std::string_view word, std::span<const std::string_view> candidates) {
  const auto best = nearest(word, candidates);
  return best.empty() ? std::string{} : base::format("did you mean `{}`?", best);
}

namespace {

/// A hint lists at most this many options.
constexpr std::size_t max_listed_options = 12;

constexpr std::string_view assignment_advice = "a keyword and its value are separated by a blank, not by `=`";

/// Returns a hint for a word that begins with `$`.
std::string parameter_advice(std::string_view word) {
  const auto end = word.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_", 1);
  if (end == word.npos)
    return base::format("there is no such parameter; define it above, in a line of its own: `{}=VALUE`", word);
  return end == 1 ? "no shell reads this file; write the value itself"
                  : "within a word a parameter is written `${NAME}`";
}

/// Matches a word such as 192.0.2.1:80.
bool has_port(std::string_view word) {
  const auto colon = word.find(':');
  return colon != std::string_view::npos && word.find('.') < colon && colon + 1 < word.size() &&
         word.find_first_not_of("0123456789", colon + 1) == std::string_view::npos;
}

/// Typographic quotes, from U+2018 to U+201F, and guillemets.
bool is_typographic_quote(std::string_view character) {
  return (character.starts_with("\xe2\x80") && character.size() > 2 && character[2] >= '\x98' &&
          character[2] <= '\x9f') ||
         character.starts_with("\xc2\xab") || character.starts_with("\xc2\xbb");
}

/// Matches placeholders such as <IP>, %IP%, @IP@, __IP__, {{ IP }} and x.x.x.x.
bool is_placeholder(std::string_view word) {
  constexpr auto pairs = std::to_array<std::pair<std::string_view, std::string_view>>(
      {{"<", ">"}, {"%", "%"}, {"@", "@"}, {"__", "__"}, {"{{", "}}"}, {"[", "]"}});
  const auto encloses = [=](const auto &pair) {
    return word.size() > pair.first.size() + pair.second.size() && word.starts_with(pair.first) &&
           word.ends_with(pair.second) && !word.contains(':');
  };
  return std::ranges::any_of(pairs, encloses) || word == "x.x.x.x" || word == "X.X.X.X" || word.starts_with("YOUR_") ||
         word.starts_with("your_") || word.starts_with("CHANGE");
}

/// Returns a hint if the word has a typographic character instead of an ASCII one.
std::string typographic_advice(std::string_view word) {
  if (is_typographic_quote(word)) return "typographic quotes are ordinary characters; use \"";
  for (const std::string_view dash : {"\xe2\x80\x93", "\xe2\x80\x94", "\xe2\x88\x92", "\xe2\x80\x90", "\xe2\x80\x91"})
    if (word.contains(dash)) return "this dash is not a minus sign; type `-`";
  if (word.starts_with("\xef\xbc")) return "these are full-width characters; type ordinary ones";
  return {};
}

/// Matches a word such as 0,5.
bool has_decimal_comma(std::string_view word) {
  const auto comma = word.find(',');
  return comma != std::string_view::npos && comma > 0 && comma + 1 < word.size() &&
         word.find_first_not_of("0123456789,") == std::string_view::npos && word.find(',', comma + 1) == word.npos;
}

/// Converts a time such as 500ms to the unit of its keyword. Returns an empty string if the unit is the same or
/// unknown.
std::string unit_advice(std::string_view word, const Argument &takes) {
  using Unit = std::pair<std::string_view, std::int64_t>;
  constexpr std::int64_t second = 1000;
  constexpr auto units =
      std::to_array<Unit>({{"ms", 1}, {"s", second}, {"m", 60 * second}, {"min", 60 * second}, {"h", 3600 * second}});
  const bool in_seconds = takes.shown == "SECONDS";
  if (!in_seconds && takes.shown != "MILLISECONDS") return {};
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), count);
  const auto unit = std::ranges::find(units, word.substr(static_cast<std::size_t>(end - word.data())), &Unit::first);
  if (error != std::errc{} || unit == units.end() || unit->second == (in_seconds ? second : 1)) return {};
  const auto milliseconds = count * unit->second;
  if (!in_seconds) return base::format("the value is in milliseconds: write `{}`", milliseconds);
  if (takes.places == 0 && milliseconds % second != 0) return "the value is in whole seconds";
  return base::format("the value is in seconds: write `{}`", write_decimal(milliseconds, 3));
}

}  // namespace

bool begins_with_typographic_quote(std::string_view word) { return is_typographic_quote(word); }

std::optional<unsigned> netmask_length(std::string_view word) {
  const auto mask = base::IpAddress::parse(word);
  if (!mask || mask->family() != base::Family::ipv4) return std::nullopt;
  std::uint32_t bits = 0;
  for (const auto byte : mask->bytes()) bits = bits << 8U | std::to_integer<std::uint32_t>(byte);
  const auto length = static_cast<unsigned>(std::countl_one(bits));
  return bits != 0 && length + static_cast<unsigned>(std::countr_zero(bits)) == 32 ? std::optional{length}
                                                                                   : std::nullopt;
}

bool is_netmask_keyword(std::string_view word) { return word == "netmask" || word == "mask"; }

std::string value_advice(std::string_view word, std::string otherwise) {
  if (word.ends_with(';')) return "remove the `;`: a statement ends with its line";
  if (word.ends_with(',')) return "remove the `,`: blanks or lines separate values";
  if (is_placeholder(word)) return "this is a placeholder that was not filled in";
  if (word.starts_with('\'')) return "a single quote is an ordinary character; use \" or leave it out";
  if (auto typographic = typographic_advice(word); !typographic.empty()) return typographic;
  if (word.starts_with('=')) return "remove the `=`: the value follows its keyword";
  if (word.starts_with('$')) return parameter_advice(word);
  if (word.contains('$')) return "within a word a parameter is written `${NAME}`";
  return otherwise;
}

std::string number_advice(std::string_view word, const Argument &takes, std::string otherwise) {
  if (auto converted = unit_advice(word, takes); !converted.empty()) return converted;
  if (!has_decimal_comma(word)) return value_advice(word, std::move(otherwise));
  const auto before = word.substr(0, word.find(','));
  const auto after = word.substr(before.size() + 1);
  if (takes.places > 0) return base::format("write `{}.{}`", before, after);
  const bool separates_thousands = after.size() == 3 && !before.starts_with('0');
  return separates_thousands ? base::format("write `{}{}`", before, after) : "write a whole number";
}

std::string address_advice(std::string_view word, const Keyword &row, std::string otherwise) {
  if (!has_port(word)) return value_advice(word, std::move(otherwise));
  const auto address = word.substr(0, word.find(':'));
  const auto port = word.substr(address.size() + 1);
  if (row.name == "connect_ip" || row.name == "bindto")
    return base::format("write `{}`, and `{} {}` on a line of its own", address,
                        row.name == "bindto" ? "bind_port" : "connect_port", port);
  if (row.takes.kind == Argument::Kind::address || row.takes.kind == Argument::Kind::prefix)
    return base::format("this address takes no port: write `{}`", address);
  return base::format("separate the port with a space: `{} {}`", address, port);
}

std::string netmask_advice(std::string_view address, std::string_view mask) {
  const auto length = netmask_length(mask);
  return length ? base::format("write `{}/{}`", address.substr(0, address.find('/')), *length) : std::string{};
}

std::string choice_advice(std::string_view word, std::span<const std::string_view> choices) {
  // Full NAT needs no route back through the director, so NAT in its place would break the service.
  if (base::equal_ignoring_case(word, "FNAT") || base::equal_ignoring_case(word, "FULLNAT") ||
      base::equal_ignoring_case(word, "SNAT"))
    return "only DPVS and patched kernels have this method; NAT needs real servers that route their replies through "
           "this host";
  auto help = word.ends_with(';') ? std::string{} : did_you_mean(word, choices);
  return help.empty() ? value_advice(word, base::format("expected {}", base::join(choices, " or "))) : help;
}

bool begins_foreign_comment(std::string_view word) { return word.starts_with("//") || word.starts_with("/*"); }

std::string option_advice(std::string_view word, std::span<const std::string_view> options) {
  if (is_netmask_keyword(word)) return "write the prefix length after the address: 192.0.2.1/24";
  if (begins_foreign_comment(word)) return line_advice(word);
  if (std::ranges::contains(options, word.substr(0, word.find('=')))) return std::string{assignment_advice};
  auto help = did_you_mean(word, options);
  if (help.empty()) help = value_advice(word, {});
  if (!help.empty() || options.empty() || options.size() > max_listed_options) return help;
  return base::format("the options are {}", base::join(options, ", "));
}

std::string line_advice(std::string_view word) {
  if (word.starts_with("<<<<<<<") || word.starts_with("=======") || word.starts_with(">>>>>>>"))
    return "this is left over from a merge: keep one of the two versions, and remove the markers";
  if (begins_foreign_comment(word) || word == "*/" || word.starts_with("--") || word.starts_with(';'))
    return "a comment begins with `#` or `!`";
  if (word.ends_with(';')) return "remove the `;`: a statement ends with its line";
  if (word.contains('=') && !word.starts_with('$')) return std::string{assignment_advice};
  return {};
}

namespace {

constexpr std::string_view global_prefix = "vrrp_";

/// Defaults are called vrrp_X in global_defs and X in an instance.
const Keyword *find_prefix_variant(const KeywordTable &table, std::string_view word) {
  if (word.starts_with(global_prefix)) return find_keyword(table, word.substr(global_prefix.size()));
  return find_keyword(table, base::format("{}{}", global_prefix, word));
}

KeywordAdvice spelling_advice(const KeywordTable &table, std::string_view word) {
  const auto meant = nearest(word, names_of(table));
  if (meant.empty()) return {};
  auto help = base::format("did you mean `{}`?", meant);
  if (const auto *row = find_keyword(table, meant); row && (row->deprecated || row->discouraged))
    help += " That is deprecated: " + successor_advice(*row);
  return {std::move(help), meant, false};
}

/// Returns the keyword of this table that people mean by a name that they have guessed, or null. The usual hints would
/// mislead for these names: the nearest spelling of HTTP_CHECK is SMTP_CHECK, and `timeout` belongs in vrrp_script.
const Keyword *find_by_guessed_name(const KeywordTable &table, std::string_view word) {
  constexpr auto guesses = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"interval", "advert_int"},
      {"advert_interval", "advert_int"},
      {"unicast_dst_ip", "unicast_peer"},
      {"HTTP_CHECK", "HTTP_GET"},
      {"HTTPS_CHECK", "SSL_GET"},
      {"SSL_CHECK", "SSL_GET"},
      {"port", "connect_port"},
      {"timeout", "connect_timeout"},
      {"script", "misc_path"},
  });
  for (const auto &[guess, keyword] : guesses)
    if (guess == word) return find_keyword(table, keyword);
  return nullptr;
}

/// Names the blocks that have this keyword; empty if there are more than three.
std::string blocks_with_keyword(std::string_view word) {
  std::vector<std::string_view> blocks;
  for (const auto *table : all_keyword_tables())
    if (!table->title.empty() && find_keyword(*table, word)) blocks.push_back(table->title);
  std::ranges::sort(blocks);
  blocks.erase(std::unique(blocks.begin(), blocks.end()), blocks.end());
  return blocks.size() > 3 ? std::string{} : base::join(blocks, " or ");
}

}  // namespace

const Keyword *find_renamed(const KeywordTable &table, std::string_view statement) {
  const auto word = first_word(statement);
  if (word == "nb_get_retry") return find_keyword(table, "retry");
  if (word == "lvs_id") return find_keyword(table, "router_id");
  if (word != "vrrp_mcast_group") return nullptr;
  return find_keyword(table, statement.contains(':') ? "vrrp_mcast_group6" : "vrrp_mcast_group4");
}

std::string successor_advice(const Keyword &row) {
  return row.alias_of.empty() ? std::string{row.successor} : base::format("use `{}`", row.alias_of);
}

std::size_t split_keyword_size(std::string_view statement, std::string_view keyword) {
  std::size_t size = 0;
  for (const char letter : keyword) {
    if (letter == '_') continue;
    size = find_where([](char one) { return one != '_' && one != ' ' && one != '\t'; }, statement, size);
    if (size == statement.npos || base::to_lower(statement[size]) != base::to_lower(letter)) return 0;
    ++size;
  }
  const bool ends_word = size == statement.size() || is_blank(statement[size]);
  return ends_word && find_where(is_blank, statement) < size ? size : 0;
}

const Keyword *find_split_keyword(const KeywordTable &table, std::string_view statement) {
  const Keyword *longest = nullptr;
  for (const auto &row : table.rows) {
    if (row.positional || split_keyword_size(statement, row.name) == 0) continue;
    if (longest == nullptr || row.name.size() > longest->name.size()) longest = &row;
  }
  return longest;
}

std::string split_keyword_advice(const Keyword &meant) {
  return base::format("did you mean `{}`? A keyword has no blank in it", meant.name);
}

KeywordAdvice advise_on_keyword(const KeywordTable &table, std::string_view statement) {
  const auto word = first_word(statement);
  const auto seen = visible_text(statement);
  if (const auto *hidden = find_keyword(table, first_word(without_outer_blanks(seen))))
    return {"retype it", hidden->name, false};
  if (const auto *split = find_split_keyword(table, statement))
    return {split_keyword_advice(*split), split->name, false};
  if (const auto *assigned = find_keyword(table, word.substr(0, word.find('='))))
    return {std::string{assignment_advice}, assigned->name, false};
  if (const auto *renamed = find_renamed(table, statement))
    return {base::format("use `{}`", renamed->name), renamed->name, true};
  const auto *variant = table.title.empty() ? nullptr : find_prefix_variant(table, word);
  if (variant) return {base::format("within {} it is `{}`", table.title, variant->name), variant->name, true};
  auto advice = spelling_advice(table, word);
  if (const auto *row = find_by_guessed_name(table, word)) {
    const bool is_misplaced = advice.help.empty() && !blocks_with_keyword(word).empty();
    // `meant` stays empty, because it would make a reload refuse the file as one with a typo in that keyword.
    return {base::format("the keyword for that is `{}`", row->name), {}, is_misplaced};
  }
  if (advice.help.empty()) advice.help = line_advice(word);
  if (word.ends_with('\\')) advice.help = "a backslash continues a line only in a `$NAME=` definition";
  if (!advice.help.empty()) return advice;
  if (const auto home = blocks_with_keyword(word); !home.empty())
    return {base::format("it belongs in {}", home), {}, true};
  if (find_keyword(root_table, word)) return {"it belongs outside any block", {}, false};
  const auto *members = find_keyword(table, "group");
  if (members && members->shape == Shape::words) advice.help = "the names of instances belong in a `group` block";
  return advice;
}

std::optional<std::string> obsolete_keyword_advice(const KeywordTable &table, std::string_view statement) {
  constexpr auto former = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"virtual_server", "nat_mask"},
      {"TCP_CHECK", "nb_get_retry"},
      {"SMTP_CHECK", "nb_get_retry"},
      {"MISC_CHECK", "nb_get_retry"},
      {"global_defs", "lvs_id"},
      {"global_defs", "vrrp_mcast_group"},
  });
  if (!std::ranges::contains(former, std::pair{table.title, first_word(statement)})) return std::nullopt;
  const auto *renamed = find_renamed(table, statement);
  return renamed ? base::format("use `{}`", renamed->name) : "remove it";
}

}  // namespace sempervivum::parser
