/// Infers from the priority of a peer whether its weighted checks fail.
///
/// An advert says nothing about checks, but the nodes of a cluster usually track the same things with the same
/// weights. With that assumption a peer is taken to fail in two cases:
///   * Its priority is lower than it has been, by exactly one of our weights or by all of them, and that drop is a
///     failure (see is_failure_drop()).
///   * Its priority is so low that it would not take over even if all our checks failed, although it would with
///     the weights added. With priority 150 and weight -60 it is below 90, and above 30.
///
/// The second case does not apply to a peer that was heard to rise to its priority by all weights. A peer whose
/// priority is just ours less a weight is not taken to fail, because many healthy pairs are spaced like that.
///
/// Pure. Without weights nothing is stored and no peer is taken to fail.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "base/address.hpp"
#include "base/strong.hpp"
#include "vrrp/router/router_config.hpp"

namespace sempervivum::vrrp {

/// Returns whether a peer's drop in priority means a failed check. That is so if it is at least one of the negative
/// `weights`, or larger than the distance between the two nodes, so that it would cause a failover on the preferred
/// one. Smaller drops also occur when a reload edits the priority or replaces a script with a small positive weight.
bool is_failure_drop(base::Priority from, base::Priority to, base::Priority own, std::span<const int> weights);

class PeerHealth {
 public:
  static constexpr std::size_t max_peers = 8;

  /// `weights`: the instance's weights that are not 0.
  void record(const HeardAdvert &advert, std::span<const int> weights);
  /// `advert` must have been passed to record(). `own` is our priority while our checks pass.
  bool seems_to_fail(const HeardAdvert &advert, base::Priority own, std::span<const int> weights) const;

 private:
  struct Peak {
    base::IpAddress sender;
    base::Priority priority;
    /// The peer has risen to it by the sum of the weights, so all of its checks pass there.
    bool is_healthy = false;
  };

  bool is_known_healthy(const HeardAdvert &advert) const;

  std::vector<Peak> peaks_;
};

}  // namespace sempervivum::vrrp
