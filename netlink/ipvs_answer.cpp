// The parsers of ipvs.hpp, for the kernel's replies.
#include <algorithm>
#include <bit>

#include "netlink/ipvs.hpp"

namespace sempervivum::netlink {
namespace {

/// Holds an address until its family is known, because attributes come in any order.
struct AddressBytes {
  std::optional<base::Family> family;
  Bytes value;

  Parsed<base::IpAddress> get() const {
    if (!family) return base::unexpected(ParseError::bad_value);
    if (value.size() < base::address_size(*family)) return base::unexpected(ParseError::bad_value);
    return base::IpAddress{*family, value};
  }
};

Parsed<void> read_family(Bytes value, std::optional<base::Family> &family) {
  const auto number = read<std::uint16_t>(value);
  if (!number || *number > 0xff) return base::unexpected(ParseError::bad_value);
  family = family_of(static_cast<std::uint8_t>(*number));
  if (!family) return base::unexpected(ParseError::bad_value);
  return {};
}

Parsed<void> read_flags(Bytes value, std::uint32_t &flags) {
  const auto both = read<ip_vs_flags>(value);
  if (!both) return base::unexpected(both.error());
  flags = both->flags & IpvsService::own_flags;
  return {};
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
    if (!address.family) return base::unexpected(ParseError::bad_value);
    service.key.family = *address.family;
    service.persistence_prefix = prefix_of(service.key.family, netmask);
    if (service.key.fwmark != 0) {
      service.key.protocol = 0;
      service.key.port = 0;
      return report;
    }
    const auto parsed = address.get();
    if (!parsed) return base::unexpected(parsed.error());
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
    if (!parsed) return base::unexpected(parsed.error());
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
  if (!answer) return base::unexpected(answer.error());
  std::optional<Bytes> found;
  const auto walked = for_each_attribute(answer->attributes, [&](const Attribute &attribute) -> Parsed<void> {
    if (attribute.type == wrapper) found = attribute.value;
    return {};
  });
  if (!walked) return base::unexpected(walked.error());
  if (!found) return base::unexpected(ParseError::wrong_type);
  return read_attributes(*found, Parser{});
}

}  // namespace

Parsed<IpvsServiceReport> parse_ipvs_service(const Message &message, std::uint16_t family) {
  return read_nested<ServiceParser>(message, family, IPVS_CMD_ATTR_SERVICE);
}

Parsed<IpvsDestinationReport> parse_ipvs_destination(const Message &message, std::uint16_t family) {
  return read_nested<DestinationParser>(message, family, IPVS_CMD_ATTR_DEST);
}

Parsed<IpvsTimeouts> parse_ipvs_timeouts(const Message &message, std::uint16_t family) {
  const auto answer = parse_generic(message, family);
  if (!answer) return base::unexpected(answer.error());
  return read_attributes(answer->attributes, IpvsTimeouts{}, take_timeout);
}

}  // namespace sempervivum::netlink
