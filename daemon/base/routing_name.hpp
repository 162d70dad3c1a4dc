/// The names in routes and rules that iproute2's files and protocols(5) map to numbers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace sempervivum::base {

/// A handover passes the names to another release in this order.
enum class RoutingNameKind : std::uint8_t { table, protocol, scope, realm, dsfield, group, ip_protocol };
inline constexpr std::size_t routing_name_kinds = std::to_underlying(RoutingNameKind::ip_protocol) + 1;

/// Returns whether a number of this kind is hexadecimal even without 0x. A name, such as EF, may then look like one.
constexpr bool is_always_hexadecimal(RoutingNameKind kind) { return kind == RoutingNameKind::dsfield; }

/// Returns the message for a name that was not found. `subject` is like "routing table isp", and `read_error` is empty
/// if the files of its kind could be read.
inline std::string unknown_routing_name(const std::string &subject, const std::string &read_error) {
  return read_error.empty() ? "there is no " + subject : "the " + subject + " is unknown: cannot " + read_error;
}

}  // namespace sempervivum::base
