/// The keywords, one row each.
///
/// A `KeywordTable` is a table of rows: the keywords of a block, or the options of a line. A row defines the keyword's
/// argument, the member of the model that it sets, and its description in the manual. Parsing, checking, suggestions,
/// dumps, the manual page and the schema dump all use these tables. To add a keyword, add a row and a member.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "parser/findings/cautions.hpp"
#include "parser/findings/span.hpp"
#include "parser/schema/argument.hpp"

namespace sempervivum::parser {

struct Keyword;
struct KeywordTable;
struct ReadContext;
class Arguments;

enum class Shape : std::uint8_t {
  value,    // keyword VALUE
  options,  // keyword and options of its `inside` on the same line
  block,    // keyword [HEADER] { keywords of its `inside` }
  items,    // keyword { one item per line, read by `inside` }
  words,    // keyword { every word is an item }
};

/// Reads a value into its member and writes it back as text. `object` is the model object of the row's table.
struct Binding {
  bool (*read)(void *object, Arguments &arguments, ReadContext &reading) = nullptr;
  /// Appends the value in configuration syntax. Returns false if it is not set.
  bool (*write)(const void *object, const Keyword &keyword, std::string &out) = nullptr;
};

/// Creates and accesses the model object of a block or item.
struct ObjectBinding {
  void *(*open)(void *parent, SourceSpan span) = nullptr;
  /// Removes the object that open() created last.
  void (*discard)(void *parent) = nullptr;
  /// Returns null past the last object.
  const void *(*at)(const void *parent, std::size_t index) = nullptr;
  /// Reserves memory for `count` more objects.
  void (*reserve)(void *parent, std::size_t count) = nullptr;
  /// The parent can hold several objects.
  bool repeats = false;
};

enum class Repeated : std::uint8_t {
  last_wins,
  first_kept,     // a repetition is reported
  last_reported,  // the last one wins, and that is reported
};

/// The part of a value that is masked in output (parser/schema/secrets.hpp). Command arguments may always be secret.
enum class Secret : std::uint8_t { nothing, value, query, arguments };

struct Keyword {
  std::string_view name{};
  Shape shape = Shape::value;
  Argument takes{};
  Binding fills{};
  ObjectBinding opens{};
  const KeywordTable *inside = nullptr;
  std::string_view help{};
  /// The default in configuration syntax, or a description of it in parentheses.
  std::string_view otherwise{};
  /// The first keepalived release with this keyword; empty if keepalived does not have it.
  std::string_view since = "2.2.7";
  /// The keyword that this one is an alias of.
  std::string_view alias_of{};
  /// What to write instead of a deprecated keyword that is no alias.
  std::string_view successor{};
  bool deprecated = false;
  /// Deprecated, but keepalived does not warn about it.
  bool discouraged = false;
  /// The value is identified by its position on the line, not by a keyword.
  bool positional = false;
  /// A missing value only drops the statement. For other keywords it is fatal.
  bool missing_not_fatal = false;
  /// keepalived silently ignores an invalid or missing value.
  bool silent = false;
  /// The block's name must be unique; a second block with that name is dropped.
  bool unique = false;
  /// An empty list is reported, because it is probably a mistake.
  bool wants_items = false;
  /// If the value of this option is invalid, the whole line is dropped.
  bool drops_line_on_error = false;
  /// keepalived complains if more words follow the value.
  bool no_extra_words = false;
  /// keepalived complains if another option follows this one on its line.
  bool must_be_last = false;
  /// 0 is below the range, but the keyword is off by default, so ignoring the statement does what it means.
  bool zero_is_default = false;
  /// The row receives the words on its line that are not options.
  bool fallback = false;
  Repeated repeated = Repeated::last_wins;
  Secret secret = Secret::nothing;
  /// Why the keyword has no effect in this implementation: "nothing is polled". Empty if it has an effect.
  std::string_view needless{};
  /// Whether the keyword is in the adverts, or decides a check. The mark of a block holds for all that is inside it.
  Cautions affects{};
  /// The keyword makes the VIPs drop their packets, so a suggestion of it says so.
  bool blocks_vips = false;
};

/// Makes an alias of a row.
constexpr Keyword alias(std::string_view name, Keyword row) {
  row.alias_of = row.name;
  row.name = name;
  return row;
}
/// Makes a deprecated alias that keepalived warns about.
constexpr Keyword deprecated_alias(std::string_view name, Keyword row) {
  row = alias(name, row);
  row.deprecated = true;
  return row;
}
/// Makes a deprecated alias that keepalived accepts silently.
constexpr Keyword discouraged_alias(std::string_view name, Keyword row) {
  row = alias(name, row);
  row.discouraged = true;
  return row;
}

struct KeywordTable {
  /// For example "vrrp_instance/authentication"; "" is the top level.
  std::string_view path;
  std::span<const Keyword> rows;
  /// The name used in messages: "vrrp_instance".
  std::string_view title;
  /// Items begin with an address, so an item that begins with a keyword indicates a missing brace.
  bool addresses = false;
  /// One invalid option drops the whole line, and an option without its value is fatal. In other tables only the option
  /// is dropped.
  bool strict = false;
  /// An unknown option, or an option without its value, drops the whole line.
  bool whole = false;
  /// Returns the required part that a parsed line lacks, such as "a destination"; empty if the line is complete.
  std::string_view (*lacks)(const void *object) = nullptr;
};

/// The table of the top-level keywords. Its object is a Config.
extern const KeywordTable root_table;

/// Returns each table that is reachable from the root once, the root first.
std::span<const KeywordTable *const> all_keyword_tables();

/// Returns the row with that name, or null. Positional and fallback rows are never found by name.
const Keyword *find_keyword(const KeywordTable &table, std::string_view name);

/// Returns the row that receives the words that no other row matches, or null.
const Keyword *find_fallback(const KeywordTable &table);

/// Whether braces follow the keyword.
constexpr bool takes_block(const Keyword &keyword) {
  return keyword.shape == Shape::block || keyword.shape == Shape::items || keyword.shape == Shape::words;
}

/// Returns the names of all rows except the positional ones.
std::vector<std::string_view> names_of(const KeywordTable &table);

}  // namespace sempervivum::parser
