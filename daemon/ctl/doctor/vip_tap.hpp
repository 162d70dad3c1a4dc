/// Captures the headers of the packets that other hosts send to this host's own MAC address for some VIPs.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "base/address.hpp"
#include "base/fd.hpp"
#include "base/strong.hpp"

namespace sempervivum::ctl {

struct TappedPacket {
  base::InterfaceIndex link{};
  base::HardwareAddress sender{};
  base::IpAddress source{};
  /// It may be another address that ends like one of the VIPs.
  base::IpAddress destination{};
  /// The destination port; empty unless the packet is TCP.
  std::optional<std::uint16_t> tcp_port{};
};

class VipTap {
 public:
  /// The kernel keeps the first packets until they are read. Only the first 512 VIPs count, and without CAP_NET_RAW
  /// nothing is captured.
  explicit VipTap(std::span<const base::IpAddress> vips);

  /// It is readable while a packet waits.
  base::Fd socket() const { return socket_.borrow(); }
  /// Returns nothing if no packet waits.
  std::optional<TappedPacket> read() const;

 private:
  base::UniqueFd socket_;
};

}  // namespace sempervivum::ctl
