// The `global` subtree of KEEPALIVED-MIB: the scalars of the process, and the mail recipients.
#include "daemon/host/smtp_defaults.hpp"
#include "daemon/snmp/process_snmp_data.hpp"
#include "daemon/snmp/snmp_value.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;

Cell server_address(const ProcessSnmpData &snmp_data) {
  return address_bytes(snmp_data.mail_server.value_or(base::IpAddress::any(base::Family::ipv4)));
}

/// keepalived 2.2.7 returns ipv6(2) if no mail server is configured.
Cell server_type(const ProcessSnmpData &snmp_data) {
  const auto &server = snmp_data.mail_server;
  return server ? address_type(server->family()) : 2;
}

const parser::GlobalDefs &global(const ProcessSnmpData &snmp_data) { return snmp_data.config.global; }

/// on(1), off(2), unset(3)
Cell choice(const std::optional<bool> &value) { return value ? truth_value(*value) : 3; }

Cell flush_on_stop(const ProcessSnmpData &snmp_data) {
  switch (global(snmp_data).lvs_flush_on_stop) {
    case parser::FlushOnStop::everything: return 1;
    case parser::FlushOnStop::no: return 2;
    case parser::FlushOnStop::virtual_servers: break;
  }
  return 3;
}

constexpr auto daemon_columns = std::to_array<Column<ProcessSnmpData>>({
    {1, octets, [](const auto &snmp_data) { return snmp_data.product; }},
    {2, octets, [](const auto &snmp_data) { return snmp_data.router_id; }},
    {4, integer, [](const auto &snmp_data) { return global(snmp_data).snmp.traps; }},
    {5, integer, [](const auto &) { return 1; }},
    {6, integer, [](const auto &snmp_data) { return global(snmp_data).lvs_flush; }},
    {7, integer, [](const auto &) { return 1; }},
    {8, octets, [](const auto &snmp_data) { return snmp_data.net_namespace; }},
    {9, integer, [](const auto &snmp_data) { return global(snmp_data).dbus.enable; }},
    {10, integer,
     [](const auto &snmp_data) { return global(snmp_data).dynamic_interfaces != parser::DynamicInterfaces::no; }},
    {11, integer, flush_on_stop},
});

constexpr auto mail_columns = std::to_array<Column<ProcessSnmpData>>({
    {1, integer, server_type},
    {2, octets, server_address},
    {3, gauge,
     [](const auto &snmp_data) -> Cell {
       const auto timeout = global(snmp_data).smtp_connect_timeout;
       return timeout ? seconds(*timeout) : snmp_data.mail_server ? seconds(default_smtp_timeout) : 0;
     }},
    {4, octets, [](const auto &snmp_data) { return if_any(snmp_data.mail_from); }},
    {6, gauge,
     [](const auto &snmp_data) -> Cell {
       const auto port = global(snmp_data).smtp_server_port;
       return port ? *port : snmp_data.mail_server ? default_smtp_port : 0;
     }},
    {7, integer, [](const auto &snmp_data) { return !global(snmp_data).no_email_faults; }},
    {8, integer, [](const auto &snmp_data) { return choice(global(snmp_data).smtp_alert); }},
    {9, integer, [](const auto &snmp_data) { return choice(global(snmp_data).smtp_alert_vrrp); }},
    {10, integer, [](const auto &snmp_data) { return choice(global(snmp_data).smtp_alert_checker); }},
});

constexpr auto mail_address_columns = std::to_array<Column<std::string>>({
    {2, octets, [](const auto &address) { return address; }},
});

}  // namespace

void fill_process(const ProcessSnmpData &snmp_data, const Oid &root, SnmpRows &rows) {
  put_row(rows, root, daemon_columns, {0}, snmp_data);
  put_row(rows, root + Oid{3}, mail_columns, {0}, snmp_data);
  std::uint32_t index = 0;
  for (const auto &address : global(snmp_data).notification_email)
    put_row(rows, root + Oid{3, 5, 1}, mail_address_columns, {++index}, address);
}

}  // namespace sempervivum::daemon
