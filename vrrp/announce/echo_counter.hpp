/// Counts the announcements that this host has sent from virtual MACs, to recognise those that come back.
///
/// A bridge port in hairpin mode reflects them, and they cannot be told from those of a peer, which has the same MAC.
/// An announcement is certainly another host's only if more arrive than this host has just sent. Pure.
#pragma once

#include <cstddef>
#include <map>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "vrrp/plan/virtual_link_plan.hpp"

namespace sempervivum::vrrp {

class EchoCounter {
 public:
  /// Ignores a sender that is not a virtual MAC.
  void on_sent(const base::HardwareAddress &sender, base::Instant now) {
    if (!is_virtual_mac(sender)) return;
    auto &expected = expected_[sender];
    expected = {now < expected.until ? expected.count + 1 : 1, now + echo_timeout};
  }

  /// Counts a received announcement, and returns whether it may be one of ours.
  bool on_received(const base::HardwareAddress &sender, base::Instant now) {
    const auto found = expected_.find(sender);
    if (found == expected_.end() || found->second.count == 0 || now >= found->second.until) return false;
    --found->second.count;
    return true;
  }

 private:
  static constexpr std::chrono::seconds echo_timeout{1};

  struct Expected {
    std::size_t count = 0;
    base::Instant until{};
  };

  std::map<base::HardwareAddress, Expected> expected_;
};

}  // namespace sempervivum::vrrp
