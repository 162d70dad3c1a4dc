/// What `doctor` has collected about the virtual servers of this host. Plain values.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/plan/plan.hpp"
#include "daemon/ctl/doctor/connections.hpp"

namespace sempervivum::ctl {

struct ExaminedService {
  checkers::ServicePlan plan{};
  /// One of its addresses is local, so clients can reach IPVS here. It is false for a firewall mark.
  bool has_address = false;
  /// It has `protocol UDP`, or that default, and so its servers may never reply.
  bool is_udp = false;
};

/// What this host knows about the address of a real server.
struct ServerFacts {
  bool is_local = false;
  /// The sysctl that is 0, and that keeps the kernel from forwarding the server's replies; empty if there is none.
  std::string forwarding_switch{};
  /// Its entry in the ARP cache, or empty.
  std::string hardware{};
};

/// One reading of the kernel's tables.
struct IpvsReading {
  /// Only the services of the configuration.
  std::map<netlink::IpvsServiceKey, std::vector<netlink::IpvsDestinationReport>> services{};
  /// Empty if that table cannot be read.
  std::optional<std::vector<IpvsConnection>> connections{};
};

struct DirectorEvidence {
  /// Empty if the host is no director.
  std::vector<ExaminedService> services{};
  std::map<base::IpAddress, ServerFacts> servers{};
  /// Why IPVS could not be read. If it is set, both readings are empty.
  std::optional<std::string> unread{};
  IpvsReading first{};
  IpvsReading second{};
  /// The time from the end of the first reading to the start of the second.
  base::Duration apart{};
};

}  // namespace sempervivum::ctl
