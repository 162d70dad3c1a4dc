#include "netlink/ipvs.hpp"

#include <arpa/inet.h>
#include <linux/genetlink.h>
#include <linux/netlink.h>

#include <algorithm>
#include <array>
#include <span>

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
  batch_.put(IPVS_DEST_ATTR_FWD_METHOD, static_cast<std::uint32_t>(destination.forwarding));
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
  begin(change_commands[static_cast<std::size_t>(change.kind)]);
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
  batch_.put(IPVS_DAEMON_ATTR_STATE, static_cast<std::uint32_t>(daemon.role));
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
  batch_.put(IPVS_DAEMON_ATTR_STATE, static_cast<std::uint32_t>(role));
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
  if (!answer) return base::unexpected(answer.error());
  if (answer->command != CTRL_CMD_NEWFAMILY) return base::unexpected(ParseError::wrong_type);
  const auto family = read_attributes(answer->attributes, GenericFamily{}, read_family);
  if (family && family->id < GENL_MIN_ID) return base::unexpected(ParseError::bad_value);
  return family;
}

void begin_generic(Batch &batch, std::uint16_t family, std::uint8_t command, std::uint8_t version,
                   std::uint16_t flags) {
  batch.begin(family, flags, genlmsghdr{command, version, 0});
}

Parsed<GenericMessage> parse_generic(const Message &message, std::uint16_t family) {
  if (message.type != family) return base::unexpected(ParseError::wrong_type);
  Bytes rest = message.payload;
  const auto header = take<genlmsghdr>(rest);
  if (!header) return base::unexpected(header.error());
  return GenericMessage{header->cmd, header->version, rest};
}

}  // namespace sempervivum::netlink
