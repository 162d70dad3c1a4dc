#include "bfd/packet.hpp"

#include <boost/endian/conversion.hpp>
#include <optional>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::bfd {
namespace {

constexpr unsigned version = 1;

constexpr std::array<std::string_view, 4> state_names{"AdminDown", "Down", "Init", "Up"};

constexpr std::array<std::string_view, 9> diagnostic_names{"No Diagnostic",
                                                           "Control Detection Time Expired",
                                                           "Echo Function Failed",
                                                           "Neighbor Signaled Session Down",
                                                           "Forwarding Plane Reset",
                                                           "Path Down",
                                                           "Concatenated Path Down",
                                                           "Administratively Down",
                                                           "Reverse Concatenated Path Down"};

/// One row per RejectReason.
constexpr std::array<std::string_view, reject_reason_count> reject_texts{
    "Packet is too small: {} bytes",
    "Packet size mismatch: length field: {} bytes, buffer size: {} bytes",
    "Packet is of unsupported version: {}",
    "Packet 'detection multiplier' field is zero",
    "Packet has 'multipoint' flag",
    "Packet 'my discriminator' field is zero",
    "Packet 'your discriminator' field is zero and 'state' field is not Down or AdminDown",
    "Packet has both poll and final  flags set",
    "Packet has invalid 'diag' field: {}",
    "auth bit is set, but no authentication  is in use",
    "session is not found - your discriminator field is 0x{:08x}",
    "Packet ttl({}) < {} - discarding"};

// The second byte: state in its upper two bits, then the flags.
constexpr unsigned poll_flag = 0x20;
constexpr unsigned final_flag = 0x10;
constexpr unsigned authentication_flag = 0x04;
constexpr unsigned demand_flag = 0x02;
constexpr unsigned multipoint_flag = 0x01;

using Bytes = std::span<const std::byte>;

unsigned byte_at(Bytes bytes, std::size_t at) { return std::to_integer<unsigned>(bytes[at]); }

std::uint32_t number_at(Bytes bytes, std::size_t at) {
  return boost::endian::load_big_u32(reinterpret_cast<const unsigned char *>(bytes.subspan(at, 4).data()));
}

void put_number(std::span<std::byte> bytes, std::size_t at, std::uint32_t value) {
  boost::endian::store_big_u32(reinterpret_cast<unsigned char *>(bytes.subspan(at, 4).data()), value);
}

void put_interval(std::span<std::byte> bytes, std::size_t at, std::chrono::microseconds interval) {
  put_number(bytes, at, static_cast<std::uint32_t>(interval.count()));
}

/// Validates a datagram of at least `packet_size` bytes.
std::optional<Reject> find_fault(Bytes bytes) {
  const auto flags = byte_at(bytes, 1);
  const auto length = byte_at(bytes, 3);
  const auto state = static_cast<State>(flags >> 6U);
  if (length < packet_size || length > bytes.size())
    return Reject{RejectReason::wrong_length, length, static_cast<std::uint32_t>(bytes.size())};
  if (byte_at(bytes, 0) >> 5U != version) return Reject{RejectReason::wrong_version, byte_at(bytes, 0) >> 5U};
  if (byte_at(bytes, 2) == 0) return Reject{RejectReason::no_multiplier};
  if ((flags & multipoint_flag) != 0) return Reject{RejectReason::multipoint};
  if (number_at(bytes, 4) == 0) return Reject{RejectReason::no_my_discriminator};
  if (number_at(bytes, 8) == 0 && (state == State::init || state == State::up))
    return Reject{RejectReason::no_your_discriminator};
  if ((flags & poll_flag) != 0 && (flags & final_flag) != 0) return Reject{RejectReason::poll_and_final};
  const auto diagnostic = byte_at(bytes, 0) & 0x1fU;
  if (diagnostic >= diagnostic_names.size()) return Reject{RejectReason::wrong_diagnostic, diagnostic};
  if ((flags & authentication_flag) != 0) return Reject{RejectReason::authenticated};
  return std::nullopt;
}

}  // namespace

std::string_view to_string(State state) { return state_names[std::to_underlying(state)]; }

std::string_view to_string(Diagnostic diagnostic) { return diagnostic_names[std::to_underlying(diagnostic)]; }

std::string to_string(const Reject &reject) {
  return base::format(base::runtime(reject_texts[std::to_underlying(reject.reason)]), reject.found, reject.expected);
}

std::array<std::byte, packet_size> encode(const Packet &packet) {
  std::array<std::byte, packet_size> bytes{};
  bytes[0] = static_cast<std::byte>(version << 5U | static_cast<unsigned>(packet.diagnostic));
  bytes[1] = static_cast<std::byte>(static_cast<unsigned>(packet.state) << 6U | (packet.poll ? poll_flag : 0U) |
                                    (packet.final ? final_flag : 0U) | (packet.demand ? demand_flag : 0U));
  bytes[2] = std::byte{packet.multiplier};
  bytes[3] = std::byte{packet_size};
  put_number(bytes, 4, packet.my_discriminator);
  put_number(bytes, 8, packet.your_discriminator);
  put_interval(bytes, 12, packet.desired_min_tx);
  put_interval(bytes, 16, packet.required_min_rx);
  return bytes;
}

std::expected<Packet, Reject> decode(Bytes datagram) {
  if (datagram.size() < packet_size)
    return std::unexpected(Reject{RejectReason::too_short, static_cast<std::uint32_t>(datagram.size())});
  if (const auto fault = find_fault(datagram)) return std::unexpected(*fault);
  const auto flags = byte_at(datagram, 1);
  return Packet{.diagnostic = static_cast<Diagnostic>(byte_at(datagram, 0) & 0x1fU),
                .state = static_cast<State>(flags >> 6U),
                .poll = (flags & poll_flag) != 0,
                .final = (flags & final_flag) != 0,
                .demand = (flags & demand_flag) != 0,
                .multiplier = static_cast<std::uint8_t>(byte_at(datagram, 2)),
                .my_discriminator = number_at(datagram, 4),
                .your_discriminator = number_at(datagram, 8),
                .desired_min_tx = std::chrono::microseconds{number_at(datagram, 12)},
                .required_min_rx = std::chrono::microseconds{number_at(datagram, 16)}};
}

}  // namespace sempervivum::bfd
