/// The removals that we have requested and that the kernel has not reported yet. Pure.
///
/// The report can arrive many turns of the event loop later, after a reload has added the same address again. It must
/// not count as an external removal then.
#pragma once

#include <set>

#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

class ExpectedRemovals {
 public:
  /// Records that we have asked the kernel to remove these.
  void expect(const Resources &removed);
  /// Records that the kernel has refused to remove these, so it will not report them.
  void cancel(const Resources &refused);

  /// Each returns whether a reported removal was expected, and expects it no longer. The kernel
  /// removes secondary addresses with their primary one, so these are expected too.
  bool take(const netlink::Address &address);
  bool take(const netlink::Route &route);
  bool take(const netlink::Rule &rule);

 private:
  std::multiset<netlink::AddressKey> addresses_;
  std::multiset<netlink::RouteKey> routes_;
  std::multiset<netlink::Rule> rules_;
};

}  // namespace sempervivum::vrrp
