/// Encodes, decodes and validates BFD control packets (RFC 5880 section 4.1). It does no I/O.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace sempervivum::bfd {

enum class State : std::uint8_t { admin_down, down, init, up };
/// Returns the name used in the log and the dump, such as "AdminDown".
std::string_view to_string(State state);

/// The reason why a session last went down.
enum class Diagnostic : std::uint8_t {
  none,
  detection_time_expired,
  echo_failed,
  neighbor_signaled_down,
  forwarding_plane_reset,
  path_down,
  concatenated_path_down,
  administratively_down,
  reverse_concatenated_path_down,
};
std::string_view to_string(Diagnostic diagnostic);

struct Packet {
  Diagnostic diagnostic = Diagnostic::none;
  State state = State::down;
  bool poll = false;
  bool final = false;
  bool demand = false;
  std::uint8_t multiplier = 1;
  std::uint32_t my_discriminator = 0;
  std::uint32_t your_discriminator = 0;
  std::chrono::microseconds desired_min_tx{};
  std::chrono::microseconds required_min_rx{};

  bool operator==(const Packet &) const = default;
};

/// The size without an authentication section. Authentication is not supported.
inline constexpr std::size_t packet_size = 24;
std::array<std::byte, packet_size> encode(const Packet &packet);

/// The reasons to discard a packet (section 6.8.6), in the order in which they are checked.
enum class RejectReason : std::uint8_t {
  too_short,
  wrong_length,
  wrong_version,
  no_multiplier,
  multipoint,
  no_my_discriminator,
  no_your_discriminator,
  poll_and_final,
  wrong_diagnostic,
  authenticated,
  no_session,
  ttl_too_low,
};
inline constexpr std::size_t reject_reason_count = std::to_underlying(RejectReason::ttl_too_low) + 1;

struct Reject {
  RejectReason reason = RejectReason::too_short;
  /// The received and the expected value, if the reason has any.
  std::uint32_t found = 0;
  std::uint32_t expected = 0;

  bool operator==(const Reject &) const = default;
};
/// Returns keepalived's message, such as "Packet is of unsupported version: 3".
std::string to_string(const Reject &reject);

/// `datagram` is the whole UDP payload.
std::expected<Packet, Reject> decode(std::span<const std::byte> datagram);

}  // namespace sempervivum::bfd
