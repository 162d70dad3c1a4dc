/// Reads the kernel's IPVS table with its statistics.
///
/// The calls block until the kernel replies, which it does at once. Use them at start-up or in a thread that may block.
///
/// Thread: one at a time.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "base/system_error.hpp"
#include "netlink/channel.hpp"
#include "netlink/ipvs.hpp"

namespace sempervivum::netlink {

class IpvsReader {
 public:
  /// Looks up the IPVS family, which makes the kernel load the module if it can. ENOENT means that the kernel has no
  /// ip_vs. The reader stays in the network namespace in which it was opened.
  static base::SystemResult<IpvsReader> open();

  base::SystemResult<std::vector<IpvsServiceReport>> services();
  base::SystemResult<std::vector<IpvsDestinationReport>> destinations(const IpvsServiceKey &service);
  base::SystemResult<IpvsTimeouts> timeouts();

  std::uint16_t family() const { return family_; }

 private:
  IpvsReader(Channel channel, std::uint16_t family) : channel_{std::move(channel)}, family_{family} {}

  Channel channel_;
  std::uint16_t family_;
};

}  // namespace sempervivum::netlink
