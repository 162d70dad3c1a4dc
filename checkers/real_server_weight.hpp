/// Where a real server's weight is decided. Pure.
///
/// It is the configured one, or the one that SNMP has set since, with what checks make of it:
/// MISC_CHECK with misc_dynamic puts another in its place, FILE_CHECK adds to it. What an operator
/// says counts more than all of that.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/probes/probe.hpp"
#include "parser/model/common.hpp"

namespace sempervivum::checkers {

/// What an operator has said of a server, in HAProxy's words.
enum class AdminState : std::uint8_t {
  ready,
  /// Weight 0: connections go on, new ones go elsewhere.
  drain,
  /// Not in the kernel's table: connections end.
  off,
};

/// "ready", "drain", "off"
std::string_view to_word(AdminState state);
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
/// Weight 0: any other number than 0 is down (reverse: 0 is). Else number times weight is added to
/// the server's; at the lowest there is, it is down.
FileEffect file_effect(std::int64_t number, const parser::Weight &weight);

/// The weight IPVS gets, within 0 .. 2147483647. `added`: by all checks together.
std::int32_t real_server_weight(std::int32_t configured, std::int64_t added, AdminState state);

}  // namespace sempervivum::checkers
