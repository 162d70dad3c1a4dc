/// Helpers shared by the tables of routes and rules.
#pragma once

#include <algorithm>
#include <array>

#include "base/format.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/schema/fields.hpp"
#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

/// Reports an invalid value and returns false.
inline bool report_bad_value(const Word &word, ReadContext &reading) {
  reading.report_finding(FindingId::bad_value, word.span,
                         base::format("`{}` cannot be {}", reading.keyword->name, word.text),
                         base::format("expected {}", describe(reading.keyword->takes)));
  return false;
}

constexpr Keyword text(std::string_view name, std::string_view shown, Binding fills, std::string_view help) {
  return value(name, word(shown), fills, help);
}
constexpr Keyword number(std::string_view name, std::int64_t max, Binding fills, std::string_view help) {
  return value(name, integer(0, max), fills, help);
}
template <auto Member>
bool write_uint64(const void *object, const Keyword &, std::string &out) {
  const auto &value = member_of<Member>(object);
  if (value) out += std::to_string(*value);
  return value.has_value();
}

/// An unsigned number of 64 bits in C notation.
template <auto Member>
bool read_uint64(void *object, Arguments &arguments, ReadContext &reading) {
  const auto *word = require(arguments, reading);
  if (!word) return false;
  const auto value = read_unsigned(word->text);
  if (!value) return report_bad_value(*word, reading);
  member_of<Member>(object) = value;
  return true;
}
template <auto Member>
constexpr Binding uint64_value{&read_uint64<Member>, &write_uint64<Member>};

/// A number within the row's limits, kept as it is written.
template <auto Member>
bool read_number_text(void *object, Arguments &arguments, ReadContext &reading) {
  const auto *word = arguments.peek();
  if (!read_number(arguments, reading)) return false;
  member_of<Member>(object) = std::string{word->text};
  return true;
}
template <auto Member>
constexpr Binding number_text{&read_number_text<Member>, member<Member>.write};

constexpr Keyword track_group_row(Binding fills) {
  return once(value("track_group", word("NAME"), fills,
                    "It is not restored while all instances of this track_group are in FAULT state."));
}

}  // namespace sempervivum::parser
