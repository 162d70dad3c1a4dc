/// Parses single values: numbers, booleans and addresses.
///
/// Each function reads a whole word. A number has no suffix, and is decimal unless its function says otherwise.
/// Trailing text is distinguished from "not a number", because keepalived accepts it except with `-t`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/address.hpp"

namespace sempervivum::parser {

struct Number {
  enum class Quality : std::uint8_t { good, trailing_text, too_many_places, none };
  Quality quality = Quality::none;
  /// The integer, or a decimal in units of its last place.
  std::int64_t value = 0;
};

Number read_integer(std::string_view word);
/// Reads C notation: the prefix 0x means hexadecimal and 0 octal.
Number read_c_integer(std::string_view word);
/// Like read_c_integer(), for unsigned 64-bit values. Returns nullopt if the word is not such a number.
std::optional<std::uint64_t> read_unsigned(std::string_view word);
/// A decimal with up to `places` places, rounded half up when there are more.
Number read_decimal(std::string_view word, unsigned places);
/// Formats a value in units of the last of `places` places as the shortest decimal, such as "2.5".
std::string write_decimal(std::int64_t value, unsigned places);

/// Accepts true, on, yes and false, off, no.
std::optional<bool> read_boolean(std::string_view word);

/// ADDRESS[/LENGTH]
struct PrefixText {
  std::optional<base::IpAddress> address;
  std::optional<std::uint8_t> length;
  /// The length is no number within the family's range, and `length` is not set.
  bool bad_length = false;
  /// Other text follows the digits of the length.
  bool has_trailing_text = false;
};
PrefixText read_prefix(std::string_view word);

/// Octets in hexadecimal separated by colons; 5 to 20 of them.
std::optional<base::HardwareAddress> read_hardware_address(std::string_view word);

}  // namespace sempervivum::parser
