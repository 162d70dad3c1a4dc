/// From the configuration to what SNMP needs to know of a process.
#pragma once

#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"
#include "daemon/snmp/process_site.hpp"

namespace sempervivum::daemon {

/// What of a site name servers know.
void show_names(ProcessSite &site, const Configuration &configuration);

ProcessSite process_site(const Configuration &configuration, const Options &options);

/// router_id, or else the host's name.
std::string router_id(const Configuration &configuration);

/// The master agent's address.
std::string snmp_socket(const Configuration &configuration, const Options &options);

}  // namespace sempervivum::daemon
