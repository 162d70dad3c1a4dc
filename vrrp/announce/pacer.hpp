/// Spaces announcements according to garp_interval and gna_interval. The global keywords apply to each interface
/// separately, and those of a garp_group to its interfaces together. A VMAC or ipvlan counts as the interface below it.
///
/// A lane is a queue of announcements that share one interval; IPv4 and IPv6 have separate lanes. Within a lane every
/// queued address is announced once before any is repeated. One that fails for a shortage gets another turn in its
/// lane. Announcements without a lane are sent as a SpreadBurst.
///
/// The probes of an examination use the turns that no announcement needs, so an announcement does not wait for a
/// probe. One that follows a probe too closely makes the next probe wait longer, which keeps the average rate.
/// Refreshes may fill every turn for ever, so once a lane has been busy for ten seconds a probe goes first, unless an
/// urgent announcement is queued.
///
/// Thread: the protocol thread only.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "event/timers.hpp"
#include "netlink/link_cache.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/announce/spread_burst.hpp"
#include "vrrp/announce/unsent_announcements.hpp"
#include "vrrp/plan/plan.hpp"

namespace sempervivum::vrrp {

class Pacer {
 private:
  struct Job;

 public:
  /// A handle like Announcer::Burst. Destroying it cancels the announcements that have not been sent.
  struct Burst {
    std::unique_ptr<SpreadBurst> unpaced;
    std::vector<std::shared_ptr<Job>> later;

    /// Returns the announcements that have not had their turn in a lane.
    UnsentAnnouncements unsent() const;
    /// Returns whether set() has removed some of them from their lane.
    bool is_interrupted() const;
  };

  /// A request for a turn. Destroying it cancels the request.
  using Turn = std::shared_ptr<const std::function<void()>>;

  Pacer(event::Timers &timers, Announcer &announcer, const netlink::LinkCache &link_cache);
  Pacer(const Pacer &) = delete;
  Pacer &operator=(const Pacer &) = delete;
  ~Pacer();

  /// Sets the intervals. If they differ from the current ones, requests are discarded and queued bursts are
  /// interrupted. The owner of such a burst can announce its unsent() part again.
  void set(std::vector<GarpIntervals> paces);
  /// With `is_urgent`, the first round waits for no probe. `replaced` is the burst that the caller is about to destroy.
  /// The new one keeps its place in the queue, so that frequent bursts cannot starve the last addresses.
  [[nodiscard]] Burst announce(const Announcer::Addresses &addresses, unsigned rounds, bool is_urgent = true,
                               const Burst &replaced = {});
  /// Returns the interval that applies on the link, or 0.
  base::Duration interval(base::InterfaceIndex link, base::Family family) const;
  /// Calls `granted` when one probe may be sent on the link, which may be within this call. A lane keeps only its
  /// latest request.
  [[nodiscard]] Turn request_spare_turn(base::InterfaceIndex link, base::Family family, std::function<void()> granted);

 private:
  class Lane;
  /// Identifies a lane by the index into `paces_`, the interface (only for the global intervals) and the family.
  struct Key {
    std::size_t pace;
    std::string interface;
    base::Family family;

    auto operator<=>(const Key &) const = default;
  };

  std::optional<Key> key_of(base::InterfaceIndex index, base::Family family) const;
  Lane *lane_of(base::InterfaceIndex link, base::Family family);

  event::Timers &timers_;
  Announcer &announcer_;
  const netlink::LinkCache &link_cache_;
  std::vector<GarpIntervals> paces_;
  std::map<Key, std::unique_ptr<Lane>> lanes_;
};

}  // namespace sempervivum::vrrp
