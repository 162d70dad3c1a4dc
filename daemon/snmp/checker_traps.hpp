/// The traps for a state change of a real server or a quorum. Pure.
#pragma once

#include <string>
#include <vector>

#include "checkers/service/effect.hpp"
#include "daemon/snmp/snmp_agent.hpp"

namespace sempervivum::daemon {

std::vector<SnmpTrap> traps_of(const checkers::ReportStateChange &change, const std::string &router_id);

}  // namespace sempervivum::daemon
