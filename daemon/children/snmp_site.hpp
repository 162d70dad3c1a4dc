/// Extracts from the configuration what SNMP reports about a process.
#pragma once

#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"
#include "daemon/snmp/process_snmp_data.hpp"

namespace sempervivum::daemon {

/// Updates the members of `site` that depend on DNS lookups.
void update_site_names(ProcessSnmpData &site, const Configuration &configuration);

ProcessSnmpData process_site(const Configuration &configuration, const Options &options);

/// Returns router_id, or else the host name.
std::string router_id(const Configuration &configuration);

/// Returns the address of the SNMP master agent.
std::string snmp_socket(const Configuration &configuration, const Options &options);

}  // namespace sempervivum::daemon
