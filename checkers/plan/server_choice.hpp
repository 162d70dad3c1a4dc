/// Finds a virtual server and one of its real servers by name. Pure.
///
/// It accepts the names used in the log ("[10.0.0.100]:tcp:443", "FWM 7", "[GROUP]:80") and the short forms
/// "10.0.0.100:443", "[2001:db8::1]:443" and GROUP. An address alone suffices if it is unambiguous.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>

#include "checkers/plan/plan.hpp"

namespace sempervivum::checkers {

/// Indices in the plan.
struct ServerIndex {
  std::size_t service = 0;
  std::size_t server = 0;

  bool operator==(const ServerIndex &) const = default;
};

/// The error is a message for the operator that suggests similar names.
std::expected<ServerIndex, std::string> find_server(const Plan &plan, std::string_view service,
                                                    std::string_view server);

/// Returns "10.0.0.100:443", or only the address if the port is 0.
std::string endpoint_text(const base::IpAddress &address, std::uint16_t port);

}  // namespace sempervivum::checkers
