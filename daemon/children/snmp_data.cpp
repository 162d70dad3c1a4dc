#include "daemon/children/snmp_data.hpp"

#include <unistd.h>

#include <array>

#include "daemon/options/runtime_paths.hpp"
#include "daemon/options/version.hpp"

namespace sempervivum::daemon {
namespace {

constexpr auto default_agentx_socket = "unix:/var/agentx/master";

std::string host_name(const ResolvedNames &names) {
  std::array<char, 256> buffer{};
  if (!names.host.empty() || gethostname(buffer.data(), buffer.size() - 1) != 0) return names.host;
  return buffer.data();
}

std::string mail_from(const parser::GlobalDefs &global, const ResolvedNames &names) {
  if (global.notification_email_from) return *global.notification_email_from;
  return global.notification_email.empty() ? std::string{} : names.user + "@" + names.host;
}

}  // namespace

std::string router_id(const Configuration &configuration) {
  return configuration.config.global.router_id.value_or(host_name(configuration.names));
}

void update_snmp_names(ProcessSnmpData &snmp_data, const Configuration &configuration) {
  snmp_data.router_id = router_id(configuration);
  snmp_data.mail_from = mail_from(configuration.config.global, configuration.names);
  snmp_data.mail_server = configuration.names.mail_server;
}

ProcessSnmpData process_snmp_data(const Configuration &configuration, const Options &options) {
  const auto &config = configuration.config;
  ProcessSnmpData snmp_data{.config = config,
                            .product = product_line(),
                            .net_namespace = network_namespace(options, config.process),
                            .router_id = {},
                            .mail_from = {},
                            .mail_server = {}};
  update_snmp_names(snmp_data, configuration);
  return snmp_data;
}

std::string snmp_socket(const Configuration &configuration, const Options &options) {
  return configuration.config.global.snmp.socket.value_or(options.snmp_socket.value_or(default_agentx_socket));
}

}  // namespace sempervivum::daemon
