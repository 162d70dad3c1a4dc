// VRRP-MIB (RFC 2787), which covers the VRRPv2 instances, and VRRPV3-MIB (RFC 6527), which covers all instances.

#include <algorithm>

#include "daemon/snmp/vrrp_view.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;
using Reject = vrrp::RejectReason;

/// initialize(1), backup(2), master(3). The RFCs have no fault state, so FAULT is shown as initialize.
Cell rfc_state(const InstanceRow &row) {
  switch (row.status.state) {
    case vrrp::State::master: return 3;
    case vrrp::State::backup: return 2;
    case vrrp::State::init:
    case vrrp::State::fault: break;
  }
  return 1;
}

std::uint32_t rfc_interface_index(const InstanceRow &row) {
  const auto *link = row.link(row.plan.base_interface.text());
  return link == nullptr ? 0 : link->index;
}

Cell hardware_address(const InstanceRow &row) {
  const auto *link = row.link(row.plan.interface.text());
  if (link == nullptr) return std::nullopt;
  const auto bytes = link->address.bytes();
  return std::string{reinterpret_cast<const char *>(bytes.data()), bytes.size()};
}

template <vrrp::RejectReason... Reasons>
Cell rejected(const InstanceRow &row) {
  return cell((row.status.counters.of(Reasons) + ...));
}

template <auto Member>
Cell counter(const InstanceRow &row) {
  return cell(row.status.statistics.*Member);
}

/// The time since the process started its instances.
Cell up_time(const InstanceRow &row) { return centiseconds(row.view.now - row.view.since); }

/// The value of up_time() when the instance left the state initialize, and 0 only while it is in that state.
Cell up_time_stamp(const InstanceRow &row) {
  const auto up = row.view.up_since.find(row.plan.name);
  if (up == row.view.up_since.end()) return 0;
  return centiseconds(std::max<base::Duration>(up->second - row.view.since, std::chrono::milliseconds{10}));
}

/// The number of packets that were rejected for this reason, summed over all instances.
template <vrrp::RejectReason Reason>
Cell all_rejected(const VrrpView &view) {
  std::uint64_t sum = 0;
  for (const auto &status : view.status.instances) sum += status.counters.of(Reason);
  return cell(sum);
}

using C = vrrp::Statistics;

// RFC 2787.

/// noAuthentication(1), simpleTextPassword(2), ipAuthenticationHeader(3)
Cell rfc_auth_type(const InstanceRow &row) {
  return row.plan.auth == vrrp::AuthType::none ? 1 : row.plan.auth == vrrp::AuthType::pass ? 2 : 3;
}

/// The address is 0.0.0.0 while this node is master.
Cell master_address(const InstanceRow &row) {
  return address_bytes(row.is_master() ? base::IpAddress::any(base::Family::ipv4) : row.master());
}

constexpr auto node_columns = std::to_array<Column<VrrpView>>({
    {1, integer, [](const auto &) { return 2; }},
    {2, integer, [](const auto &view) { return view.snmp_data->config.global.snmp.traps; }},
});

constexpr auto operation_columns = std::to_array<Column<InstanceRow>>({
    {2, octets, hardware_address},
    {3, integer, rfc_state},
    {4, integer, [](const auto &) { return 1; }},
    {5, integer, [](const auto &row) { return row.plan.router.priority.value(); }},
    {6, integer, [](const auto &row) { return row.plan.addresses.size(); }},
    {7, address, master_address},
    {8, address, [](const auto &row) { return row.source(); }},
    {9, integer, rfc_auth_type},
    {11, integer, [](const auto &row) { return seconds(row.plan.router.advert_interval); }},
    {12, integer, [](const auto &row) { return !row.plan.router.nopreempt; }},
    {13, ticks, up_time_stamp},
    {14, integer, [](const auto &) { return 1; }},
    {15, integer, [](const auto &) { return 1; }},
});

constexpr auto statistics_columns = std::to_array<Column<InstanceRow>>({
    {1, counter32, counter<&C::become_master>},
    {2, counter32, counter<&C::advert_rcvd>},
    {3, counter32, rejected<Reject::interval>},
    {4, counter32, rejected<Reject::auth_failure, Reject::auth_sequence>},
    {5, counter32, rejected<Reject::ttl>},
    {6, counter32, counter<&C::pri_zero_rcvd>},
    {7, counter32, counter<&C::pri_zero_sent>},
    {8, counter32, rejected<Reject::type>},
    {9, counter32, rejected<Reject::address_count, Reject::address_list>},
    {10, counter32, rejected<Reject::auth_type_unknown>},
    {11, counter32, rejected<Reject::auth_type_mismatch>},
    {12, counter32, rejected<Reject::truncated, Reject::length>},
});

constexpr auto router_columns = std::to_array<Column<VrrpView>>({
    {1, counter32, all_rejected<Reject::checksum>},
    {2, counter32, all_rejected<Reject::version>},
    {3, counter32, all_rejected<Reject::vrid>},
});

/// The RowStatus of an existing row is always active(1).
constexpr auto associated_columns = std::to_array<Column<bool>>({
    {2, integer, [](const auto &) { return 1; }},
});

Oid address_numbers(const base::IpAddress &address) {
  Oid numbers;
  for (const auto byte : address.bytes()) numbers.push_back(std::to_integer<std::uint32_t>(byte));
  return numbers;
}

/// Calls visit(row, index) for every instance of version 2.
template <class Visit>
void for_each_v2(const VrrpView &view, Visit visit) {
  for_each_instance(view, [&](const InstanceRow &row, std::uint32_t) {
    if (row.plan.router.version == vrrp::Version::v2)
      visit(row, Oid{rfc_interface_index(row), row.plan.router.vrid.value()});
  });
}

void fill_operations(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  put_row(rows, root, node_columns, {0}, view);
  for_each_v2(view, [&](const InstanceRow &row, const Oid &index) {
    put_row(rows, root + Oid{3, 1}, operation_columns, index, row);
    for (const auto &planned : row.plan.addresses)
      put_row(rows, root + Oid{4, 1}, associated_columns, index + address_numbers(planned.address.address), true);
  });
}

void fill_statistics(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  put_row(rows, root, router_columns, {0}, view);
  for_each_v2(view, [&](const InstanceRow &row, const Oid &index) {
    put_row(rows, root + Oid{4, 1}, statistics_columns, index, row);
  });
}

// RFC 6527.

constexpr auto v3_operation_columns = std::to_array<Column<InstanceRow>>({
    {3, octets, [](const auto &row) { return row.master(); }},
    {4, octets, [](const auto &row) { return row.source(); }},
    {5, octets, hardware_address},
    {6, integer, rfc_state},
    {7, gauge, [](const auto &row) { return row.plan.router.priority.value(); }},
    {8, integer, [](const auto &row) { return row.plan.addresses.size(); }},
    {9, integer, [](const auto &row) { return centiseconds(row.plan.router.advert_interval); }},
    {10, integer, [](const auto &row) { return !row.plan.router.nopreempt; }},
    {11, integer, [](const auto &row) { return !row.given.no_accept; }},
    {12, ticks, up_time},
    {13, integer, [](const auto &) { return 1; }},
});

constexpr auto v3_router_columns = std::to_array<Column<VrrpView>>({
    {1, counter64, all_rejected<Reject::checksum>},
    {2, counter64, all_rejected<Reject::version>},
    {3, counter64, all_rejected<Reject::vrid>},
    {4, ticks, [](const auto &) { return 0; }},
});

/// noError(0), ipTtlError(1), versionError(2), checksumError(3), vrIdError(4)
Cell protocol_error(const InstanceRow &row) {
  const auto &last = row.status.last_rejected;
  if (last == Reject::ttl) return 1;
  if (last == Reject::version) return 2;
  if (last == Reject::checksum) return 3;
  return last == Reject::vrid ? 4 : 0;
}

constexpr auto v3_statistics_columns = std::to_array<Column<InstanceRow>>({
    {1, counter32, counter<&C::become_master>},
    {2, integer, [](const auto &row) { return master_reason(row.status.mastered_by); }},
    {3, counter64, counter<&C::advert_rcvd>},
    {4, counter64, rejected<Reject::interval>},
    {5, counter64, rejected<Reject::ttl>},
    {6, integer, protocol_error},
    {7, counter64, counter<&C::pri_zero_rcvd>},
    {8, counter64, counter<&C::pri_zero_sent>},
    {9, counter64, rejected<Reject::type>},
    {10, counter64, rejected<Reject::address_count, Reject::address_list>},
    {11, counter64, rejected<Reject::truncated, Reject::length>},
    {12, ticks, [](const auto &) { return 0; }},
    {13, gauge, [](const auto &row) { return centiseconds(row.plan.router.advert_interval) * 10; }},
});

Oid v3_index(const InstanceRow &row) {
  return {rfc_interface_index(row), row.plan.router.vrid.value(),
          static_cast<std::uint32_t>(address_type(row.plan.family))};
}

void fill_v3_operations(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  for_each_instance(view, [&](const InstanceRow &row, std::uint32_t) {
    const auto index = v3_index(row);
    put_row(rows, root + Oid{1, 1}, v3_operation_columns, index, row);
    for (const auto &planned : row.plan.addresses)
      put_row(rows, root + Oid{2, 1}, associated_columns, index + address_numbers(planned.address.address), true);
  });
}

void fill_v3_statistics(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  put_row(rows, root, v3_router_columns, {0}, view);
  for_each_instance(view, [&](const InstanceRow &row, std::uint32_t) {
    put_row(rows, root + Oid{5, 1}, v3_statistics_columns, v3_index(row), row);
  });
}

}  // namespace

std::int64_t master_reason(const std::optional<vrrp::Why> &why) {
  if (!why) return 0;
  if (*why == vrrp::Why::owner || *why == vrrp::Why::master_resigned) return 1;
  return *why == vrrp::Why::preempted ? 2 : 3;
}

std::vector<VrrpTable> rfc2787_tables() {
  const auto root = oid(snmp_roots::rfc2787);
  return {{root + Oid{1}, fill_operations}, {root + Oid{2}, fill_statistics}};
}

std::vector<VrrpTable> rfc6527_tables() {
  const auto root = oid(snmp_roots::rfc6527);
  return {{root + Oid{1, 1}, fill_v3_operations}, {root + Oid{1, 2}, fill_v3_statistics}};
}

}  // namespace sempervivum::daemon
