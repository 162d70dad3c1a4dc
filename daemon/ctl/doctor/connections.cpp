#include "daemon/ctl/doctor/connections.hpp"

#include <arpa/inet.h>

#include <chrono>
#include <optional>
#include <span>
#include <sstream>
#include <string>

#include "base/text.hpp"

namespace sempervivum::ctl {
namespace {

/// A scanner's reset renews a connection too, but within this many seconds of its SYN.
constexpr std::int64_t reset_delay = 1;

/// Reads "0A090002 0050", or an IPv6 address in its long form and a port.
std::optional<IpvsEndpoint> read_ipvs_endpoint(std::istream &line) {
  std::string address;
  std::string digits;
  line >> address >> digits;
  const auto port = base::parse_number<std::uint16_t>(digits, 16);
  auto parsed = base::IpAddress::parse(address);
  if (const auto number = base::parse_number<std::uint32_t>(address, 16)) {
    const std::uint32_t word = htonl(*number);
    parsed = base::IpAddress{base::Family::ipv4, std::as_bytes(std::span{&word, 1})};
  }
  if (!parsed || !port) return std::nullopt;
  return IpvsEndpoint{*parsed, *port};
}

std::optional<IpvsConnection> parse_ipvs_connection(const std::string &text) {
  std::istringstream line{text};
  std::string protocol;
  if (!(line >> protocol) || protocol != "TCP") return std::nullopt;
  const auto client = read_ipvs_endpoint(line);
  const auto service = read_ipvs_endpoint(line);
  const auto server = read_ipvs_endpoint(line);
  std::string state;
  unsigned expires = 0;
  if (!(line >> state >> expires) || !client || !service || !server || client->port == 0) return std::nullopt;
  return IpvsConnection{*client, *service, *server, state == "SYN_RECV" || state == "SYNACK", expires};
}

}  // namespace

std::vector<IpvsConnection> parse_connections(std::istream &table) {
  std::vector<IpvsConnection> connections;
  std::string line;
  for (std::size_t count = 0; count < max_connection_lines && std::getline(table, line); ++count)
    if (const auto connection = parse_ipvs_connection(line)) connections.push_back(*connection);
  return connections;
}

HandshakeCounts::HandshakeCounts(const std::vector<IpvsConnection> &first, const std::vector<IpvsConnection> &second,
                                 base::Duration apart) {
  std::map<std::pair<IpvsEndpoint, IpvsEndpoint>, const IpvsConnection *> known;
  for (const auto &one : first) known[{one.client, one.service}] = &one;
  const auto seconds = std::chrono::floor<std::chrono::seconds>(apart).count();
  for (const auto &one : second) {
    const auto found = known.find({one.client, one.service});
    const auto *earlier = found == known.end() ? nullptr : found->second;
    auto &counts = counts_[one.server.address][{one.service, one.server.port}];
    ++(one.is_half_open ? counts.half_open : counts.completed);
    if (!one.is_half_open && (earlier == nullptr || earlier->is_half_open)) ++counts.newly_completed;
    if (one.is_half_open && earlier != nullptr && earlier->is_half_open &&
        one.expires + seconds > earlier->expires + reset_delay)
      ++counts.repeated;
  }
}

Handshakes HandshakeCounts::of(const netlink::IpvsServiceKey &service, const IpvsEndpoint &server) const {
  Handshakes total;
  const auto found = counts_.find(server.address);
  if (found == counts_.end()) return total;
  for (const auto &[key, counts] : found->second) {
    const auto &[target, server_port] = key;
    if ((service.fwmark == 0 && target.address != service.address) ||
        (service.port != 0 && target.port != service.port) ||
        (service.port != 0 && server.port != 0 && server_port != server.port))
      continue;
    total.half_open += counts.half_open;
    total.repeated += counts.repeated;
    total.completed += counts.completed;
    total.newly_completed += counts.newly_completed;
  }
  return total;
}

}  // namespace sempervivum::ctl
