/// The runtime state that keepalived_check.data shows. Services, servers and checks are indexed as in the plan.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checkers/plan/plan.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

struct CheckDetails {
  bool up = true;
  /// What the check adds to the configured weight.
  std::int64_t added_weight = 0;
  /// False while ha_suspend suspends the check.
  bool enabled = true;
  bool has_run = false;
  /// Consecutive failures that have not yet taken the check down.
  unsigned failures = 0;
  /// The last outcome; kept only for a script or a check that is down.
  base::Rare<Outcome> last{};
};

struct ServerDetails {
  bool alive = true;
  bool in_table = true;
  /// The server was there before the last reload, and had `previous_weight`.
  bool reloaded = false;
  std::int32_t previous_weight = 0;
  std::int32_t weight = 1;
  /// The weight before it is clamped to the range of IPVS.
  std::int64_t raw_weight = 1;
  std::vector<CheckDetails> checks{};
};

struct ServiceDetails {
  bool quorum = true;
  bool reloaded = false;
  /// How many servers the table has, the sorry server included.
  std::size_t destinations = 0;
  std::vector<ServerDetails> servers{};
};

struct Details {
  std::shared_ptr<const Plan> plan;
  std::vector<ServiceDetails> services{};
  /// The number in each tracked file, by its name.
  std::map<std::string, int> files{};
};

}  // namespace sempervivum::checkers
