#include "netlink/mark_table.hpp"

#include <netinet/in.h>
// The kernel's header must follow those of the C library.
#include <linux/netfilter.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <utility>

namespace sempervivum::netlink {
namespace {

constexpr auto mark_chain = "in";
constexpr std::array mark_families{base::Family::ipv4, base::Family::ipv6};
/// Each prefix length that is in use costs a packet one lookup, so only every fourth is used.
constexpr unsigned mark_prefix_step = 4;

/// The names of the maps and sets of one protocol.
struct MarkedProtocol {
  std::uint8_t number;
  const char *by_port;
  const char *by_address;
  const char *exempt;
  const char *of_keepalived;
};
constexpr std::array marked_protocols{
    MarkedProtocol{IPPROTO_TCP, "tcp_marks", "tcp_any_port_marks", "tcp_exempt", "tcp_map"},
    MarkedProtocol{IPPROTO_UDP, "udp_marks", "udp_any_port_marks", "udp_exempt", "udp_map"},
    MarkedProtocol{IPPROTO_SCTP, "sctp_marks", "sctp_any_port_marks", "sctp_exempt", "sctp_map"}};

/// The data types of nft(8). A concatenation has 6 bits for the type of each part, and pads each to 4 bytes.
constexpr FilterType mark_type{19, 4, true};
constexpr FilterType with_port(FilterType address) { return {address.id << 6 | 13, address.length + 4}; }

/// TCP, UDP and SCTP have it in the same place.
constexpr PacketField destination_port{NFT_PAYLOAD_TRANSPORT_HEADER, 2, 2};

/// What differs between the tables of the two families.
struct MarkedFamily {
  FilterType address_type;
  PacketField address;
  /// The register that follows the address.
  nft_registers port_register;
};
constexpr MarkedFamily marked_ipv4{{7, 4}, {NFT_PAYLOAD_NETWORK_HEADER, 16, 4}, NFT_REG32_01};
constexpr MarkedFamily marked_ipv6{{8, 16}, {NFT_PAYLOAD_NETWORK_HEADER, 24, 16}, NFT_REG_2};

FilterValue address_element(const base::IpAddress &address) {
  return {reinterpret_cast<const char *>(address.bytes().data()), address.bytes().size()};
}

FilterValue element_key(const IpvsServiceKey &key) {
  auto value = address_element(key.address);
  if (key.port != 0) value += filter_value(htons(key.port)) + FilterValue(2, '\0');
  return value;
}

DestinationRange destination_of(const FilterValue &element, base::Family family, std::uint8_t protocol,
                                unsigned length) {
  auto bytes = std::as_bytes(std::span{element});
  const base::IpAddress address{family, bytes};
  bytes = bytes.subspan(std::min(bytes.size(), base::address_size(family)));
  const std::uint16_t port = take<std::uint16_t>(bytes).value_or(0);
  return {protocol, ntohs(port), address, network_end(address, length)};
}

/// "tcp_marks" has single addresses, and "tcp_marks_24" has networks.
std::string mark_map_name(const std::string &stem, base::Family family, unsigned length) {
  return length == base::full_prefix(family) ? stem : stem + '_' + std::to_string(length);
}

/// Adds the marks of the maps for all prefix lengths.
base::SystemResult<void> read_mark_maps(FilterSocket &socket, base::Family family, const std::string &table,
                                        const MarkedProtocol &protocol, DestinationMarks &marks) {
  // keepalived's rules take precedence, and add_mark() keeps the first mark.
  std::vector<std::pair<std::string, unsigned>> maps{{protocol.of_keepalived, base::full_prefix(family)}};
  for (auto length = mark_prefix_step; length <= base::full_prefix(family); length += mark_prefix_step)
    for (const auto *stem : {protocol.by_port, protocol.by_address})
      maps.emplace_back(mark_map_name(stem, family, length), length);
  for (const auto &[name, length] : maps) {
    const auto elements = socket.elements(family, table, name.c_str());
    if (!elements) return std::unexpected(elements.error());
    for (const auto &[key, value] : *elements)
      if (const auto mark = read<std::uint32_t>(std::as_bytes(std::span{value})); mark && *mark != 0)
        add_mark(marks, destination_of(key, family, protocol.number, length), *mark);
  }
  return {};
}

bool is_mark_set(std::string_view name) {
  return std::ranges::any_of(marked_protocols, [name](const MarkedProtocol &protocol) {
    return name.starts_with(protocol.by_port) || name.starts_with(protocol.by_address) || name == protocol.exempt ||
           name == protocol.of_keepalived;
  });
}

/// Writes the table of one family.
class MarkTable {
 public:
  MarkTable(Batch &batch, base::Family family, const FilterTarget &target, const MarkRules &rules)
      : table_{batch, family, target},
        family_{family},
        layout_{family == base::Family::ipv4 ? marked_ipv4 : marked_ipv6},
        rules_{rules} {
    table_.add();
    table_.add_chain(mark_chain, NF_INET_LOCAL_IN, rules.priority);
  }

  /// The mark of a port comes last, so it replaces that of the address.
  void add(const MarkedProtocol &protocol) {
    FilterElements exempt;
    for (const auto &key : rules_.exempt)
      if (key.family == family_ && key.protocol == protocol.number) exempt.try_emplace(element_key(key));
    if (!exempt.empty()) {
      table_.add_set(protocol.exempt, with_port(layout_.address_type), exempt);
      auto rule = table_.add_rule(mark_chain);
      load_port(load_address(rule, protocol)).in_set(protocol.exempt).verdict(NFT_RETURN);
    }
    std::map<unsigned, FilterElements> by_address;
    std::map<unsigned, FilterElements> by_port;
    for (const auto &[range, mark] : rules_.marks) {
      if (range.first.family() != family_ || range.protocol != protocol.number) continue;
      auto &maps = range.port == 0 ? by_address : by_port;
      for (const auto &[address, length] : networks_of(range, mark_prefix_step))
        maps[length].try_emplace(element_key(range.key_at(address)), filter_value(mark));
    }
    for (const auto &[length, elements] : by_address) add_map(protocol, false, length, elements);
    for (const auto &[length, elements] : by_port) add_map(protocol, true, length, elements);
  }

 private:
  FilterRule &load_address(FilterRule &rule, const MarkedProtocol &protocol) const {
    return rule.load(NFT_META_L4PROTO).equals(filter_value(protocol.number)).load(layout_.address);
  }

  FilterRule &load_port(FilterRule &rule) const { return rule.load(destination_port, layout_.port_register); }

  void add_map(const MarkedProtocol &protocol, bool has_port, unsigned length, const FilterElements &elements) {
    const auto name = mark_map_name(has_port ? protocol.by_port : protocol.by_address, family_, length);
    table_.add_map(name.c_str(), has_port ? with_port(layout_.address_type) : layout_.address_type, mark_type,
                   elements);
    auto rule = table_.add_rule(mark_chain);
    load_address(rule, protocol);
    const auto all_ones = network_end(base::IpAddress::any(family_), 0);
    if (length != base::full_prefix(family_)) rule.mask(address_element(network_begin(all_ones, length)));
    if (has_port) load_port(rule);
    rule.set_mark(name.c_str());
    if (rules_.counters) rule.count();
  }

  FilterTable table_;
  base::Family family_;
  MarkedFamily layout_;
  const MarkRules &rules_;
};

}  // namespace

bool MarkRules::has(base::Family family) const {
  return std::ranges::any_of(marks, [family](const auto &entry) { return entry.first.first.family() == family; });
}

TableLayout mark_table_layout() {
  static constexpr std::array chains{mark_chain};
  return {chains, is_mark_set};
}

void add_mark_tables(Batch &batch, const FilterTarget &target, const MarkRules &rules) {
  for (const auto family : mark_families) {
    if (!rules.has(family)) continue;
    MarkTable table{batch, family, target, rules};
    for (const auto &protocol : marked_protocols) table.add(protocol);
  }
}

base::SystemResult<DestinationMarks> read_marks(FilterSocket &socket, const std::set<std::string> &tables) {
  FilterRuleset present;
  if (auto listed = tables.empty() ? base::SystemResult<void>{} : socket.read_tables(present); !listed)
    return std::unexpected(listed.error());
  DestinationMarks marks;
  for (const auto &[family, table] : present | std::views::keys) {
    if (!tables.contains(table)) continue;
    for (const auto &protocol : marked_protocols)
      if (const auto done = read_mark_maps(socket, family, table, protocol, marks); !done)
        return std::unexpected(done.error());
  }
  return marks;
}

base::SystemResult<DestinationMarks> read_marks(FilterSocket &socket, const std::string &configured) {
  FilterRuleset present;
  if (auto listed = socket.read_tables(present); !listed) return std::unexpected(listed.error());
  std::set<std::string> tables;
  for (const auto &[family, table] : present | std::views::keys)
    if (is_table_name_for(table, configured)) tables.insert(table);
  return read_marks(socket, tables);
}

}  // namespace sempervivum::netlink
