/// What a command with --hosts asks of keepalivedctl on a node, and the reply.
///
/// The node runs `keepalivedctl /internal/node` as root, with the request on its standard input. The described members
/// are JSON keys, and the nodes may run different releases: add new ones at the end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/page.hpp"
#include "daemon/api/reload_trial.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {
BOOST_DESCRIBE_STRUCT(TcpListener, (), (address, port))
}

namespace sempervivum::ctl {

inline constexpr std::string_view node_request_path = "/internal/node";

/// An address and a TCP port.
using Endpoint = vrrp::TcpListener;

/// A probe of this port asks whether the address answers at all, even if only with a reset.
inline constexpr std::uint16_t any_port = 0;
/// So many probes take less than three seconds, even if all are silent.
inline constexpr std::size_t max_probes_per_request = 1024;

/// Of the results of several nodes, the last in this list counts.
///
///   unasked  The node has the address itself, or could not send the probe.
BOOST_DEFINE_FIXED_ENUM_CLASS(ProbeResult, std::uint8_t, unasked, silent, closed, open)

/// A port at which a connection exists, or has just been closed.
struct UsedPort {
  Endpoint endpoint{};
  bool has_clients = false;
};
BOOST_DESCRIBE_STRUCT(UsedPort, (), (endpoint, has_clients))

struct NodeRequest {
  std::optional<daemon::ReloadTrialRequest> trial{};
  /// Asks for the status page and the listeners.
  bool status = false;
  bool used_ports = false;
  std::vector<Endpoint> probes{};
  /// The probes are sent only to addresses that need no gateway.
  bool stays_on_link = false;
  /// The instances that are to announce their VIPs.
  std::vector<std::string> announce{};
  /// Unicast peers of which the command wants to know whether they still run VRRP.
  std::vector<base::IpAddress> former_peers{};
  bool running_source = false;
  /// Endpoints of this node, at which it is to watch for clients for a second.
  std::vector<Endpoint> watched{};
};
BOOST_DESCRIBE_STRUCT(NodeRequest, (),
                      (trial, status, used_ports, probes, stays_on_link, announce, former_peers, running_source,
                       watched))

struct NodeReply {
  /// Why the daemon has not answered. The other members are then incomplete.
  std::string failure{};
  daemon::ReloadTrialReply trial{};
  daemon::StatusPage page{};
  std::vector<Endpoint> listeners{};
  /// It is empty if the kernel does not tell.
  std::optional<std::vector<UsedPort>> used_ports{};
  /// One for each probe.
  std::vector<ProbeResult> results{};
  /// Those of `former_peers` that are known not to run VRRP.
  std::vector<base::IpAddress> stopped_peers{};
  /// The snapshot of the running configuration, in hexadecimal.
  std::string running_source{};
  /// Those of `watched` that have clients.
  std::vector<Endpoint> with_clients{};
};
BOOST_DESCRIBE_STRUCT(NodeReply, (),
                      (failure, trial, page, listeners, used_ports, results, stopped_peers, running_source,
                       with_clients))

}  // namespace sempervivum::ctl
