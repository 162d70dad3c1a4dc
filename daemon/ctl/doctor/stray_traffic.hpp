/// Captures the packets that a neighbour sends to this host for a VIP which this host does not have. They show that the
/// neighbour has ignored the announcements of the master.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "daemon/ctl/doctor/evidence.hpp"
#include "daemon/ctl/doctor/vip_tap.hpp"

namespace sempervivum::ctl {

inline constexpr const char *stray_traffic_name = "sent-to-old-master";

/// Returns whether the traffic is for the instance, and is more than what was under way during a failover. Pure.
bool is_lasting(const StrayTraffic &traffic, const vrrp::ExaminedInstance &instance);
std::string stray_traffic_text(const StrayTraffic &traffic);

class StrayTrafficTap {
 public:
  explicit StrayTrafficTap(std::span<const vrrp::ExaminedInstance> instances);

  std::vector<StrayTraffic> read() const;

 private:
  struct AbsentVip {
    std::string instance;
    base::InterfaceIndex link;
    std::string link_name;
  };

  using AbsentVips = std::map<base::IpAddress, AbsentVip>;

  static AbsentVips absent_vips(std::span<const vrrp::ExaminedInstance> instances);

  AbsentVips vips_;
  VipTap tap_;
};

}  // namespace sempervivum::ctl
