#include "netlink/link.hpp"

#include <linux/ethtool.h>
#include <linux/if_link.h>
#include <linux/ip.h>
#include <linux/netconf.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <cerrno>
#include <span>
#include <string_view>
#include <utility>

namespace sempervivum::netlink {

namespace {

Parsed<void> read_hardware_address(Bytes value, base::HardwareAddress &address) {
  address = base::HardwareAddress{value};
  if (address.bytes().size() != value.size()) return std::unexpected(ParseError::bad_value);
  return {};
}

// A state that this code does not know becomes OperState::unknown.
Parsed<void> read_state(Bytes value, OperState &state) {
  const auto number = read<std::uint8_t>(value);
  if (!number) return std::unexpected(number.error());
  state = *number <= std::to_underlying(OperState::up) ? OperState{*number} : OperState::unknown;
  return {};
}

// All three have the attribute number 1 within their kind, but their sizes differ.
static_assert(IFLA_MACVLAN_MODE == 1 && int{IFLA_IPVLAN_MODE} == 1 && int{IFLA_VRF_TABLE} == 1);
constexpr std::uint16_t detail_attribute = 1;

Parsed<void> read_detail(std::string_view kind, const Attribute &attribute, std::uint32_t &detail) {
  if (attribute.type != detail_attribute) return {};
  if (kind == Macvlan::name || kind == "vrf") return read_into(attribute.value, detail);
  return kind == Ipvlan::name ? assign(read<std::uint16_t>(attribute.value), detail) : Parsed<void>{};
}

Parsed<void> read_information(Bytes value, Link &link) {
  Bytes data;
  const auto walked = for_each_attribute(value, [&](const Attribute &attribute) -> Parsed<void> {
    if (attribute.type == IFLA_INFO_KIND) link.kind = read_text(attribute.value);
    if (attribute.type == IFLA_INFO_DATA) data = attribute.value;
    return {};
  });
  if (!walked) return walked;
  return for_each_attribute(
      data, [&link](const Attribute &attribute) { return read_detail(link.kind, attribute, link.detail); });
}

// In a reply IFLA_INET_CONF is an array of all settings, whose numbers begin with 1.
Parsed<void> read_tag(Bytes families, std::uint32_t &tag) {
  const auto read_settings = [&tag](const Attribute &attribute) -> Parsed<void> {
    constexpr auto at = (static_cast<std::size_t>(Ipv4Setting::tag) - 1) * sizeof(std::uint32_t);
    if (attribute.type != IFLA_INET_CONF || attribute.value.size() < at + sizeof tag) return {};
    return read_into(attribute.value.subspan(at, sizeof tag), tag);
  };
  return for_each_attribute(families, [&](const Attribute &family) {
    return family.type == AF_INET ? for_each_attribute(family.value, read_settings) : Parsed<void>{};
  });
}

// A wireless event carries only the name of the link, so it is rejected.
Parsed<void> read_attribute(const Attribute &attribute, Link &link) {
  switch (attribute.type) {
    case IFLA_IFNAME: return read_name(attribute.value, link.name);
    case IFLA_MTU: return read_into(attribute.value, link.mtu);
    case IFLA_ADDRESS: return read_hardware_address(attribute.value, link.address);
    case IFLA_BROADCAST: return read_hardware_address(attribute.value, link.broadcast);
    case IFLA_OPERSTATE: return read_state(attribute.value, link.state);
    case IFLA_MASTER: return assign(read<std::uint32_t>(attribute.value), link.master);
    case IFLA_LINK: return assign(read<std::uint32_t>(attribute.value), link.lower);
    case IFLA_GROUP: return read_into(attribute.value, link.group);
    case IFLA_LINKINFO: return read_information(attribute.value, link);
    case IFLA_AF_SPEC: return read_tag(attribute.value, link.tag);
    case IFLA_WIRELESS: return std::unexpected(ParseError::wrong_type);
    default: return {};
  }
}

constexpr bool is(Ipv4Setting setting, int number) { return std::to_underlying(setting) == number; }
static_assert(is(Ipv4Setting::rp_filter, IPV4_DEVCONF_RP_FILTER) && is(Ipv4Setting::tag, IPV4_DEVCONF_TAG) &&
              is(Ipv4Setting::arp_filter, IPV4_DEVCONF_ARPFILTER) &&
              is(Ipv4Setting::arp_ignore, IPV4_DEVCONF_ARP_IGNORE) &&
              is(Ipv4Setting::promote_secondaries, IPV4_DEVCONF_PROMOTE_SECONDARIES) &&
              is(Ipv4Setting::accept_local, IPV4_DEVCONF_ACCEPT_LOCAL));

void put_data(Batch &batch, const Macvlan &macvlan) { batch.put(IFLA_MACVLAN_MODE, macvlan.mode); }

void put_data(Batch &batch, const Ipvlan &ipvlan) {
  batch.put(IFLA_IPVLAN_MODE, ipvlan.mode);
  batch.put(IFLA_IPVLAN_FLAGS, ipvlan.flags);
}

template <class Kind>
void put_kind(Batch &batch, const Kind &kind) {
  const auto info = batch.nest_unmarked(IFLA_LINKINFO);
  batch.put(IFLA_INFO_KIND, std::as_bytes(std::span{kind.name}));
  const auto data = batch.nest_unmarked(IFLA_INFO_DATA);
  put_data(batch, kind);
}

void begin(Batch &batch, std::uint16_t type, const LinkReference &link, unsigned flags = 0, unsigned change = 0) {
  ifinfomsg header{};
  const auto *index = std::get_if<base::InterfaceIndex>(&link);
  if (index != nullptr) header.ifi_index = static_cast<int>(index->value());
  header.ifi_flags = flags;
  header.ifi_change = change;
  batch.begin(type, 0, header);
  if (index == nullptr) batch.put_text(IFLA_IFNAME, std::get<std::string>(link));
}

void put_ipv4(Batch &batch, const Ipv4Settings &settings) {
  if (settings.empty()) return;
  const auto family = batch.nest_unmarked(AF_INET);
  // Linux 7.1 refuses the request without NLA_F_NESTED here.
  const auto values = batch.nest(IFLA_INET_CONF);
  for (const auto &[setting, value] : settings) batch.put(std::to_underlying(setting), value);
}

void put_ipv6(Batch &batch, const std::optional<AddressGeneration> &generation) {
  if (!generation) return;
  const auto family = batch.nest_unmarked(AF_INET6);
  batch.put(IFLA_INET6_ADDR_GEN_MODE, std::to_underlying(*generation));
}

void put_families(Batch &batch, const LinkSettings &settings) {
  if (settings.ipv4.empty() && !settings.addresses) return;
  const auto families = batch.nest_unmarked(IFLA_AF_SPEC);
  put_ipv4(batch, settings.ipv4);
  put_ipv6(batch, settings.addresses);
}

}  // namespace

Parsed<Link> parse_link(const Message &message) {
  if (message.type != RTM_NEWLINK && message.type != RTM_DELLINK) return std::unexpected(ParseError::wrong_type);
  Bytes rest = message.payload;
  const auto header = take<ifinfomsg>(rest);
  if (!header) return std::unexpected(header.error());
  if (header->ifi_family != AF_UNSPEC) return std::unexpected(ParseError::wrong_type);
  if (header->ifi_index <= 0) return std::unexpected(ParseError::bad_value);
  Link link;
  link.index = base::InterfaceIndex{static_cast<std::uint32_t>(header->ifi_index)};
  link.flags = header->ifi_flags;
  link.hardware_type = header->ifi_type;
  auto read = read_attributes(rest, link, read_attribute);
  if (read && read->name.empty()) return std::unexpected(ParseError::bad_value);
  return read;
}

std::optional<base::InterfaceIndex> link_of_settings(const Message &message) {
  Bytes rest = message.payload;
  if (message.type != RTM_NEWNETCONF || !take<std::uint32_t>(rest)) return std::nullopt;
  while (const auto attribute = take_attribute(rest)) {
    if (attribute->type != NETCONFA_IFINDEX) continue;
    const auto index = read<std::int32_t>(attribute->value).value_or(0);
    if (index > 0) return base::InterfaceIndex{static_cast<std::uint32_t>(index)};
    if (index == NETCONFA_IFINDEX_ALL) return base::InterfaceIndex{};
  }
  return std::nullopt;
}

void dump_links(Batch &batch) {
  batch.begin(RTM_GETLINK, NLM_F_DUMP, ifinfomsg{});
  batch.put(IFLA_EXT_MASK, std::uint32_t{RTEXT_FILTER_SKIP_STATS});
}

void make_link(Batch &batch, const NewLink &link) {
  batch.begin(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, ifinfomsg{});
  std::visit([&batch](const auto &kind) { put_kind(batch, kind); }, link.kind);
  batch.put(IFLA_LINK, link.lower.value());
  batch.put_text(IFLA_IFNAME, link.name);
  if (!link.address.bytes().empty()) batch.put(IFLA_ADDRESS, link.address.bytes());
}

void set_link(Batch &batch, const LinkReference &link, const LinkSettings &settings) {
  begin(batch, RTM_NEWLINK, link);
  if (settings.group) batch.put(IFLA_GROUP, *settings.group);
  if (settings.master) batch.put(IFLA_MASTER, settings.master->value());
  put_families(batch, settings);
}

void set_link_up(Batch &batch, const LinkReference &link, bool up) {
  begin(batch, RTM_NEWLINK, link, up ? IFF_UP : 0, IFF_UP);
}

void remove_link(Batch &batch, const LinkReference &link) { begin(batch, RTM_DELLINK, link); }

base::SystemResult<std::string> driver_of(base::Fd socket, std::string_view interface) {
  ethtool_drvinfo driver{};
  driver.cmd = ETHTOOL_GDRVINFO;
  ifreq request{};
  interface.copy(request.ifr_name, sizeof request.ifr_name - 1);
  request.ifr_data = reinterpret_cast<char *>(&driver);
  if (ioctl(socket.number(), SIOCETHTOOL, &request) != 0)
    return std::unexpected(base::SystemError{errno, "ask for the driver of an interface"});
  return std::string{driver.driver};
}

}  // namespace sempervivum::netlink
