/// Describes the argument of a keyword as data: its grammar and its limits.
///
/// Parsing, error texts, the manual page and the schema dump all read this.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::parser {

/// A word and its numeric value. An empty word matches the keyword without an argument.
struct Choice {
  std::string_view word;
  std::int64_t value = 0;
};

struct Argument {
  enum class Kind : std::uint8_t {
    none,       // the keyword alone
    boolean,    // true, on, yes or false, off, no; no argument means true
    integer,    // base 10, min..max
    c_integer,  // C notation: 0x and 0 prefixes
    decimal,    // min..max in units of the last of `places` places
    word,       // any word, at most max bytes
    words,      // one or more words
    interface,  // at most 15 bytes
    path,
    address,
    prefix,  // address[/length]
    hardware_address,
    command,   // quoted command line; USER and GROUP may follow if max is 2
    pattern,   // one word, quoted and escaped like a command
    identity,  // USER [GROUP]
    weight,    // integer [reverse]
    choice,
    special,  // read by the member's own type; `shown` describes it
  };
  Kind kind = Kind::none;
  /// The argument's name in the manual: "SECONDS", "NAME".
  std::string_view shown{};
  std::int64_t min = 0;
  std::int64_t max = 0;
  unsigned places = 0;
  std::span<const Choice> choices{};
  /// The argument may be omitted.
  bool optional = false;
  /// Choices are case-insensitive.
  bool any_case = false;
  /// Disables lenient parsing. An address or number must be the whole word; otherwise "/LENGTH" or "-LAST" after an
  /// address is ignored, and a malformed number is read as its leading digits, or 0. A byte pattern may not have
  /// wildcards. An empty command or path is an error instead of being ignored.
  ///
  /// keepalived takes the digits of a time such as `2s` for microseconds. So a time is exact if that is below its
  /// range, or is as good as its default of 0.
  bool exact = false;
  /// A weight that overrides another one, so that `noreverse` may follow it.
  bool overrides = false;
};

constexpr Argument nothing() { return {}; }
constexpr Argument boolean() { return {Argument::Kind::boolean, "[true|false]", 0, 0, 0, {}, true}; }
constexpr Argument integer(std::int64_t min, std::int64_t max, std::string_view shown = "NUMBER") {
  return {Argument::Kind::integer, shown, min, max};
}
constexpr Argument c_integer(std::int64_t min, std::int64_t max, std::string_view shown = "NUMBER") {
  return {Argument::Kind::c_integer, shown, min, max};
}
/// A number, or one of the named values in `choices`.
constexpr Argument number_or(std::span<const Choice> choices, std::int64_t min, std::int64_t max) {
  return {Argument::Kind::integer, "NUMBER", min, max, 0, choices};
}
constexpr Argument c_number_or(std::span<const Choice> choices, std::int64_t min, std::int64_t max) {
  return {Argument::Kind::c_integer, "NUMBER", min, max, 0, choices};
}
constexpr Argument word(std::string_view shown, std::int64_t longest = INT64_MAX) {
  return {Argument::Kind::word, shown, 0, longest};
}
constexpr Argument words(std::string_view shown) { return {Argument::Kind::words, shown}; }
constexpr Argument path(std::string_view shown = "PATH") { return {Argument::Kind::path, shown, 1}; }
constexpr Argument interface_name() { return {Argument::Kind::interface, "INTERFACE", 0, 15}; }
constexpr Argument address(std::string_view shown = "ADDRESS") { return {Argument::Kind::address, shown}; }
constexpr Argument exact(Argument argument) {
  argument.exact = true;
  return argument;
}
constexpr Argument prefix(std::string_view shown = "ADDRESS[/LENGTH]") { return {Argument::Kind::prefix, shown}; }
constexpr Argument command() { return {Argument::Kind::command, "COMMAND"}; }
constexpr Argument command_as() { return {Argument::Kind::command, "COMMAND [USER [GROUP]]", 0, 2}; }
constexpr Argument text_pattern() { return {Argument::Kind::pattern, "PATTERN"}; }
constexpr Argument identity() { return {Argument::Kind::identity, "USER [GROUP]"}; }
constexpr Argument weight(std::int64_t largest) {
  return {Argument::Kind::weight, "NUMBER [reverse]", -largest, largest};
}
constexpr Argument overriding_weight(std::int64_t largest) {
  auto argument = weight(largest);
  argument.overrides = true;
  return argument;
}
constexpr Argument choice(std::span<const Choice> choices) { return {Argument::Kind::choice, {}, 0, 0, 0, choices}; }
constexpr Argument any_case(std::span<const Choice> choices) {
  return {Argument::Kind::choice, {}, 0, 0, 0, choices, false, true};
}
constexpr Argument special(std::string_view shown) { return {Argument::Kind::special, shown}; }
/// Makes the argument optional.
constexpr Argument maybe(Argument argument) {
  argument.optional = true;
  return argument;
}

/// Decimal seconds of at most six places; limits in microseconds: seconds(10'000, 255'000'000).
constexpr Argument seconds(std::int64_t min_micro, std::int64_t max_micro) {
  return {Argument::Kind::decimal, "SECONDS", min_micro, max_micro, 6};
}
/// Decimal seconds of at most three places; limits in milliseconds.
constexpr Argument coarse_seconds(std::int64_t min_milli, std::int64_t max_milli) {
  return {Argument::Kind::decimal, "SECONDS", min_milli, max_milli, 3};
}
constexpr Argument whole_seconds(std::int64_t min, std::int64_t max) {
  return {Argument::Kind::decimal, "SECONDS", min, max};
}

/// Returns the non-empty words of the choices.
std::vector<std::string_view> words_of(std::span<const Choice> choices);

/// Returns the limits as a user writes them, such as "0.01..255"; empty if there are none.
std::string describe_range(const Argument &argument);
/// Describes the argument for messages and the manual: "SECONDS within 0.01..255", "MASTER|BACKUP".
std::string describe(const Argument &argument);

}  // namespace sempervivum::parser
