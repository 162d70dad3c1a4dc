/// Computes the effective weight of a real server. Pure.
///
/// The base is the configured weight, or the one set through SNMP. A MISC_CHECK with misc_dynamic replaces it, and a
/// FILE_CHECK adds to it. An operator's override takes precedence over both.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/probes/probe.hpp"
#include "parser/model/common.hpp"

namespace sempervivum::checkers {

/// The administrative state of a server, which an operator can override. The terms follow HAProxy.
enum class AdminState : std::uint8_t {
  ready,
  /// The weight is 0: existing connections continue, and new ones go to other servers.
  drain,
  /// The server is removed from the IPVS table, which ends its connections.
  off,
};

/// "ready", "drain", "off"
std::string_view to_string(AdminState state);
std::optional<AdminState> admin_state(std::string_view word);

/// What a check adds to the configured weight.
constexpr std::int64_t added_weight(const Contribution &contribution, std::int32_t configured) {
  return contribution.amount - (contribution.replaces ? configured : 0);
}

/// What the number in a tracked file does to a server.
struct FileEffect {
  bool up = true;
  std::int64_t contribution = 0;

  bool operator==(const FileEffect &) const = default;
};
/// With weight 0, a non-zero number takes the server down (with `reverse`, zero does). Otherwise number times weight is
/// added to the server's weight, and a product of -2147483648 or less takes the server down.
FileEffect file_effect(std::int64_t number, const parser::Weight &weight);

/// Returns the weight for IPVS, within 0..2147483647. `added` is the sum over all checks.
std::int32_t real_server_weight(std::int32_t configured, std::int64_t added, AdminState state);

}  // namespace sempervivum::checkers
