/// The part of a burst of announcements that still waits because of garp_interval or gna_interval.
#pragma once

#include <vector>

#include "base/address.hpp"

namespace sempervivum::vrrp {

struct UnsentAnnouncements {
  /// In the order in which they are due.
  std::vector<base::IpAddress> addresses{};
  /// The number of rounds, including the one that has begun; 0 if nothing waits.
  unsigned rounds = 0;

  bool operator==(const UnsentAnnouncements &) const = default;
};

}  // namespace sempervivum::vrrp
