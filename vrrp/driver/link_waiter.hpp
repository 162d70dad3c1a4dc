/// Keeps an instance from becoming master while its link has a carrier but passes no packets (--await-link).
///
/// Silence proves that there is no master only if other hosts can be heard. So the next hops on the interface are
/// probed when an instance starts and whenever its carrier returns. The wait ends when the instance receives an advert
/// or becomes master, and after 60 s at the latest. An instance without a neighbour to probe does not wait.
///
/// A link passes packets from an advert for any instance that waits there, from the first answer of a probed neighbour,
/// or from the first request of another host unless that may be a guest of this one. It stops passing when the
/// neighbours have answered and are then silent for a second; with IPv6, which allows one probe a second, for a second
/// and a half. A neighbour may limit its answers, so a further silence counts only if two probes in a row have been
/// answered since the last one.
///
/// Pure: the time is an argument, and a callback sends the probes.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "vrrp/driver/instance_driver.hpp"

namespace sempervivum::vrrp {

class LinkWaiter {
 public:
  static constexpr std::chrono::seconds max_wait{60};

  /// No function may call the LinkWaiter.
  struct Callbacks {
    /// Returns the neighbours that can be probed for an instance. It is asked again while there are none.
    std::function<std::vector<base::IpAddress>(const InstancePlan &plan)> targets;
    std::function<void(const std::string &interface, const base::IpAddress &target)> probe;
    /// Receives a line for the log and the events.
    std::function<void(const std::string &instance, const std::string &text)> report;
    /// Returns whether packets can arrive at the interface without having passed its uplink, as at a bridge.
    std::function<bool(const std::string &interface)> has_guests = [](const std::string &) { return false; };
  };

  explicit LinkWaiter(Callbacks callbacks) : callbacks_{std::move(callbacks)} {}

  /// Starts a wait at `at`, if the option applies to the instance. The instance must live until it is forgotten.
  void begin(InstanceDriver &instance, base::Instant at);
  /// Ends the waits on an interface that has lost its carrier.
  void end(const std::string &interface, base::Instant now);
  void forget(const InstanceDriver &instance);
  /// Takes the sender of an ARP packet of another host, or the target of a neighbour advertisement.
  void on_neighbour(const std::string &interface, const base::IpAddress &neighbour, base::Instant now);
  /// Another host has solicited a neighbour: a client looks for a VIP, or a peer that waits too for the gateway.
  void on_solicitation(const std::string &interface, base::Instant now);

  /// Returns when expire() is due, or nothing if no instance waits. Only begin() and expire() bring it forward.
  std::optional<base::Instant> deadline() const;
  void expire(base::Instant now);

 private:
  struct Wait {
    InstanceDriver *instance;
    base::Instant began;
    /// Since when the takeover is blocked, and whether that has been reported.
    std::optional<base::Instant> held_at{};
    bool reported = false;
  };
  struct Link {
    std::vector<Wait> waits;
    std::vector<base::IpAddress> targets;
    bool passes = false;
    /// The last answer of a target. It is cleared after a second of silence.
    std::optional<base::Instant> answered_at;
    bool counts_silence = true;
    unsigned unanswered_ticks = 0;
    base::Instant probed_at = base::Instant::min();
    base::Instant next_tick;
  };
  using Key = std::pair<std::string, base::Family>;

  void tick(const Key &key, Link &link, base::Instant now);
  void on_traffic(const Key &key, Link &link, base::Instant now) const;
  void find_targets(Link &link) const;
  void update(Link &link, base::Instant now) const;
  bool update(Wait &wait, const Link &link, base::Instant now) const;

  Callbacks callbacks_;
  std::map<Key, Link> links_;
};

}  // namespace sempervivum::vrrp
