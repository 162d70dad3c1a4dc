#include "parser/schema/values.hpp"

#include <algorithm>
#include <chrono>

#include "base/format.hpp"
#include "base/text.hpp"
#include "parser/grammar/atoms.hpp"
#include "parser/grammar/quoting.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

using Kind = Argument::Kind;

/// Whether a malformed number is accepted as its leading digits, or as 0 if it has none.
bool accepts_malformed(const Number &number, const Word &word, const ReadContext &reading) {
  const auto &takes = reading.keyword->takes;
  const bool lenient = reading.lenient || takes.kind == Kind::decimal || takes.kind == Kind::weight;
  const bool too_large = number.quality == Number::Quality::none && word.text.find_first_of("0123456789") == 0;
  const bool in_range = number.value >= takes.min && number.value <= takes.max;
  return lenient && in_range && !too_large && !takes.exact;
}

/// Returns what keepalived makes of a fractional time with trailing text, to which it adds no decimal places.
std::string_view keepalived_time_unit(const Argument &takes) {
  if (takes.kind != Kind::decimal || takes.places == 0) return {};
  return takes.places == 3 ? "; keepalived 2.4.3 takes the digits for milliseconds"
                           : "; keepalived takes the digits for microseconds";
}

/// Reports a malformed number, and returns whether the value may be used.
bool acceptable(const Number &number, const Word &word, const ReadContext &reading) {
  using Quality = Number::Quality;
  const auto &takes = reading.keyword->takes;
  if (number.quality == Quality::good) return true;
  if (word.text.empty() && takes.min <= 0) {
    reading.report_finding(FindingId::ignored_value, word.span,
                           base::format("the empty value of `{}` counts as 0", reading.name()));
    return true;
  }
  if (number.quality == Quality::too_many_places) {
    reading.report_finding(FindingId::too_many_places, word.span,
                           base::format("`{}` is rounded to {}", word.text, write_decimal(number.value, takes.places)),
                           base::format("at most {} decimal places", takes.places));
    return true;
  }
  if (accepts_malformed(number, word, reading) &&
      accept_leading_digits(word, write_decimal(number.value, takes.places), reading))
    return true;
  const bool has_unit = takes.kind == Kind::decimal && number.quality == Quality::trailing_text && takes.exact;
  auto help =
      has_unit ? "write the number alone; this value is not used" : base::format("expected {}", describe(takes));
  reading.report_finding(FindingId::bad_number, word.span,
                         base::format("`{}` is not a valid number for `{}`", word.text, reading.name()),
                         number_advice(word.text, takes, std::move(help)));
  return false;
}

std::string range_advice(std::int64_t value, const Keyword &row) {
  const auto &takes = row.takes;
  if (value == 0 && row.name == "retry") return "only a check accepts 0: move the line into each check";
  if (row.name == "priority" && takes.max == largest_priority.value() + 1 && value > takes.max)
    return base::format("at most {}; {} is for the owner of the addresses", largest_priority.value(), takes.max);
  // The largest weight that is read may still be refused later.
  const auto bound = std::clamp(value, takes.min, takes.max);
  const auto advised =
      takes.kind == Kind::weight ? std::clamp<std::int64_t>(bound, -largest_weight, largest_weight) : bound;
  return base::format("at {} {}", value < takes.min ? "least" : "most", write_decimal(advised, takes.places));
}

std::optional<std::int64_t> read_bounded(const Word &word, const Number &number, const ReadContext &reading) {
  const auto &takes = reading.keyword->takes;
  if (!acceptable(number, word, reading)) return std::nullopt;
  if (number.value >= takes.min && number.value <= takes.max) return number.value;
  if (number.value == 0 && reading.keyword->zero_is_default) {
    report_default_value(word, reading);
    return std::nullopt;
  }
  reading.report_finding(
      FindingId::out_of_range, word.span,
      base::format("`{}` must be within {}, not {}", reading.name(), describe_range(takes), word.text),
      range_advice(number.value, *reading.keyword));
  return std::nullopt;
}

std::chrono::nanoseconds unit_of(unsigned places) {
  std::int64_t nanoseconds = 1'000'000'000;
  for (unsigned i = 0; i < places; ++i) nanoseconds /= 10;
  return std::chrono::nanoseconds{nanoseconds};
}

/// Matches `ms`, `msec`, `millis` and the like.
bool names_milliseconds(std::string_view unit) {
  const auto lower = base::lower_case(unit);
  return lower.starts_with("ms") || lower.starts_with("milli");
}

/// Returns a time that is given in milliseconds in the unit of its keyword, rounded up.
std::int64_t from_milliseconds(std::string_view word, const Argument &takes) {
  const std::int64_t microseconds = read_decimal(word, 3).value;
  const std::int64_t unit = unit_of(takes.places) / std::chrono::microseconds{1};
  return microseconds / unit + (microseconds % unit > 0 ? 1 : 0);
}

/// Reads a decimal. A time in seconds that may have trailing text obeys the unit `ms`, also as a word of its own.
Number read_time(const Word &word, Arguments &arguments, const ReadContext &reading) {
  const auto &takes = reading.keyword->takes;
  auto number = takes.places > 0 ? read_decimal(word.text, takes.places) : read_integer(word.text);
  if (takes.shown != "SECONDS" || takes.exact || number.quality == Number::Quality::none) return number;
  const auto suffix = word.text.substr(std::min(word.text.find_first_not_of("+0123456789."), word.text.size()));
  const auto *next = arguments.peek();
  const bool has_unit_word = suffix.empty() && next != nullptr && names_milliseconds(next->text);
  if (!has_unit_word && !names_milliseconds(suffix)) return number;
  number.value = from_milliseconds(word.text, takes);
  if (!has_unit_word) return number;
  const auto seconds = write_decimal(number.value, takes.places);
  reading.report_finding(FindingId::read_otherwise, join(word.span, arguments.take()->span),
                         base::format("this time is taken as {} s; keepalived ignores the unit", seconds),
                         base::format("the value is in seconds: write `{}`", seconds));
  return number;
}

bool fits(const Word &word, const ReadContext &reading) {
  const auto &takes = reading.keyword->takes;
  const bool limited = takes.kind == Kind::word || takes.kind == Kind::interface;
  if (takes.kind == Kind::path && word.text.empty()) {
    reading.report_finding(takes.exact ? FindingId::bad_value : FindingId::ignored_value, word.span,
                           base::format("`{}` needs a path", reading.name()));
    return false;
  }
  if (!limited || word.text.size() <= static_cast<std::size_t>(takes.max)) return true;
  reading.report_finding(FindingId::too_long, word.span,
                         base::format("`{}` is longer than {} characters", word.text, takes.max));
  return false;
}

}  // namespace

const Word *require(Arguments &arguments, const ReadContext &reading) {
  const auto *word = arguments.take();
  if (!word) {
    reading.report_finding(reading.missing(), arguments.end_span(),
                           base::format("`{}` needs {}", reading.name(), describe(reading.keyword->takes)));
  }
  return word;
}

void ignore_rest(Arguments &arguments, const ReadContext &reading) {
  if (const auto *word = arguments.peek())
    reading.report_finding(FindingId::superfluous_word, word->span, "the rest of the line is ignored");
  arguments.take_all();
}

void report_default_value(const Word &word, const ReadContext &reading) {
  reading.report_finding(FindingId::default_value, word.span, base::format("0 is the default of `{}`", reading.name()),
                         "remove the line: keepalived complains about it");
}

void report_tolerated_word(const Word &word, std::string_view meant, const ReadContext &reading) {
  reading
      .report_finding(FindingId::tolerated, word.span,
                      base::format("keepalived complains about `{}`, and uses {} anyway", word.text, meant),
                      base::format("write `{}`", meant))
      .lower_to_note_if(true);
}

bool accept_leading_digits(const Word &word, std::string_view value, const ReadContext &reading) {
  if (reading.testing) return false;
  const auto &takes = reading.keyword->takes;
  const bool only_ends_statement = word.text == std::string{value} + ';' && keepalived_time_unit(takes).empty();
  reading
      .report_finding(FindingId::lenient_number, word.span,
                      base::format("`{}` is taken as {}{}", word.text, value, keepalived_time_unit(takes)),
                      number_advice(word.text, takes, "write the number alone; `-t` refuses this"))
      .lower_to_note_if(only_ends_statement);
  return true;
}

SourceSpan Arguments::last_span() const {
  if (words_.empty()) return {line_, 0, static_cast<std::uint32_t>(statement_.size())};
  return words_[at_ == 0 ? 0 : at_ - 1].span;
}

SourceSpan Arguments::end_span() const {
  const auto size = static_cast<std::uint32_t>(statement_.size());
  return {line_, 0, size};
}

std::optional<std::int64_t> read_number(Arguments &arguments, ReadContext &reading) {
  const auto *word = require(arguments, reading);
  if (!word) return std::nullopt;
  const auto &takes = reading.keyword->takes;
  for (const auto &choice : takes.choices)
    if (choice.word == word->text) return choice.value;
  if (takes.kind == Kind::decimal) return read_bounded(*word, read_time(*word, arguments, reading), reading);
  if (takes.kind == Kind::c_integer) return read_bounded(*word, read_c_integer(word->text), reading);
  return read_bounded(*word, read_integer(word->text), reading);
}

std::optional<std::int64_t> read_choice(Arguments &arguments, ReadContext &reading) {
  const auto &takes = reading.keyword->takes;
  const std::string_view given = takes.optional && arguments.empty() ? std::string_view{} : std::string_view{"?"};
  const auto *word = given.empty() ? nullptr : require(arguments, reading);
  if (!word && !given.empty()) return std::nullopt;
  const auto text = word ? word->text : std::string_view{};
  for (const auto &choice : takes.choices)
    if (choice.word.empty() ? !word
                            : choice.word == text || (takes.any_case && base::equal_ignoring_case(choice.word, text)))
      return choice.value;
  if (!word) return std::nullopt;
  // keepalived reads a choice of numbers as a number, which text may follow.
  const auto digits = text.substr(0, text.find_first_not_of("0123456789"));
  for (const auto &choice : takes.choices)
    if (!digits.empty() && choice.word == digits && accept_leading_digits(*word, digits, reading)) return choice.value;
  const auto all = words_of(takes.choices);
  const auto by_default = (reading.keyword->positional && reading.owner ? reading.owner : reading.keyword)->otherwise;
  if (base::equal_ignoring_case(text, by_default) && std::ranges::contains(all, by_default)) {
    report_tolerated_word(*word, by_default, reading);
    return std::nullopt;
  }
  auto help = choice_advice(text, all);
  reading.report_finding(FindingId::bad_word, word->span,
                         base::format("`{}` does not accept `{}`", reading.name(), text), std::move(help));
  return std::nullopt;
}

bool read_value(Arguments &arguments, ReadContext &reading, bool &value) {
  const auto kind = reading.keyword->takes.kind;
  if (kind == Kind::choice) {
    const auto chosen = read_choice(arguments, reading);
    if (chosen) value = *chosen != 0;
    return chosen.has_value();
  }
  if (kind == Kind::none || arguments.empty()) return value = true;
  const auto *word = arguments.take();
  const auto read = read_boolean(word->text);
  if (read) value = *read;
  if (!read)
    reading.report_finding(FindingId::bad_boolean, word->span,
                           base::format("`{}` takes true or false, not `{}`", reading.name(), word->text),
                           "true, on, yes; false, off, no (in lower case)");
  return read.has_value();
}

bool read_value(Arguments &arguments, ReadContext &reading, base::Duration &value) {
  const auto number = read_number(arguments, reading);
  if (number) value = *number * unit_of(reading.keyword->takes.places);
  return number.has_value();
}

bool read_value(Arguments &arguments, ReadContext &reading, std::string &value) {
  if (arguments.empty() && reading.keyword->takes.optional) {
    value.clear();
    return true;
  }
  const auto *word = require(arguments, reading);
  if (!word || !fits(*word, reading)) return false;
  value = word->text;
  return true;
}

bool read_value(Arguments &arguments, ReadContext &reading, std::vector<std::string> &value) {
  if (arguments.empty() && reading.keyword->takes.optional) {
    value.clear();
    return true;
  }
  const auto *word = require(arguments, reading);
  if (!word) return false;
  value.clear();
  for (; word; word = arguments.take()) value.emplace_back(word->text);
  return true;
}

std::optional<base::IpAddress> read_address(const Word &word, const ReadContext &reading) {
  const auto end =
      reading.keyword->takes.exact ? word.text.size() : std::min(word.text.find_first_of("/-"), word.text.size());
  const auto address = base::IpAddress::parse(word.text.substr(0, end));
  if (!address)
    reading.report_finding(
        FindingId::bad_address, word.span, base::format("`{}` is not an IP address", word.text),
        address_advice(word.text, *reading.keyword, "a numeric address such as 192.0.2.1 or 2001:db8::1"));
  else if (end < word.text.size())
    reading.report_finding(
        FindingId::superfluous_word, word.span,
        base::format("`{}` takes an address only; `{}` is ignored", reading.name(), word.text.substr(end)));
  return address;
}

bool read_value(Arguments &arguments, ReadContext &reading, base::IpAddress &value) {
  const auto *word = require(arguments, reading);
  const auto address = word ? read_address(*word, reading) : std::nullopt;
  if (address) value = *address;
  return address.has_value();
}

bool read_value(Arguments &arguments, ReadContext &reading, Prefix &value) {
  const auto *word = require(arguments, reading);
  if (!word) return false;
  const auto prefix = read_prefix(word->text);
  if (!prefix.address) {
    reading.report_finding(
        FindingId::bad_address, word->span, base::format("`{}` is not an IP address", word->text),
        address_advice(word->text, *reading.keyword, "an address such as 192.0.2.1/24 or 2001:db8::1/64"));
    return false;
  }
  value = {*prefix.address, prefix.length};
  if (!prefix.bad_length && !prefix.has_trailing_text) return true;
  if (!prefix.bad_length &&
      accept_leading_digits(*word, base::format("{}/{}", value.address.to_string(), *value.length), reading))
    return true;
  value.length = base::full_prefix(prefix.address->family());
  auto help = netmask_advice(word->text, word->text.substr(word->text.find('/') + 1));
  if (help.empty()) help = value_advice(word->text, base::format("at most {}", *value.length));
  reading.report_finding(FindingId::bad_address, word->span,
                         base::format("`{}` has a bad prefix length; {} is used", word->text, *value.length),
                         std::move(help));
  return true;
}

bool read_value(Arguments &arguments, ReadContext &reading, Broadcast &value) {
  const auto *word = arguments.peek();
  if (word && (word->text == "+" || word->text == "-")) {
    arguments.take();
    value.kind = word->text == "+" ? Broadcast::Kind::host_bits_set : Broadcast::Kind::host_bits_clear;
    return true;
  }
  value.kind = Broadcast::Kind::given;
  return read_value(arguments, reading, value.address);
}

bool read_value(Arguments &arguments, ReadContext &reading, Weight &value) {
  const auto number = read_number(arguments, reading);
  if (!number) return false;
  value = {static_cast<int>(*number), false};
  const auto *word = arguments.peek();
  if (!word) return true;
  if (word->text == "reverse" || word->text == "noreverse")
    value.reverse = word->text == "reverse";
  else
    reading.report_finding(FindingId::unknown_option, word->span,
                           base::format("`{}` is not an option of a weight", word->text), "`reverse` may follow");
  if (word->text == "noreverse" && !reading.keyword->takes.overrides)
    reading
        .report_finding(FindingId::tolerated, word->span, "keepalived does not know `noreverse` here",
                        "remove it: it is the default")
        .lower_to_note_if(true);
  arguments.take();
  return true;
}

void write_number(std::int64_t value, const Argument &argument, std::string &out) {
  if (write_choice(value, argument, out)) return;
  out += argument.kind == Kind::decimal ? write_decimal(value, argument.places) : std::to_string(value);
}

bool write_choice(std::int64_t value, const Argument &argument, std::string &out) {
  for (const auto &choice : argument.choices) {
    if (choice.value != value) continue;
    out += choice.word;
    return true;
  }
  return false;
}

bool write_value(bool value, const Argument &argument, std::string &out) {
  if (argument.kind == Kind::none) return value;
  if (argument.kind == Kind::choice) return write_choice(value, argument, out);
  out += value ? "true" : "false";
  return true;
}

bool write_value(const base::Duration &value, const Argument &argument, std::string &out) {
  out += write_decimal(value / unit_of(argument.places), argument.places);
  return true;
}

bool write_value(const std::string &value, const Argument &argument, std::string &out) {
  if (value.empty() && argument.optional) return true;
  out += quote_word(value);
  return true;
}

bool write_value(const std::vector<std::string> &value, const Argument &argument, std::string &out) {
  for (const auto &one : value) {
    if (&one != value.data()) out += ' ';
    out += quote_word(one);
  }
  return !value.empty() || argument.optional;
}

bool write_value(const base::IpAddress &value, const Argument &, std::string &out) {
  out += value.to_string();
  return true;
}

bool write_value(const base::HardwareAddress &value, const Argument &, std::string &out) {
  out += value.to_string();
  return true;
}

bool write_value(const Prefix &value, const Argument &, std::string &out) {
  out += value.address.to_string();
  if (value.length) out += base::format("/{}", *value.length);
  return true;
}

bool write_value(const Broadcast &value, const Argument &, std::string &out) {
  if (value.kind == Broadcast::Kind::given)
    out += value.address.to_string();
  else
    out += value.kind == Broadcast::Kind::host_bits_set ? '+' : '-';
  return true;
}

bool write_value(const Weight &value, const Argument &, std::string &out) {
  out += std::to_string(value.value);
  if (value.reverse) out += " reverse";
  return true;
}

}  // namespace sempervivum::parser
