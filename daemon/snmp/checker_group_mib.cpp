// The `check` subtree of KEEPALIVED-MIB: virtual server groups, the sync daemon, timeouts, and the list of all tables.

#include "daemon/snmp/checker_view.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;
using parser::GroupEntry;

// Groups.

constexpr auto group_columns = std::to_array<Column<parser::VirtualServerGroup>>({
    {2, octets, [](const auto &group) { return group.name; }},
});

void fill_groups(const CheckerView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t group_index = 0;
  for (const auto &group : view.snmp_data->config.virtual_server_groups)
    put_row(rows, root, group_columns, {++group_index}, group);
}

bool is_mark(const GroupEntry &entry) { return entry.kind == parser::Service::Kind::fwmark; }
bool is_range(const GroupEntry &entry) { return !is_mark(entry) && entry.first != entry.last; }

/// fwmark(1), ip(2), iprange(3)
Cell member_type(const GroupEntry &entry) { return is_mark(entry) ? 1 : is_range(entry) ? 3 : 2; }

constexpr auto member_columns = std::to_array<Column<GroupEntry>>({
    {2, integer, member_type},
    {3, gauge, [](const auto &entry) { return only_if(is_mark(entry), entry.fwmark); }},
    {4, integer, [](const auto &entry) { return only_if(!is_mark(entry), entry.first.family()); }},
    {5, octets, [](const auto &entry) { return only_if(!is_mark(entry) && !is_range(entry), entry.first); }},
    {6, octets, [](const auto &entry) { return only_if(is_range(entry), entry.first); }},
    {7, octets, [](const auto &entry) { return only_if(is_range(entry), entry.last); }},
    {8, gauge, [](const auto &entry) { return only_if(!is_mark(entry), entry.port.value_or(0)); }},
});

// The fwmark entries of a group come first.
void fill_members(const CheckerView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t group_index = 0;
  for (const auto &group : view.snmp_data->config.virtual_server_groups) {
    ++group_index;
    std::uint32_t number = 0;
    for (const bool marks : {true, false})
      for (const auto &entry : group.entries)
        if (is_mark(entry) == marks) put_row(rows, root, member_columns, {group_index, ++number}, entry);
  }
}

// The sync daemon.

using parser::LvsSyncDaemon;

constexpr auto sync_columns = std::to_array<Column<LvsSyncDaemon>>({
    {2, octets, [](const auto &sync) { return sync.interface; }},
    {3, octets, [](const auto &sync) { return sync.instance; }},
    {4, integer, [](const auto &sync) { return sync.id.value_or(0); }},
    {5, integer, [](const auto &sync) { return sync.maxlen.value_or(0); }},
    {6, integer, [](const auto &sync) { return sync.port.value_or(0); }},
    {7, integer, [](const auto &sync) { return sync.ttl.value_or(0); }},
    {8, integer, [](const auto &sync) { return sync.group ? cell(sync.group->family()) : Cell{}; }},
    {9, octets, [](const auto &sync) { return sync.group; }},
});

constexpr auto sync_switch = std::to_array<Column<bool>>({
    {1, integer, [](const auto &on) { return on; }},
});

void fill_sync(const CheckerView &view, const Oid &root, SnmpRows &rows) {
  const auto &sync = view.snmp_data->config.global.lvs_sync_daemon;
  put_row(rows, root, sync_switch, {0}, sync.has_value());
  if (sync) put_row(rows, root, sync_columns, {0}, *sync);
}

// Timeouts.

using parser::LvsTimeouts;

constexpr auto timeout_columns = std::to_array<Column<LvsTimeouts>>({
    {1, integer, [](const auto &timeouts) { return if_any(timeouts.tcp.value_or(0)); }},
    {2, integer, [](const auto &timeouts) { return if_any(timeouts.tcpfin.value_or(0)); }},
    {3, integer, [](const auto &timeouts) { return if_any(timeouts.udp.value_or(0)); }},
});

void fill_timeouts(const CheckerView &view, const Oid &root, SnmpRows &rows) {
  if (const auto &timeouts = view.snmp_data->config.global.lvs_timeouts)
    put_row(rows, root, timeout_columns, {0}, *timeouts);
}

void fill_global(const CheckerView &view, const Oid &root, SnmpRows &rows) {
  fill_process(*view.snmp_data, root, rows);
}

}  // namespace

std::vector<CheckerTable> checker_tables() {
  const auto at = [](const Oid &below) { return oid(snmp_roots::check) + below; };
  return {
      {oid(snmp_roots::global), fill_global},
      {at({1, 1}), fill_groups},
      {at({2, 1}), fill_members},
      {at({3, 1}), fill_services},
      {at({4, 1}), fill_servers},
      {at({6}), fill_sync},
      {at({7}), fill_timeouts},
  };
}

}  // namespace sempervivum::daemon
