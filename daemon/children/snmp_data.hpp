/// Extracts from the configuration what SNMP reports about a process.
#pragma once

#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"
#include "daemon/snmp/process_snmp_data.hpp"

namespace sempervivum::daemon {

/// Updates the members of `snmp_data` that depend on DNS lookups.
void update_snmp_names(ProcessSnmpData &snmp_data, const Configuration &configuration);

ProcessSnmpData process_snmp_data(const Configuration &configuration, const Options &options);

/// Returns router_id, or else the host name.
std::string router_id(const Configuration &configuration);

/// Returns the address of the SNMP master agent.
std::string snmp_socket(const Configuration &configuration, const Options &options);

}  // namespace sempervivum::daemon
