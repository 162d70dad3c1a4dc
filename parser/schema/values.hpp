/// Reads and writes the values of members. The member's type selects the grammar, and the row's Argument the limits. A
/// failed read reports the error and leaves the member unchanged.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

#include "base/strong.hpp"
#include "parser/findings/diagnostics.hpp"
#include "parser/grammar/words.hpp"
#include "parser/model/common.hpp"
#include "parser/schema/schema.hpp"

namespace sempervivum::parser {

/// A cursor over words. `statement` is the whole line, for keywords that split
/// it themselves.
class Arguments {
 public:
  Arguments(std::span<const Word> words, std::string_view statement, std::uint32_t line)
      : words_{words}, statement_{statement}, line_{line} {}

  bool empty() const { return at_ >= words_.size(); }
  const Word *peek() const { return empty() ? nullptr : &words_[at_]; }
  const Word *take() { return empty() ? nullptr : &words_[at_++]; }
  std::size_t left() const { return words_.size() - at_; }
  /// The position of the next word; the keyword is at 0.
  std::size_t position() const { return at_; }
  /// The word taken last, or the next one at the beginning.
  SourceSpan last_span() const;
  /// The span for a finding about a missing word: the whole statement.
  SourceSpan end_span() const;
  std::uint32_t line() const { return line_; }
  std::string_view statement() const { return statement_; }
  void take_all() { at_ = words_.size(); }

 private:
  std::span<const Word> words_;
  std::string_view statement_;
  std::uint32_t line_;
  std::size_t at_ = 0;
};

struct Config;

/// The context for reading a value.
struct ReadContext {
  Diagnostics &diagnostics;
  /// Set by -t: numbers with trailing text are rejected instead of accepted with a warning.
  bool testing = false;
  /// Set for the value of a whole statement, as opposed to an option. A malformed number may then be accepted.
  bool lenient = false;
  /// A missing value is not fatal. Set for the options of a table that is not strict.
  bool missing_not_fatal = false;
  /// The row being read.
  const Keyword *keyword = nullptr;
  /// The row of the keyword that the line belongs to.
  const Keyword *owner = nullptr;
  /// The configuration parsed so far.
  const Config *config = nullptr;
  /// The table of the block that the statement is in.
  const KeywordTable *block = &root_table;

  /// The keyword to name in messages. A positional value uses the keyword of its line.
  std::string_view name() const { return keyword->positional && owner ? owner->name : keyword->name; }

  /// The finding for a missing value, which is either fatal or only drops the statement.
  FindingId missing() const {
    return missing_not_fatal || keyword->missing_not_fatal ? FindingId::missing_value : FindingId::missing_parameter;
  }
  Finding &report_finding(FindingId id, SourceSpan span, std::string message, std::string help = {}) const {
    auto &finding =
        diagnostics.add(keyword->silent ? FindingId::ignored_value : id, span, std::move(message), std::move(help));
    finding.about = name();
    return finding;
  }
};

template <class T>
inline constexpr bool is_optional = false;
template <class T>
inline constexpr bool is_optional<std::optional<T>> = true;
template <class T>
inline constexpr bool is_optional<base::Rare<T>> = true;

// Readers. Each consumes its words and returns whether it read a value.

/// Consumes the next word. Reports an error and returns null if there is none.
const Word *require(Arguments &arguments, const ReadContext &reading);

/// Consumes the rest of a line of options, with a warning if it is not empty.
void ignore_rest(Arguments &arguments, const ReadContext &reading);

/// Reports a 0 that only selects the default.
void report_default_value(const Word &word, const ReadContext &reading);

/// Reports a word that is none of the choices, but has the effect of the choice `meant` that it stands for.
void report_tolerated_word(const Word &word, std::string_view meant, const ReadContext &reading);

/// Reports a number with trailing text whose leading digits, `value`, are used. Returns false and reports nothing with
/// -t, which refuses such a number.
bool accept_leading_digits(const Word &word, std::string_view value, const ReadContext &reading);

/// Reads a number within the row's limits.
std::optional<std::int64_t> read_number(Arguments &arguments, ReadContext &reading);
std::optional<std::int64_t> read_choice(Arguments &arguments, ReadContext &reading);

/// Reads a numeric address. Unless the row is `exact`, a trailing "/LENGTH" or "-LAST" is ignored with a warning;
/// keepalived ignores it silently.
std::optional<base::IpAddress> read_address(const Word &word, const ReadContext &reading);

/// Splits the whole statement, including the keyword, with the quoting rules of commands. Returns nullopt after
/// reporting an error.
std::optional<EscapedWords> read_escaped(Arguments &arguments, const ReadContext &reading);

bool read_value(Arguments &arguments, ReadContext &reading, bool &value);
bool read_value(Arguments &arguments, ReadContext &reading, base::Duration &value);
bool read_value(Arguments &arguments, ReadContext &reading, std::string &value);
bool read_value(Arguments &arguments, ReadContext &reading, std::vector<std::string> &value);
bool read_value(Arguments &arguments, ReadContext &reading, base::IpAddress &value);
bool read_value(Arguments &arguments, ReadContext &reading, Prefix &value);
bool read_value(Arguments &arguments, ReadContext &reading, Broadcast &value);
bool read_value(Arguments &arguments, ReadContext &reading, Weight &value);
bool read_value(Arguments &arguments, ReadContext &reading, Identity &value);
bool read_value(Arguments &arguments, ReadContext &reading, Command &value);

template <class T>
  requires std::is_integral_v<T> || std::is_enum_v<T>
bool read_value(Arguments &arguments, ReadContext &reading, T &value) {
  const bool chosen = reading.keyword->takes.kind == Argument::Kind::choice;
  const auto number = chosen ? read_choice(arguments, reading) : read_number(arguments, reading);
  if (number) value = static_cast<T>(*number);
  return number.has_value();
}

template <class Tag, class T>
bool read_value(Arguments &arguments, ReadContext &reading, base::Strong<Tag, T> &value) {
  const auto number = read_number(arguments, reading);
  if (number) value = base::Strong<Tag, T>{static_cast<T>(*number)};
  return number.has_value();
}

template <class Optional>
  requires is_optional<Optional>
bool read_value(Arguments &arguments, ReadContext &reading, Optional &value) {
  std::decay_t<decltype(*value)> read{};
  if (!read_value(arguments, reading, read)) return false;
  value = std::move(read);
  return true;
}

// Writers. Each appends the value as configuration text, and returns false if there is nothing to write.

void write_number(std::int64_t value, const Argument &argument, std::string &out);
bool write_choice(std::int64_t value, const Argument &argument, std::string &out);

bool write_value(bool value, const Argument &argument, std::string &out);
bool write_value(const base::Duration &value, const Argument &argument, std::string &out);
bool write_value(const std::string &value, const Argument &argument, std::string &out);
bool write_value(const std::vector<std::string> &value, const Argument &argument, std::string &out);
bool write_value(const base::IpAddress &value, const Argument &argument, std::string &out);
bool write_value(const base::HardwareAddress &value, const Argument &argument, std::string &out);
bool write_value(const Prefix &value, const Argument &argument, std::string &out);
bool write_value(const Broadcast &value, const Argument &argument, std::string &out);
bool write_value(const Weight &value, const Argument &argument, std::string &out);
bool write_value(const Identity &value, const Argument &argument, std::string &out);
bool write_value(const Command &value, const Argument &argument, std::string &out);

template <class T>
  requires std::is_integral_v<T> || std::is_enum_v<T>
bool write_value(const T &value, const Argument &argument, std::string &out) {
  const auto number = static_cast<std::int64_t>(value);
  if (argument.kind == Argument::Kind::choice) return write_choice(number, argument, out);
  write_number(number, argument, out);
  return true;
}

template <class Tag, class T>
bool write_value(const base::Strong<Tag, T> &value, const Argument &argument, std::string &out) {
  write_number(static_cast<std::int64_t>(value.value()), argument, out);
  return true;
}

template <class Optional>
  requires is_optional<Optional>
bool write_value(const Optional &value, const Argument &argument, std::string &out) {
  return value && write_value(*value, argument, out);
}

}  // namespace sempervivum::parser
