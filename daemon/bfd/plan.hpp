/// Converts the configured BFD instances into the settings of their sessions. It does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "bfd/session.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::bfd {

inline constexpr std::uint16_t single_hop_port = 3784;  // RFC 5881
inline constexpr std::uint16_t multihop_port = 4784;    // RFC 5883

struct SessionPlan {
  std::string name;
  base::IpAddress neighbor;
  /// The interface of a link-local neighbour. If it is empty, the route decides.
  std::string interface{};
  std::optional<base::IpAddress> source{};
  Timing timing{};
  std::uint8_t ttl = 255;
  /// Packets with a lower TTL are discarded. 0 accepts any.
  std::uint8_t min_accepted_ttl = 255;
  std::uint16_t port = single_hop_port;
  /// The processes that receive the session's events.
  bool for_vrrp = true;
  bool for_checkers = true;

  /// Whether both describe the same session. The intervals may differ.
  bool is_same(const SessionPlan &other) const {
    return neighbor == other.neighbor && interface == other.interface && source == other.source && port == other.port &&
           ttl == other.ttl;
  }
  bool operator==(const SessionPlan &) const = default;
};

std::vector<SessionPlan> make_plan(const std::vector<parser::BfdInstance> &instances);

}  // namespace sempervivum::bfd
