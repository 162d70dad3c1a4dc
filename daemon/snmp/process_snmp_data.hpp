/// The `global` subtree of KEEPALIVED-MIB, which both the VRRP and the checker process can serve. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/address.hpp"
#include "daemon/snmp/snmp_value.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// The data that is constant until the next reload.
struct ProcessSnmpData {
  parser::Config config;
  /// "Keepalived v2.2.7 (...)"
  std::string product;
  std::string net_namespace;
  std::string router_id;
  std::string mail_from;
  std::optional<base::IpAddress> mail_server;
};

void fill_process(const ProcessSnmpData &snmp_data, const Oid &root, SnmpRows &rows);

namespace snmp_roots {
inline constexpr std::string_view global = "1.3.6.1.4.1.9586.100.5.1";
}  // namespace snmp_roots

}  // namespace sempervivum::daemon
