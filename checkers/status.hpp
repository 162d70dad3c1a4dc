/// What managers are shown of services at work, as plain values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/rare.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/server_orders.hpp"

namespace sempervivum::checkers {

struct ServerStatus {
  bool alive = true;
  /// The weight in force: with what checks, SNMP and operators have made of the configured one.
  std::int32_t weight = 1;
  /// How many of its checks have failed.
  std::uint32_t failed = 0;
  /// When it came up or went down last, or else when it was first known.
  std::optional<base::Instant> since{};
  /// "TCP_CHECK: Connection refused": what the first of the failing checks said.
  std::string why{};
  /// What an operator has said of it.
  base::Rare<ServerOrder> order{};
};

struct ServiceStatus {
  bool quorum = true;
  /// By the places of the plan.
  std::vector<ServerStatus> servers;
};

struct Status {
  std::shared_ptr<const Plan> plan;
  std::vector<ServiceStatus> services;
};

}  // namespace sempervivum::checkers
