/// The runtime status of the services as plain values, for keepalivedctl and SNMP.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/check_failure.hpp"
#include "base/clock.hpp"
#include "base/rare.hpp"
#include "base/unsettled.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/service/server_overrides.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

/// A probe that could not run.
struct SkippedProbe {
  /// "TCP_CHECK: bind the socket: Cannot assign requested address"
  std::string why;
  base::Instant at;
  /// The check's bindto.
  std::optional<base::IpAddress> source;
};

struct ServerStatus {
  bool alive = true;
  /// The effective weight, after checks, SNMP and overrides.
  std::int32_t weight = 1;
  /// How many of its checks have failed.
  std::uint32_t failed = 0;
  /// When the server last came up or went down, or else when it was added.
  std::optional<base::Instant> since{};
  /// The reason of the first failing check: "TCP_CHECK: Connection refused".
  std::string why{};
  std::optional<base::CheckFailure> failure{};
  /// The operator's override, if any.
  base::Rare<RealServerOverride> admin_override{};
  /// The last probe of the first check that cannot run.
  base::Rare<SkippedProbe> skipped{};
  /// Why the state of one of its checks may not be the result of that check's present settings.
  std::optional<base::Unsettled> unsettled{};
};

struct ServiceStatus {
  bool quorum = true;
  /// Indexed as in the plan.
  std::vector<ServerStatus> servers;
};

struct Status {
  std::shared_ptr<const Plan> plan;
  std::vector<ServiceStatus> services;
  /// What the daemon has put into the IPVS table. It lacks the services whose changes are pending or have failed.
  netlink::IpvsTableState written{};
  /// The first change that the kernel has refused in each service, with the reason.
  std::map<netlink::IpvsServiceKey, std::string> refused{};
};

}  // namespace sempervivum::checkers
