#include "netlink/mark_table.hpp"

#include <netinet/in.h>
// The kernel's header must follow those of the C library.
#include <linux/netfilter.h>

#include <algorithm>
#include <array>
#include <utility>

namespace sempervivum::netlink {
namespace {

constexpr auto mark_chain = "in";
constexpr std::array mark_families{base::Family::ipv4, base::Family::ipv6};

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

FilterValue element_key(const IpvsServiceKey &key) {
  FilterValue value{reinterpret_cast<const char *>(key.address.bytes().data()), key.address.bytes().size()};
  if (key.port != 0) value += filter_value(htons(key.port)) + FilterValue(2, '\0');
  return value;
}

IpvsServiceKey destination_of(const FilterValue &element, base::Family family, std::uint8_t protocol) {
  auto bytes = std::as_bytes(std::span{element});
  const base::IpAddress address{family, bytes};
  bytes = bytes.subspan(std::min(bytes.size(), base::address_size(family)));
  const std::uint16_t port = take<std::uint16_t>(bytes).value_or(0);
  return {.family = family, .protocol = protocol, .address = address, .port = ntohs(port)};
}

/// Writes the table of one family.
class MarkTable {
 public:
  MarkTable(Batch &batch, base::Family family, const MarkRules &rules)
      : table_{batch, family, rules.table},
        family_{family},
        layout_{family == base::Family::ipv4 ? marked_ipv4 : marked_ipv6},
        rules_{rules} {
    table_.add();
    table_.add_chain(mark_chain, NF_INET_LOCAL_IN, rules.priority);
  }

  /// The mark of a port comes last, so it replaces that of the address.
  void add(const MarkedProtocol &protocol) {
    const auto belongs = [&](const auto &key) { return key.family == family_ && key.protocol == protocol.number; };
    FilterElements exempt;
    FilterElements by_address;
    FilterElements by_port;
    for (const auto &key : rules_.exempt)
      if (belongs(key)) exempt.try_emplace(element_key(key));
    for (const auto &[key, mark] : rules_.marks)
      if (belongs(key)) (key.port == 0 ? by_address : by_port).try_emplace(element_key(key), filter_value(mark));
    if (!exempt.empty()) {
      table_.add_set(protocol.exempt, with_port(layout_.address_type), exempt);
      load_port(load_address(table_.add_rule(mark_chain), protocol)).in_set(protocol.exempt).verdict(NFT_RETURN);
    }
    if (!by_address.empty()) {
      table_.add_map(protocol.by_address, layout_.address_type, mark_type, by_address);
      set_mark(load_address(table_.add_rule(mark_chain), protocol), protocol.by_address);
    }
    if (!by_port.empty()) {
      table_.add_map(protocol.by_port, with_port(layout_.address_type), mark_type, by_port);
      set_mark(load_port(load_address(table_.add_rule(mark_chain), protocol)), protocol.by_port);
    }
  }

 private:
  FilterRule &load_address(FilterRule &&rule, const MarkedProtocol &protocol) const {
    return rule.load(NFT_META_L4PROTO).equals(filter_value(protocol.number)).load(layout_.address);
  }

  FilterRule &load_port(FilterRule &rule) const { return rule.load(destination_port, layout_.port_register); }

  void set_mark(FilterRule &rule, const char *map) const {
    rule.set_mark(map);
    if (rules_.counters) rule.count();
  }

  FilterTable table_;
  base::Family family_;
  MarkedFamily layout_;
  const MarkRules &rules_;
};

}  // namespace

bool MarkRules::has(base::Family family) const {
  // The keys are sorted by their family first.
  return !marks.empty() && (marks.begin()->first.family == family || marks.rbegin()->first.family == family);
}

base::SystemResult<void> replace_mark_tables(FilterSocket &socket, const std::set<std::string> &replaced,
                                             const MarkRules &rules) {
  auto batch = begin_filter_transaction();
  for (const auto family : mark_families) {
    for (const auto &name : replaced) {
      const auto exists = socket.has_table(family, name);
      if (!exists) return base::unexpected(exists.error());
      if (!*exists) continue;
      // The addition keeps the removal from failing if another program removes the table meanwhile.
      FilterTable old{batch, family, name};
      old.add();
      old.remove();
    }
    if (!rules.has(family)) continue;
    MarkTable table{batch, family, rules};
    for (const auto &protocol : marked_protocols) table.add(protocol);
  }
  return socket.commit(std::move(batch));
}

base::SystemResult<DestinationMarks> read_marks(FilterSocket &socket, const std::string &table) {
  DestinationMarks marks;
  for (const auto family : mark_families)
    for (const auto &protocol : marked_protocols)
      for (const auto *map : {protocol.by_port, protocol.by_address, protocol.of_keepalived}) {
        const auto elements = socket.elements(family, table, map);
        if (!elements) return base::unexpected(elements.error());
        for (const auto &[key, value] : *elements)
          if (const auto mark = read<std::uint32_t>(std::as_bytes(std::span{value})); mark && *mark != 0)
            marks.insert_or_assign(destination_of(key, family, protocol.number), *mark);
      }
  return marks;
}

}  // namespace sempervivum::netlink
