/// DNS_CHECK sends a query over UDP and expects an answer without an error (RFC 1035 section 4). This header has the
/// pure parts; probe.hpp declares the probe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace sempervivum::checkers {

/// Encodes a query with recursion desired; "." is the root. Returns nothing for an invalid name: one with an empty
/// label, a label of more than 63 bytes, or more than 255 bytes in all.
std::optional<std::vector<std::byte>> encode_question(std::uint16_t id, std::string_view name, std::uint16_t type);

struct DnsAnswer {
  enum class Kind : std::uint8_t {
    good,
    /// The server returned an error; `code` is its RCODE.
    refused,
    /// Not an answer to this query: another id, not a response, or too short.
    foreign,
  };
  Kind kind = Kind::good;
  unsigned code = 0;

  bool operator==(const DnsAnswer &) const = default;
};

/// Evaluates only the header: id, response bit and RCODE.
DnsAnswer evaluate_dns_answer(std::span<const std::byte> message, std::uint16_t id);

}  // namespace sempervivum::checkers
