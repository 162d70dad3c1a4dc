#include "netlink/ipvs.hpp"

#include <arpa/inet.h>
#include <linux/genetlink.h>
#include <linux/netlink.h>

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <utility>

namespace sempervivum::netlink {
namespace {

/// One row per IpvsChange::Kind.
constexpr std::array<std::uint8_t, 6> change_commands{IPVS_CMD_NEW_SERVICE, IPVS_CMD_SET_SERVICE, IPVS_CMD_NEW_DEST,
                                                      IPVS_CMD_SET_DEST,    IPVS_CMD_DEL_DEST,    IPVS_CMD_DEL_SERVICE};

/// The address field has the size of an IPv6 address in both families (union nf_inet_addr).
using AddressField = std::array<std::byte, 16>;

AddressField field_of(const base::IpAddress &address) {
  AddressField field{};
  std::ranges::copy(address.bytes(), field.begin());
  return field;
}

std::uint16_t socket_family16(base::Family family) { return static_cast<std::uint16_t>(base::socket_family(family)); }

/// An IPv4 mask in network order, or the length of an IPv6 prefix.
std::uint32_t netmask_of(base::Family family, std::uint8_t prefix) {
  if (family == base::Family::ipv6) return prefix;
  return htonl(prefix == 0 ? 0 : ~std::uint32_t{0} << (32 - std::min<unsigned>(prefix, 32)));
}

Parsed<void> read_family(const Attribute &attribute, GenericFamily &family) {
  switch (attribute.type) {
    case CTRL_ATTR_FAMILY_ID: return read_into(attribute.value, family.id);
    case CTRL_ATTR_VERSION: return read_into(attribute.value, family.version);
    default: return {};
  }
}

/// Holds an address until its family is known, because attributes come in any order.
struct AddressBytes {
  std::optional<base::Family> family;
  Bytes value;

  Parsed<base::IpAddress> get() const {
    if (!family) return std::unexpected(ParseError::bad_value);
    if (value.size() < base::address_size(*family)) return std::unexpected(ParseError::bad_value);
    return base::IpAddress{*family, value};
  }
};

Parsed<void> read_family(Bytes value, std::optional<base::Family> &family) {
  const auto number = read<std::uint16_t>(value);
  if (!number || *number > 0xff) return std::unexpected(ParseError::bad_value);
  family = family_of(static_cast<std::uint8_t>(*number));
  if (!family) return std::unexpected(ParseError::bad_value);
  return {};
}

Parsed<void> read_flags(Bytes value, std::uint32_t &flags) {
  return read<ip_vs_flags>(value).transform([&](ip_vs_flags both) { flags = both.flags & IpvsService::own_flags; });
}

/// Reads a counter of 32 or 64 bits.
Parsed<void> read_count(Bytes value, std::uint64_t &count) {
  if (value.size() == sizeof(std::uint32_t)) return assign(read<std::uint32_t>(value), count);
  return read_into(value, count);
}

Parsed<void> read_statistic(const Attribute &attribute, IpvsStatistics &statistics) {
  const auto &value = attribute.value;
  switch (attribute.type) {
    case IPVS_STATS_ATTR_CONNS: return read_count(value, statistics.connections);
    case IPVS_STATS_ATTR_INPKTS: return read_count(value, statistics.packets_in);
    case IPVS_STATS_ATTR_OUTPKTS: return read_count(value, statistics.packets_out);
    case IPVS_STATS_ATTR_INBYTES: return read_count(value, statistics.bytes_in);
    case IPVS_STATS_ATTR_OUTBYTES: return read_count(value, statistics.bytes_out);
    case IPVS_STATS_ATTR_CPS: return read_count(value, statistics.connection_rate);
    case IPVS_STATS_ATTR_INPPS: return read_count(value, statistics.packet_rate_in);
    case IPVS_STATS_ATTR_OUTPPS: return read_count(value, statistics.packet_rate_out);
    case IPVS_STATS_ATTR_INBPS: return read_count(value, statistics.byte_rate_in);
    case IPVS_STATS_ATTR_OUTBPS: return read_count(value, statistics.byte_rate_out);
    default: return {};
  }
}

Parsed<void> read_statistics(Bytes nested, IpvsStatistics &statistics) {
  return for_each_attribute(
      nested, [&statistics](const Attribute &attribute) { return read_statistic(attribute, statistics); });
}

std::uint8_t prefix_of(base::Family family, std::uint32_t netmask) {
  if (family == base::Family::ipv4) return static_cast<std::uint8_t>(std::popcount(netmask));
  return static_cast<std::uint8_t>(std::min<std::uint32_t>(netmask, base::full_prefix(family)));
}

struct ServiceParser {
  IpvsServiceReport report;
  AddressBytes address;
  std::uint32_t netmask = 0;
  bool wide_statistics = false;

  Parsed<void> take(const Attribute &attribute) {
    auto &service = report.service;
    const auto &value = attribute.value;
    switch (attribute.type) {
      case IPVS_SVC_ATTR_AF: return read_family(value, address.family);
      case IPVS_SVC_ATTR_PROTOCOL: return read_into(value, service.key.protocol);
      case IPVS_SVC_ATTR_ADDR: address.value = value; return {};
      case IPVS_SVC_ATTR_PORT: return read_big_endian(value, service.key.port);
      case IPVS_SVC_ATTR_FWMARK: return read_into(value, service.key.fwmark);
      case IPVS_SVC_ATTR_SCHED_NAME: service.scheduler = read_text(value); return {};
      case IPVS_SVC_ATTR_PE_NAME: service.persistence_engine = read_text(value); return {};
      case IPVS_SVC_ATTR_FLAGS: return read_flags(value, service.flags);
      case IPVS_SVC_ATTR_TIMEOUT: return read_into(value, service.timeout);
      case IPVS_SVC_ATTR_NETMASK: return read_into(value, netmask);
      case IPVS_SVC_ATTR_STATS64: wide_statistics = true; return read_statistics(value, report.statistics);
      case IPVS_SVC_ATTR_STATS:
        if (wide_statistics) return {};
        return read_statistics(value, report.statistics);
      default: return {};
    }
  }

  Parsed<IpvsServiceReport> finish() {
    auto &service = report.service;
    if (!address.family) return std::unexpected(ParseError::bad_value);
    service.key.family = *address.family;
    service.persistence_prefix = prefix_of(service.key.family, netmask);
    if (service.key.fwmark != 0) {
      service.key.protocol = 0;
      service.key.port = 0;
      return report;
    }
    const auto parsed = address.get();
    if (!parsed) return std::unexpected(parsed.error());
    service.key.address = *parsed;
    return report;
  }
};

struct DestinationParser {
  IpvsDestinationReport report;
  AddressBytes address;
  std::uint32_t forwarding = 0;
  bool wide_statistics = false;

  Parsed<void> take(const Attribute &attribute) {
    auto &destination = report.destination;
    const auto &value = attribute.value;
    switch (attribute.type) {
      case IPVS_DEST_ATTR_ADDR: address.value = value; return {};
      case IPVS_DEST_ATTR_ADDR_FAMILY: return read_family(value, address.family);
      case IPVS_DEST_ATTR_PORT: return read_big_endian(value, destination.key.port);
      case IPVS_DEST_ATTR_FWD_METHOD: return read_into(value, forwarding);
      case IPVS_DEST_ATTR_WEIGHT: return read_into(value, destination.weight);
      case IPVS_DEST_ATTR_U_THRESH: return read_into(value, destination.upper_threshold);
      case IPVS_DEST_ATTR_L_THRESH: return read_into(value, destination.lower_threshold);
      case IPVS_DEST_ATTR_TUN_TYPE: return read_into(value, destination.tunnel.type);
      case IPVS_DEST_ATTR_TUN_PORT: return read_big_endian(value, destination.tunnel.port);
      case IPVS_DEST_ATTR_TUN_FLAGS: return read_into(value, destination.tunnel.flags);
      default: return take_counters(attribute);
    }
  }

  Parsed<void> take_counters(const Attribute &attribute) {
    const auto &value = attribute.value;
    switch (attribute.type) {
      case IPVS_DEST_ATTR_ACTIVE_CONNS: return read_into(value, report.active_connections);
      case IPVS_DEST_ATTR_INACT_CONNS: return read_into(value, report.inactive_connections);
      case IPVS_DEST_ATTR_PERSIST_CONNS: return read_into(value, report.persistent_connections);
      case IPVS_DEST_ATTR_STATS64: wide_statistics = true; return read_statistics(value, report.statistics);
      case IPVS_DEST_ATTR_STATS:
        if (wide_statistics) return {};
        return read_statistics(value, report.statistics);
      default: return {};
    }
  }

  Parsed<IpvsDestinationReport> finish() {
    const auto parsed = address.get();
    if (!parsed) return std::unexpected(parsed.error());
    report.destination.key.address = *parsed;
    report.destination.forwarding = IpvsForwarding{forwarding & IP_VS_CONN_F_FWD_MASK};
    if (report.destination.forwarding != IpvsForwarding::tunnel) report.destination.tunnel = {};
    return report;
  }
};

Parsed<void> take_timeout(const Attribute &attribute, IpvsTimeouts &timeouts) {
  switch (attribute.type) {
    case IPVS_CMD_ATTR_TIMEOUT_TCP: return assign(read<std::uint32_t>(attribute.value), timeouts.tcp);
    case IPVS_CMD_ATTR_TIMEOUT_TCP_FIN: return assign(read<std::uint32_t>(attribute.value), timeouts.tcp_fin);
    case IPVS_CMD_ATTR_TIMEOUT_UDP: return assign(read<std::uint32_t>(attribute.value), timeouts.udp);
    default: return {};
  }
}

/// Parses the attributes nested in the attribute `wrapper` of a message.
template <class Parser>
auto read_nested(const Message &message, std::uint16_t family, std::uint16_t wrapper) -> decltype(Parser{}.finish()) {
  const auto answer = parse_generic(message, family);
  if (!answer) return std::unexpected(answer.error());
  std::optional<Bytes> found;
  const auto walked = for_each_attribute(answer->attributes, [&](const Attribute &attribute) -> Parsed<void> {
    if (attribute.type == wrapper) found = attribute.value;
    return {};
  });
  if (!walked) return std::unexpected(walked.error());
  if (!found) return std::unexpected(ParseError::wrong_type);
  return read_attributes(*found, Parser{});
}

}  // namespace

void IpvsRequests::begin(std::uint8_t command, std::uint16_t flags) {
  begin_generic(batch_, family_, command, IPVS_GENL_VERSION, flags);
}

void IpvsRequests::put_key_values(const IpvsServiceKey &key) {
  batch_.put(IPVS_SVC_ATTR_AF, socket_family16(key.family));
  if (key.fwmark != 0) return batch_.put(IPVS_SVC_ATTR_FWMARK, key.fwmark);
  batch_.put(IPVS_SVC_ATTR_PROTOCOL, key.protocol);
  batch_.put(IPVS_SVC_ATTR_ADDR, field_of(key.address));
  batch_.put(IPVS_SVC_ATTR_PORT, htons(key.port));
}

void IpvsRequests::put_key(const IpvsServiceKey &key) {
  const auto nest = batch_.nest(IPVS_CMD_ATTR_SERVICE);
  put_key_values(key);
}

void IpvsRequests::put_service(const IpvsService &service) {
  const auto nest = batch_.nest(IPVS_CMD_ATTR_SERVICE);
  put_key_values(service.key);
  const ip_vs_flags flags{service.flags & IpvsService::own_flags, ~std::uint32_t{0}};
  batch_.put_text(IPVS_SVC_ATTR_SCHED_NAME, service.scheduler);
  if (!service.persistence_engine.empty()) batch_.put_text(IPVS_SVC_ATTR_PE_NAME, service.persistence_engine);
  batch_.put(IPVS_SVC_ATTR_FLAGS, std::as_bytes(std::span{&flags, 1}));
  batch_.put(IPVS_SVC_ATTR_TIMEOUT, service.timeout);
  batch_.put(IPVS_SVC_ATTR_NETMASK, netmask_of(service.key.family, service.persistence_prefix));
}

void IpvsRequests::put_destination_key(const IpvsDestinationKey &key) {
  batch_.put(IPVS_DEST_ATTR_ADDR_FAMILY, socket_family16(key.address.family()));
  batch_.put(IPVS_DEST_ATTR_ADDR, field_of(key.address));
  batch_.put(IPVS_DEST_ATTR_PORT, htons(key.port));
}

void IpvsRequests::put_destination(const IpvsDestination &destination) {
  const auto nest = batch_.nest(IPVS_CMD_ATTR_DEST);
  put_destination_key(destination.key);
  batch_.put(IPVS_DEST_ATTR_FWD_METHOD, std::to_underlying(destination.forwarding));
  batch_.put(IPVS_DEST_ATTR_WEIGHT, destination.weight);
  batch_.put(IPVS_DEST_ATTR_U_THRESH, destination.upper_threshold);
  batch_.put(IPVS_DEST_ATTR_L_THRESH, destination.lower_threshold);
  if (destination.forwarding != IpvsForwarding::tunnel || destination.tunnel == IpvsTunnel{}) return;
  batch_.put(IPVS_DEST_ATTR_TUN_TYPE, destination.tunnel.type);
  batch_.put(IPVS_DEST_ATTR_TUN_PORT, htons(destination.tunnel.port));
  batch_.put(IPVS_DEST_ATTR_TUN_FLAGS, destination.tunnel.flags);
}

void IpvsRequests::change(const IpvsChange &change) {
  using enum IpvsChange::Kind;
  begin(change_commands[std::to_underlying(change.kind)]);
  if (change.kind == add_service || change.kind == set_service) return put_service(change.service);
  put_key(change.service.key);
  if (change.kind == remove_service) return;
  if (change.kind != remove_destination) return put_destination(change.destination);
  const auto nest = batch_.nest(IPVS_CMD_ATTR_DEST);
  put_destination_key(change.destination.key);
}

void IpvsRequests::start_daemon(const IpvsSyncDaemon &daemon) {
  begin(IPVS_CMD_NEW_DAEMON);
  const auto nest = batch_.nest(IPVS_CMD_ATTR_DAEMON);
  batch_.put(IPVS_DAEMON_ATTR_STATE, std::to_underlying(daemon.role));
  batch_.put_text(IPVS_DAEMON_ATTR_MCAST_IFN, daemon.interface);
  batch_.put(IPVS_DAEMON_ATTR_SYNC_ID, daemon.id);
  if (daemon.max_length) batch_.put(IPVS_DAEMON_ATTR_SYNC_MAXLEN, *daemon.max_length);
  if (daemon.port) batch_.put(IPVS_DAEMON_ATTR_MCAST_PORT, *daemon.port);
  if (daemon.ttl) batch_.put(IPVS_DAEMON_ATTR_MCAST_TTL, *daemon.ttl);
  if (!daemon.group) return;
  const bool is_ipv4_group = daemon.group->family() == base::Family::ipv4;
  batch_.put(is_ipv4_group ? IPVS_DAEMON_ATTR_MCAST_GROUP : IPVS_DAEMON_ATTR_MCAST_GROUP6, daemon.group->bytes());
}

void IpvsRequests::stop_daemon(IpvsSyncRole role) {
  begin(IPVS_CMD_DEL_DAEMON);
  const auto nest = batch_.nest(IPVS_CMD_ATTR_DAEMON);
  batch_.put(IPVS_DAEMON_ATTR_STATE, std::to_underlying(role));
}

void IpvsRequests::set_timeouts(const IpvsTimeouts &timeouts) {
  begin(IPVS_CMD_SET_CONFIG);
  batch_.put(IPVS_CMD_ATTR_TIMEOUT_TCP, timeouts.tcp);
  batch_.put(IPVS_CMD_ATTR_TIMEOUT_TCP_FIN, timeouts.tcp_fin);
  batch_.put(IPVS_CMD_ATTR_TIMEOUT_UDP, timeouts.udp);
}

void IpvsRequests::flush() { begin(IPVS_CMD_FLUSH); }

void IpvsRequests::get_timeouts() { begin(IPVS_CMD_GET_CONFIG); }

void IpvsRequests::dump_services() { begin(IPVS_CMD_GET_SERVICE, NLM_F_DUMP); }

void IpvsRequests::dump_destinations(const IpvsServiceKey &service) {
  begin(IPVS_CMD_GET_DEST, NLM_F_DUMP);
  put_key(service);
}

void request_family(Batch &batch, std::string_view name) {
  begin_generic(batch, GENL_ID_CTRL, CTRL_CMD_GETFAMILY, 1);
  batch.put_text(CTRL_ATTR_FAMILY_NAME, name);
}

Parsed<GenericFamily> parse_family(const Message &message) {
  const auto answer = parse_generic(message, GENL_ID_CTRL);
  if (!answer) return std::unexpected(answer.error());
  if (answer->command != CTRL_CMD_NEWFAMILY) return std::unexpected(ParseError::wrong_type);
  const auto family = read_attributes(answer->attributes, GenericFamily{}, read_family);
  if (family && family->id < GENL_MIN_ID) return std::unexpected(ParseError::bad_value);
  return family;
}

void begin_generic(Batch &batch, std::uint16_t family, std::uint8_t command, std::uint8_t version,
                   std::uint16_t flags) {
  batch.begin(family, flags, genlmsghdr{command, version, 0});
}

Parsed<GenericMessage> parse_generic(const Message &message, std::uint16_t family) {
  if (message.type != family) return std::unexpected(ParseError::wrong_type);
  Bytes rest = message.payload;
  const auto header = take<genlmsghdr>(rest);
  if (!header) return std::unexpected(header.error());
  return GenericMessage{header->cmd, header->version, rest};
}

// The parsers of the kernel's replies.

Parsed<IpvsServiceReport> parse_ipvs_service(const Message &message, std::uint16_t family) {
  return read_nested<ServiceParser>(message, family, IPVS_CMD_ATTR_SERVICE);
}

Parsed<IpvsDestinationReport> parse_ipvs_destination(const Message &message, std::uint16_t family) {
  return read_nested<DestinationParser>(message, family, IPVS_CMD_ATTR_DEST);
}

Parsed<IpvsTimeouts> parse_ipvs_timeouts(const Message &message, std::uint16_t family) {
  const auto answer = parse_generic(message, family);
  if (!answer) return std::unexpected(answer.error());
  return read_attributes(answer->attributes, IpvsTimeouts{}, take_timeout);
}

}  // namespace sempervivum::netlink
