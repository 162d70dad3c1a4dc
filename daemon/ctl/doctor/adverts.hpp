/// What one node has sent and heard for an instance during `doctor`. `-H doctor` joins these. The described members are
/// JSON keys.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "daemon/ctl/doctor/evidence.hpp"

namespace sempervivum::ctl {

struct AdvertReport {
  std::string name{};
  /// The interface below any VMAC; empty for a unicast instance without one.
  std::string interface{};
  base::Vrid vrid{};
  std::vector<base::IpAddress> vips{};
  /// Empty if no daemon has reported it.
  std::optional<vrrp::State> state{};
  bool in_maintenance = false;
  bool has_vip = false;
  /// False if the observations say nothing about the instance.
  bool examined = false;
  /// The addresses from which it may send adverts, and at which it receives unicast ones.
  std::vector<base::IpAddress> sources{};
  /// The multicast group, or the unicast peers.
  std::vector<base::IpAddress> destinations{};
  /// In seconds.
  double interval = 0;
  /// The number of its adverts that have left the host.
  unsigned sent = 0;
  /// The senders of adverts with its VRID or one of its VIPs that have reached the host.
  std::vector<base::IpAddress> heard{};
  /// Whether another host has answered ARP or neighbour discovery for a VIP; empty if no probe was sent.
  std::optional<bool> vip_answered{};
  /// False if the host has lost the source address that the file names.
  bool has_source = true;

  bool is_unicast() const { return !destinations.empty() && !destinations.front().is_multicast(); }
};
BOOST_DESCRIBE_STRUCT(AdvertReport, (),
                      (name, interface, vrid, vips, state, in_maintenance, has_vip, examined, sources, destinations,
                       interval, sent, heard, vip_answered, has_source))

/// Pure.
AdvertReport advert_report(const vrrp::ExaminedInstance &instance, bool is_examined, const Evidence &evidence);

}  // namespace sempervivum::ctl
