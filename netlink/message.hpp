/// Parses netlink messages as views into a buffer.
///
/// The functions are pure. Each takes one message or attribute off the front of a view and leaves the rest. Every
/// length is checked before use, and an error leaves the view unchanged. No alignment is assumed. Numbers are in host
/// byte order, and addresses inside attributes in network byte order.
///
/// libmnl's parser is not used, because it needs an aligned buffer, and its iterators take a wrong length for the end
/// of the data. These functions report that error, and the fuzzers netlink and ipvs run them.
///
/// The layout (netlink(7)) is a header of 16 bytes, a family header (ifinfomsg, ifaddrmsg …), and attributes of 4 + n
/// bytes, each padded to a multiple of 4.
#pragma once

#include <boost/endian/conversion.hpp>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <expected>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

#include "base/address.hpp"

namespace sempervivum::netlink {

using Bytes = std::span<const std::byte>;

enum class ParseError : std::uint8_t {
  truncated,   // fewer bytes than a header or a stated length needs
  bad_length,  // a stated length shorter than its own header
  bad_value,   // an attribute of the wrong size or content for its type
  wrong_type,  // not the kind of message the parser reads
};

template <class T>
using Parsed = std::expected<T, ParseError>;

struct Message {
  std::uint16_t type = 0;
  std::uint16_t flags = 0;
  std::uint32_t sequence = 0;
  /// The port of the requester: ours in a reply; that of any process, or 0, in a notification.
  std::uint32_t port = 0;
  /// Family header and attributes.
  Bytes payload;

  bool operator==(const Message &other) const;
};

struct Attribute {
  /// Without the NLA_F_NESTED and NLA_F_NET_BYTEORDER bits.
  std::uint16_t type = 0;
  Bytes value;
};

/// Takes the first message off `datagram`.
Parsed<Message> take_message(Bytes &datagram);

/// Takes the first attribute off `attributes`.
Parsed<Attribute> take_attribute(Bytes &attributes);

/// Calls `visit(const Attribute &)`, which returns Parsed<void>, for each one;
/// stops at the first error. Trailing padding shorter than an attribute's
/// header is tolerated, as the kernel and libmnl do.
template <class Visit>
Parsed<void> for_each_attribute(Bytes attributes, Visit &&visit);

/// Calls `reader.take()` for each attribute and returns `reader.finish()`.
template <class Reader>
auto read_attributes(Bytes attributes, Reader reader) -> decltype(reader.finish());
/// Calls `take` for each attribute to update `value`, and returns the result.
template <class T>
Parsed<T> read_attributes(Bytes attributes, T value,
                          Parsed<void> (*take)(const Attribute &, std::type_identity_t<T> &));

/// Rounds a length up to the boundary at which the next message, attribute or next hop begins.
std::size_t aligned(std::size_t length);

/// Takes a family header or another plain struct off the front.
template <class T>
Parsed<T> take(Bytes &bytes);

/// Reads a value that has exactly the size of T.
template <class T>
Parsed<T> read(Bytes value);

/// These store a parsed value in their last argument, or return the error.
template <class From, class To>
Parsed<void> assign(const Parsed<From> &from, To &to);
template <class T>
Parsed<void> read_into(Bytes value, T &target);
/// Reads a number in network byte order.
template <class T>
Parsed<void> read_big_endian(Bytes value, T &target);
/// Reads one byte; any value but 0 is true.
template <class Flag>
Parsed<void> read_flag(Bytes value, Flag &flag);

/// Reads a string with or without its terminating zero. The result is a view into `value`.
std::string_view read_text(Bytes value);

/// Reads an interface name.
Parsed<void> read_name(Bytes value, std::string &name);
/// The value must have exactly 4 bytes (IPv4) or 16 (IPv6).
Parsed<base::IpAddress> read_address(base::Family family, Bytes value);

/// AF_INET and AF_INET6 only.
std::optional<base::Family> family_of(std::uint8_t socket_family);

/// An NLMSG_ERROR message: the result of one request.
struct Ack {
  std::uint32_t sequence = 0;
  /// errno; 0 is success.
  int code = 0;
  /// A view of the kernel's error text (NETLINK_EXT_ACK); often empty.
  std::string_view text;
};
Parsed<Ack> parse_ack(const Message &message);
/// Returns the errno of an NLMSG_DONE, or 0 for success.
int code_of_done(const Message &message);

// Templates.

template <class T>
Parsed<T> take(Bytes &bytes) {
  static_assert(std::is_trivially_copyable_v<T>);
  if (bytes.size() < sizeof(T)) return std::unexpected(ParseError::truncated);
  T value;
  std::memcpy(&value, bytes.data(), sizeof(T));
  bytes = bytes.subspan(sizeof(T));
  return value;
}

template <class T>
Parsed<T> read(Bytes value) {
  if (value.size() != sizeof(T)) return std::unexpected(ParseError::bad_value);
  return take<T>(value);
}

template <class From, class To>
Parsed<void> assign(const Parsed<From> &from, To &to) {
  return from.transform([&to](const From &value) { to = To{value}; });
}

template <class T>
Parsed<void> read_into(Bytes value, T &target) {
  return assign(read<T>(value), target);
}

template <class T>
Parsed<void> read_big_endian(Bytes value, T &target) {
  const auto done = read_into(value, target);
  target = boost::endian::big_to_native(target);
  return done;
}

template <class Flag>
Parsed<void> read_flag(Bytes value, Flag &flag) {
  std::uint8_t number = 0;
  const auto done = read_into(value, number);
  if (done) flag = number != 0;
  return done;
}

template <class Visit>
Parsed<void> for_each_attribute(Bytes attributes, Visit &&visit) {
  constexpr std::size_t header_size = 4;
  while (attributes.size() >= header_size) {
    const auto attribute = take_attribute(attributes);
    if (!attribute) return std::unexpected(attribute.error());
    if (const Parsed<void> visited = visit(*attribute); !visited) return visited;
  }
  return {};
}

template <class Reader>
auto read_attributes(Bytes attributes, Reader reader) -> decltype(reader.finish()) {
  const auto walked =
      for_each_attribute(attributes, [&reader](const Attribute &attribute) { return reader.take(attribute); });
  if (!walked) return std::unexpected(walked.error());
  return reader.finish();
}

template <class T>
Parsed<T> read_attributes(Bytes attributes, T value,
                          Parsed<void> (*take)(const Attribute &, std::type_identity_t<T> &)) {
  const auto walked =
      for_each_attribute(attributes, [&](const Attribute &attribute) { return take(attribute, value); });
  if (!walked) return std::unexpected(walked.error());
  return value;
}

}  // namespace sempervivum::netlink
