/// The services, destinations, sync daemons and timeouts of IPVS as plain values, and the requests and replies of its
/// generic netlink family (linux/ip_vs.h, ipvsadm(8)).
///
/// All functions are pure. `family` is the id that parse_family() returns for `ipvs_family_name`. Requests fail with
/// EEXIST (already added), ESRCH (no such service), ENOENT (no such destination, scheduler or persistence engine),
/// EAFNOSUPPORT (kernel without IPv6), EINVAL or EPERM.
#pragma once

#include <linux/ip_vs.h>

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/address.hpp"
#include "netlink/batch.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {

// Generic netlink, whose families are looked up by name.

/// The kernel assigns the id of a family when its module is loaded, so it must be looked up first: send
/// request_family() on a NETLINK_GENERIC channel and pass the reply to parse_family(). Requests to the family then
/// start with begin_generic(). See Documentation/userspace-api/netlink/intro-specs, "Generic Netlink".
struct GenericFamily {
  /// The message type of its requests and replies.
  std::uint16_t id = 0;
  std::uint32_t version = 0;

  bool operator==(const GenericFamily &) const = default;
};

/// The request fails with ENOENT if there is no such family.
void request_family(Batch &batch, std::string_view name);

/// Parses CTRL_CMD_NEWFAMILY. Other messages give ParseError::wrong_type.
Parsed<GenericFamily> parse_family(const Message &message);

/// Opens a request to the family.
void begin_generic(Batch &batch, std::uint16_t family, std::uint8_t command, std::uint8_t version,
                   std::uint16_t flags = 0);

/// The command and the attributes of a generic netlink message.
struct GenericMessage {
  std::uint8_t command = 0;
  std::uint8_t version = 0;
  Bytes attributes;
};
Parsed<GenericMessage> parse_generic(const Message &message, std::uint16_t family);

inline constexpr std::string_view ipvs_family_name = IPVS_GENL_NAME;

/// The kernel identifies a service by a firewall mark, or by protocol, address and port.
struct IpvsServiceKey {
  base::Family family = base::Family::ipv4;
  /// 0 for a service that is identified by its address.
  std::uint32_t fwmark = 0;
  /// IPPROTO_TCP, IPPROTO_UDP or IPPROTO_SCTP; 0 for a mark.
  std::uint16_t protocol = 0;
  base::IpAddress address;
  /// 0 means all ports, which requires persistence.
  std::uint16_t port = 0;

  auto operator<=>(const IpvsServiceKey &) const = default;
};

struct IpvsService {
  /// The configurable flags. The kernel adds others.
  static constexpr std::uint32_t persistent = IP_VS_SVC_F_PERSISTENT;
  static constexpr std::uint32_t one_packet = IP_VS_SVC_F_ONEPACKET;
  static constexpr std::uint32_t scheduler_1 = IP_VS_SVC_F_SCHED1;
  static constexpr std::uint32_t scheduler_2 = IP_VS_SVC_F_SCHED2;
  static constexpr std::uint32_t scheduler_3 = IP_VS_SVC_F_SCHED3;
  static constexpr std::uint32_t own_flags = persistent | one_packet | scheduler_1 | scheduler_2 | scheduler_3;

  IpvsServiceKey key;
  std::string scheduler = "wlc";
  std::uint32_t flags = 0;
  /// The persistence timeout, in seconds.
  std::uint32_t timeout = 0;
  /// The persistence granularity, as a prefix length of the client address.
  std::uint8_t persistence_prefix = 32;
  /// Empty for none.
  std::string persistence_engine;

  bool operator==(const IpvsService &) const = default;
};

enum class IpvsForwarding : std::uint32_t {
  nat = IP_VS_CONN_F_MASQ,
  local = IP_VS_CONN_F_LOCALNODE,
  tunnel = IP_VS_CONN_F_TUNNEL,
  direct = IP_VS_CONN_F_DROUTE,
};

struct IpvsTunnel {
  /// IP_VS_CONN_F_TUNNEL_TYPE_IPIP, _GUE, _GRE
  std::uint8_t type = IP_VS_CONN_F_TUNNEL_TYPE_IPIP;
  /// The UDP port for GUE.
  std::uint16_t port = 0;
  /// IP_VS_TUNNEL_ENCAP_FLAG_*
  std::uint16_t flags = IP_VS_TUNNEL_ENCAP_FLAG_NOCSUM;

  auto operator<=>(const IpvsTunnel &) const = default;
};

struct IpvsDestinationKey {
  base::IpAddress address;
  std::uint16_t port = 0;

  auto operator<=>(const IpvsDestinationKey &) const = default;
};

struct IpvsDestination {
  IpvsDestinationKey key;
  IpvsForwarding forwarding = IpvsForwarding::nat;
  /// A destination with weight 0 gets no new connections.
  std::uint32_t weight = 1;
  /// The destination gets no new connections from the upper threshold on, until their number falls below the lower one.
  /// 0 means no limit.
  std::uint32_t upper_threshold = 0;
  std::uint32_t lower_threshold = 0;
  /// Only for IpvsForwarding::tunnel.
  IpvsTunnel tunnel;

  bool operator==(const IpvsDestination &) const = default;
};

/// Totals since the service or destination was created, and rates per second.
struct IpvsStatistics {
  std::uint64_t connections = 0;
  std::uint64_t packets_in = 0;
  std::uint64_t packets_out = 0;
  std::uint64_t bytes_in = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t connection_rate = 0;
  std::uint64_t packet_rate_in = 0;
  std::uint64_t packet_rate_out = 0;
  std::uint64_t byte_rate_in = 0;
  std::uint64_t byte_rate_out = 0;

  bool operator==(const IpvsStatistics &) const = default;
};

struct IpvsServiceReport {
  IpvsService service;
  IpvsStatistics statistics;
};

struct IpvsDestinationReport {
  IpvsDestination destination;
  IpvsStatistics statistics;
  std::uint32_t active_connections = 0;
  std::uint32_t inactive_connections = 0;
  std::uint32_t persistent_connections = 0;
};

enum class IpvsSyncRole : std::uint32_t { master = IP_VS_STATE_MASTER, backup = IP_VS_STATE_BACKUP };

struct IpvsSyncDaemon {
  IpvsSyncRole role = IpvsSyncRole::backup;
  std::string interface;
  std::uint32_t id = 0;
  /// The following members need Linux 4.3. Unset ones keep the kernel's default.
  std::optional<std::uint16_t> max_length;  // bytes of UDP payload
  std::optional<base::IpAddress> group;
  std::optional<std::uint16_t> port;
  std::optional<std::uint8_t> ttl;

  bool operator==(const IpvsSyncDaemon &) const = default;
};

/// In seconds. 0 leaves the kernel's value unchanged.
struct IpvsTimeouts {
  std::uint32_t tcp = 0;
  std::uint32_t tcp_fin = 0;
  std::uint32_t udp = 0;

  bool operator==(const IpvsTimeouts &) const = default;
};

/// One change of the table.
struct IpvsChange {
  enum class Kind : std::uint8_t {
    add_service,
    set_service,
    add_destination,
    set_destination,
    remove_destination,
    remove_service,
  };
  Kind kind = Kind::add_service;
  /// Removing a service removes its destinations too. For a removal, and for any change of a destination, only the key
  /// of the service is used.
  IpvsService service;
  IpvsDestination destination;

  bool operator==(const IpvsChange &) const = default;
};

/// Writes requests to IPVS into a batch.
class IpvsRequests {
 public:
  /// `batch` must outlive this object.
  IpvsRequests(Batch &batch, std::uint16_t family) : batch_{batch}, family_{family} {}

  void change(const IpvsChange &change);
  void start_daemon(const IpvsSyncDaemon &daemon);
  /// Fails with EINVAL or ESRCH if no daemon of that role runs.
  void stop_daemon(IpvsSyncRole role);

  void set_timeouts(const IpvsTimeouts &timeouts);
  /// Removes all services, including those of other programs.
  void flush();

  void get_timeouts();
  void dump_services();
  void dump_destinations(const IpvsServiceKey &service);

 private:
  void begin(std::uint8_t command, std::uint16_t flags = 0);
  void put_service(const IpvsService &service);
  void put_key(const IpvsServiceKey &key);
  void put_key_values(const IpvsServiceKey &key);
  void put_destination(const IpvsDestination &destination);
  void put_destination_key(const IpvsDestinationKey &key);

  Batch &batch_;
  std::uint16_t family_;
};

/// Parse the replies to dump_services() and dump_destinations(). Unknown attributes are skipped.
Parsed<IpvsServiceReport> parse_ipvs_service(const Message &message, std::uint16_t family);
Parsed<IpvsDestinationReport> parse_ipvs_destination(const Message &message, std::uint16_t family);
/// Parses the reply to get_timeouts().
Parsed<IpvsTimeouts> parse_ipvs_timeouts(const Message &message, std::uint16_t family);

}  // namespace sempervivum::netlink
