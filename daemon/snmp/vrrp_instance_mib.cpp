// KEEPALIVED-MIB: sync groups, instances and their addresses.
#include <linux/rtnetlink.h>

#include <algorithm>
#include <utility>

#include "daemon/snmp/vrrp_view.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;
using vrrp::Event;

bool has_scripts(const vrrp::NotifyPlan &notify) { return static_cast<bool>(notify.scripts); }

// Sync groups.

struct GroupRow {
  const vrrp::GroupPlan &plan;
  vrrp::State state;
  bool tracking_weight;
};

constexpr auto sync_group_columns = std::to_array<Column<GroupRow>>({
    {2, octets, [](const auto &row) { return row.plan.name; }},
    {3, integer, [](const auto &row) { return state_number(row.state); }},
    {4, integer, [](const auto &row) { return row.plan.notify.mails; }},
    {5, integer, [](const auto &row) { return has_scripts(row.plan.notify); }},
    {6, octets, [](const auto &row) { return command_cell(row.plan.notify.of(Event::master)); }},
    {7, octets, [](const auto &row) { return command_cell(row.plan.notify.of(Event::backup)); }},
    {8, octets, [](const auto &row) { return command_cell(row.plan.notify.of(Event::fault)); }},
    {9, octets, [](const auto &row) { return command_cell(row.plan.notify.any()); }},
    {10, integer, [](const auto &row) { return row.tracking_weight; }},
    {11, octets, [](const auto &row) { return command_cell(row.plan.notify.of(Event::stop)); }},
});

void fill_sync_groups(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t row_index = 0;
  for (const auto &plan : view.snmp_data->plan.groups) {
    const auto state = view.status.groups.find(plan.name);
    const auto &given = view.snmp_data->config.sync_groups;
    const auto at = std::ranges::find(given, plan.name, &parser::SyncGroup::name);
    put_row(rows, root, sync_group_columns, {++row_index},
            GroupRow{plan, state == view.status.groups.end() ? vrrp::State::init : state->second,
                     at != given.end() && at->sync_group_tracking_weight});
  }
}

constexpr auto sync_member_columns = std::to_array<Column<std::string>>({
    {2, octets, [](const auto &name) { return name; }},
});

void fill_sync_members(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t row_index = 0;
  for (const auto &group : view.snmp_data->plan.groups) {
    ++row_index;
    std::uint32_t number = 0;
    for (const auto member : group.members)
      put_row(rows, root, sync_member_columns, {row_index, ++number}, view.snmp_data->plan.instances[member].name);
  }
}

// Instances.

Cell advert_interval(const InstanceRow &row) {
  const auto &router = row.plan.router;
  return router.version == vrrp::Version::v2 ? seconds(router.advert_interval) : centiseconds(router.advert_interval);
}

Cell wanted_state(const InstanceRow &row) {
  return row.given.state == parser::InitialState::master ? 2 : state_number(row.status.state);
}

/// none(0), password(1), ah(2)
Cell auth_type(const InstanceRow &row) {
  return row.plan.auth == vrrp::AuthType::none ? 0 : row.plan.auth == vrrp::AuthType::pass ? 1 : 2;
}

/// The value is 0 for VRRPv2, which has no accept mode.
Cell accept(const InstanceRow &row) {
  return row.plan.router.version == vrrp::Version::v2 ? 0 : truth_value(!row.given.no_accept);
}

template <Event Which>
Cell script(const InstanceRow &row) {
  return command_cell(row.plan.notify.of(Which));
}

constexpr auto instance_columns = std::to_array<Column<InstanceRow>>({
    {2, octets, [](const auto &row) { return row.plan.name; }},
    {3, gauge, [](const auto &row) { return row.plan.router.vrid.value(); }},
    {4, integer, [](const auto &row) { return state_number(row.status.state); }},
    {5, integer, [](const auto &row) { return row.given.state == parser::InitialState::master ? 2 : 1; }},
    {6, integer, wanted_state},
    {7, integer, [](const auto &row) { return row.plan.router.priority.value(); }},
    {8, integer, [](const auto &row) { return row.status.priority.effective.value(); }},
    {9, integer, [](const auto &row) { return row.is_master(); }},
    {10, octets, [](const auto &row) { return row.plan.interface; }},
    {11, integer, [](const auto &row) { return !row.given.track_interface.empty(); }},
    {12, gauge, advert_interval},
    {13, integer, [](const auto &row) { return !row.plan.router.nopreempt; }},
    {14, gauge, [](const auto &row) { return seconds(row.plan.router.preempt_delay); }},
    {15, integer, auth_type},
    {16, integer, [](const auto &row) { return row.given.lvs_sync_daemon_interface.has_value(); }},
    {17, octets, [](const auto &row) { return row.given.lvs_sync_daemon_interface; }},
    {18, octets, [](const auto &row) { return if_any(row.status.group.value_or("")); }},
    {19, gauge, [](const auto &row) { return seconds(row.plan.router.announce.delay); }},
    {20, integer, [](const auto &row) { return row.plan.notify.mails; }},
    {21, integer, [](const auto &row) { return has_scripts(row.plan.notify); }},
    {22, octets, script<Event::master>},
    {23, octets, script<Event::backup>},
    {24, octets, script<Event::fault>},
    {25, octets, script<Event::stop>},
    {26, octets, [](const auto &row) { return command_cell(row.plan.notify.any()); }},
    {27, integer, accept},
    {28, integer, [](const auto &row) { return row.plan.promote_secondaries; }},
    {29, integer, [](const auto &) { return false; }},
    {30, integer, [](const auto &row) { return row.plan.router.version == vrrp::Version::v2 ? 2 : 3; }},
    {31, octets, script<Event::master_rx_lower_priority>},
    {32, octets, script<Event::deleted>},
    {33, integer, [](const auto &row) { return row.plan.notify.reports_deleted; }},
    {34, integer, [](const auto &row) { return only_if(!row.plan.unicast(), row.plan.multicast_group.family()); }},
    {35, octets, [](const auto &row) { return only_if(!row.plan.unicast(), row.plan.multicast_group); }},
});

void fill_instances(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  for_each_instance(view, [&](const InstanceRow &row, std::uint32_t row_index) {
    put_row(rows, root, instance_columns, {row_index}, row);
  });
}

// Addresses.

struct AddressRow {
  const vrrp::PlannedAddress &planned;
  const InstanceRow &instance;
  bool advertised;
};

Cell broadcast(const AddressRow &row) {
  const auto &address = row.planned.address;
  if (address.address.family() == base::Family::ipv6) return std::nullopt;
  return address_bytes(address.broadcast.value_or(base::IpAddress::any(base::Family::ipv4)));
}

Cell link_index(const AddressRow &row) {
  const auto *link = row.instance.link(row.planned.interface.text());
  return link == nullptr ? 0 : link->index;
}

constexpr auto address_columns = std::to_array<Column<AddressRow>>({
    {2, integer, [](const auto &row) { return row.planned.address.address.family(); }},
    {3, octets, [](const auto &row) { return row.planned.address.address; }},
    {4, octets, broadcast},
    {5, gauge, [](const auto &row) { return row.planned.address.prefix_length; }},
    {6, integer, [](const auto &row) { return scope_number(row.planned.address.scope); }},
    {7, integer, link_index},
    {8, octets, [](const auto &row) { return row.planned.interface; }},
    {9, octets, [](const auto &row) { return if_any(row.planned.address.label); }},
    {10, integer, [](const auto &row) { return row.instance.is_master(); }},
    {11, integer, [](const auto &row) { return row.advertised; }},
    {12, octets, [](const auto &row) { return row.planned.address.peer; }},
});

void fill_addresses(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  for_each_instance(view, [&](const InstanceRow &row, std::uint32_t row_index) {
    std::uint32_t number = 0;
    for (const auto &address : row.plan.addresses)
      put_row(rows, root, address_columns, {row_index, ++number}, AddressRow{address, row, true});
    for (const auto &address : row.plan.excluded)
      put_row(rows, root, address_columns, {row_index, ++number}, AddressRow{address, row, false});
  });
}

}  // namespace

const vrrp::LinkStatus *InstanceRow::link(const std::string &name) const {
  const auto at = view.status.links.find(name);
  return at == view.status.links.end() ? nullptr : &at->second;
}

std::int64_t state_number(vrrp::State state) { return std::to_underlying(state); }

std::int64_t scope_number(std::uint8_t scope) {
  switch (scope) {
    case RT_SCOPE_HOST: return 1;
    case RT_SCOPE_LINK: return 2;
    case RT_SCOPE_SITE: return 5;
    case RT_SCOPE_UNIVERSE: return 14;
    default: return 0;
  }
}

std::vector<VrrpTable> vrrp_instance_tables() {
  const auto root = oid(snmp_roots::vrrp);
  return {{root + Oid{1, 1}, fill_sync_groups},
          {root + Oid{2, 1}, fill_sync_members},
          {root + Oid{3, 1}, fill_instances},
          {root + Oid{6, 1}, fill_addresses}};
}

}  // namespace sempervivum::daemon
