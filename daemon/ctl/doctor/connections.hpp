/// Parses the kernel's table of IPVS connections, and compares two readings of it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iosfwd>
#include <map>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "netlink/ipvs.hpp"

namespace sempervivum::ctl {

using IpvsEndpoint = netlink::IpvsDestinationKey;

/// A TCP connection through the director.
struct IpvsConnection {
  IpvsEndpoint client{};
  IpvsEndpoint service{};
  IpvsEndpoint server{};
  /// The client has not acknowledged a SYN of the server.
  bool is_half_open = false;
  /// The whole seconds until the kernel forgets it. Each packet renews them.
  unsigned expires = 0;
};

/// A table can have millions of lines. They are in the order of a hash, so the first ones are a fair sample.
inline constexpr std::size_t max_connection_lines = 20000;

/// Parses the text of /proc/net/ip_vs_conn. It skips other protocols, and the templates of persistence.
std::vector<IpvsConnection> parse_connections(std::istream &table);

/// The numbers of connections in the second of two readings.
struct Handshakes {
  std::size_t half_open = 0;
  /// The half-open ones whose client has sent its SYN again. A scanner or a SYN flood does not do that.
  std::size_t repeated = 0;
  std::size_t completed = 0;
  /// The completed ones that were unknown or half-open in the first reading.
  std::size_t newly_completed = 0;
};

class HandshakeCounts {
 public:
  /// `apart` is the time from the end of the first reading to the start of the second.
  HandshakeCounts(const std::vector<IpvsConnection> &first, const std::vector<IpvsConnection> &second,
                  base::Duration apart);

  /// A firewall mark matches every address of a service, and port 0 every port.
  Handshakes of(const netlink::IpvsServiceKey &service, const IpvsEndpoint &server) const;

 private:
  /// By the server's address, then by the service and the server's port.
  std::map<base::IpAddress, std::map<std::pair<IpvsEndpoint, std::uint16_t>, Handshakes>> counts_;
};

}  // namespace sempervivum::ctl
