/// The one record format: JSON, written from and read into structs that BOOST_DESCRIBE_STRUCT lists.
///
/// | C++ | JSON |
/// |---|---|
/// | described struct | object; the reader skips unknown keys, and missing members keep their default |
/// | enum | its name: that of BOOST_DESCRIBE_ENUM, or enum_name(value) for the first enum_count(value) values |
/// | integer, base::Strong | integer; the reader checks the range |
/// | double | plain decimal with at most six places |
/// | base::Duration, base::Instant | nanoseconds |
/// | string, class with to_string() and parse() | string; bytes that are not UTF-8 become U+FFFD |
/// | std::optional | null if empty |
/// | Omittable | no key if empty |
/// | std::vector, std::map | array, object |
#pragma once

#include <boost/describe/enum_from_string.hpp>
#include <boost/describe/enum_to_string.hpp>
#include <boost/json/value.hpp>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/clock.hpp"
#include "base/describe.hpp"
#include "base/omittable.hpp"
#include "daemon/api/json.hpp"
#include "parser/output/json.hpp"

namespace sempervivum::record {

using base::Omittable;

template <class T>
inline constexpr bool is_omittable = false;
template <class T>
inline constexpr bool is_omittable<Omittable<T>> = true;

template <class T>
concept Optional = requires(const T &value) { value.has_value(); };
template <class T>
concept StrongNumber = !Optional<T> && requires(const T &value) { T{value.value()}; };
template <class T>
concept Parsable = requires(std::string_view text) { T::parse(text)->to_string(); };
template <class T>
concept Text = std::is_enum_v<T> || Parsable<T> || std::convertible_to<T, std::string_view>;
template <class T>
concept Map = requires { typename T::mapped_type; };
template <class T>
concept List = requires(T &list) { list.emplace_back(); };

/// The string that stands for a value, without its quotes.
template <Text T>
std::string to_text(const T &value) {
  if constexpr (Parsable<T>)
    return value.to_string();
  else if constexpr (!std::is_enum_v<T>)
    return std::string{std::string_view{value}};
  else if constexpr (requires { enum_name(value); })
    return std::string{enum_name(value)};
  else
    return boost::describe::enum_to_string(value, "");
}

/// Returns false, and leaves `value` unchanged, if the text names no value of the type.
template <Text T>
bool from_text(std::string_view text, T &value) {
  if constexpr (Parsable<T>) {
    const auto parsed = T::parse(text);
    value = parsed.value_or(value);
    return parsed.has_value();
  } else if constexpr (!std::is_enum_v<T>) {
    value = T{text};
    return true;
  } else if constexpr (requires { enum_name(value); }) {
    for (std::size_t index = 0; index < enum_count(value); ++index) {
      if (enum_name(static_cast<T>(index)) != text) continue;
      value = static_cast<T>(index);
      return true;
    }
    return false;
  } else {
    return boost::describe::enum_from_string(std::string{text}.c_str(), value);
  }
}

/// Returns a finite number with one to six places, and never with an exponent.
std::string decimal_text(double value);

void write(parser::JsonWriter &json, double value);
void write(parser::JsonWriter &json, const boost::json::value &value);

template <class T>
void write(parser::JsonWriter &json, const T &value) {
  if constexpr (Text<T>) {
    json.string(record::to_text(value));
  } else if constexpr (std::same_as<T, bool>) {
    json.boolean(value);
  } else if constexpr (std::integral<T>) {
    json.raw(std::to_string(value));
  } else if constexpr (std::same_as<T, base::Duration>) {
    json.number(value.count());
  } else if constexpr (std::same_as<T, base::Instant>) {
    json.number(value.time_since_epoch().count());
  } else if constexpr (StrongNumber<T>) {
    json.number(value.value());
  } else if constexpr (Optional<T>) {
    if (value) return record::write(json, *value);
    json.raw("null");
  } else if constexpr (Map<T>) {
    json.begin_object();
    for (const auto &[key, mapped] : value) record::write(json.key(record::to_text(key)), mapped);
    json.end_object();
  } else if constexpr (List<T>) {
    json.begin_array();
    for (const auto &element : value) record::write(json, element);
    json.end_array();
  } else {
    json.begin_object();
    base::for_each_member(value, [&json]<class Member>(std::string_view name, const Member &member) {
      if constexpr (is_omittable<Member>)
        if (!member) return;
      record::write(json.key(name), member);
    });
    json.end_object();
  }
}

/// Reads as much as fits the type. Returns false if a part does not fit; that part keeps its default.
template <class T>
bool read(const boost::json::value &json, T &value);

template <class T>
bool read_number(const boost::json::value &json, T &value) {
  boost::system::error_code error;
  const auto number = json.to_number<T>(error);
  if (!error) value = number;
  return !error;
}

template <class T>
bool read_object(const boost::json::object &object, T &value) {
  bool fits = true;
  if constexpr (Map<T>) {
    for (const auto &member : object) {
      typename T::key_type key{};
      if (!record::from_text(member.key(), key) || !record::read(member.value(), value[key])) fits = false;
    }
  } else {
    base::for_each_member(value, [&](std::string_view name, auto &member) {
      const auto *found = object.if_contains(name);
      if (found == nullptr) return;
      if constexpr (Optional<std::remove_reference_t<decltype(member)>>)
        if (found->is_null()) member.reset();
      if (!found->is_null() && !record::read(*found, member)) fits = false;
    });
  }
  return fits;
}

template <class T>
bool read(const boost::json::value &json, T &value) {
  if constexpr (Text<T>) {
    return json.is_string() && record::from_text(json.get_string(), value);
  } else if constexpr (std::same_as<T, bool>) {
    if (json.is_bool()) value = json.get_bool();
    return json.is_bool();
  } else if constexpr (std::is_arithmetic_v<T>) {
    return read_number(json, value);
  } else if constexpr (std::same_as<T, base::Duration> || std::same_as<T, base::Instant>) {
    base::Duration::rep count = 0;
    if (!read_number(json, count)) return false;
    value = T{base::Duration{count}};
    return true;
  } else if constexpr (StrongNumber<T>) {
    auto number = value.value();
    const bool fits = read_number(json, number);
    value = T{number};
    return fits;
  } else if constexpr (Optional<T>) {
    if (json.is_null()) return true;
    const bool fits = record::read(json, value.emplace());
    if (!fits && !json.is_structured()) value.reset();
    return fits;
  } else if constexpr (List<T>) {
    if (!json.is_array()) return false;
    bool fits = true;
    value.clear();
    for (const auto &element : json.get_array()) fits = record::read(element, value.emplace_back()) && fits;
    return fits;
  } else {
    return json.is_object() && read_object(json.get_object(), value);
  }
}

/// Returns one line, including its line feed.
template <class T>
std::string to_json(const T &value) {
  parser::JsonWriter json{parser::JsonWriter::Layout::one_line};
  record::write(json, value);
  return json.take();
}

/// Reads a record that another version may have written: a member that does not fit keeps its default. Returns nothing
/// if the text is not a JSON object or, for a list, not an array.
template <class T>
std::optional<T> from_json(std::string_view text) {
  const auto json = read_json(text);
  if (List<T> ? !json.is_array() : !json.is_object()) return std::nullopt;
  T value{};
  record::read(json, value);
  return value;
}

}  // namespace sempervivum::record
