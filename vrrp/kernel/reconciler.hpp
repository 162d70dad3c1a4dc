/// What our masters hold in the kernel, and putting back what others take away.
///
/// Each instance has a Claim. While it holds addresses, routes and rules, one that
/// somebody else deletes (a network manager, a person) is set again at once, without
/// an election; when that happens too often (restore_limit.hpp) the claim's owner is
/// told to step down. keepalived steps down the first time. What is not tracked is
/// left alone until the next reload; what went because its interface was set down
/// comes back with the interface. Our own removals, and routes that go with an address, do not count.
///
/// What the kernel refuses, or what has no interface yet, stays wanted: it is tried
/// again when the host has changed, and every few seconds, for not every change is told
/// (somebody else's route to a gateway). A refusal is logged once, not at each try.
///
/// The host's own addresses stay what they were: first of their network, so that what
/// leaves the host has them as source, even if ours were there before them.
///
/// All changes of one call leave in one netlink batch. The kernel has carried out
/// a batch of ordinary size when the call returns; failures are logged later.
///
/// Thread: the protocol thread only. A Claim must not outlive its reconciler.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/rare.hpp"
#include "event/once_per_turn.hpp"
#include "netlink/monitor.hpp"
#include "netlink/socket.hpp"
#include "vrrp/kernel/expected_removals.hpp"
#include "vrrp/kernel/resource_batch.hpp"
#include "vrrp/plan/resources.hpp"
#include "vrrp/protocol/restore_limit.hpp"

namespace sempervivum::vrrp {

class Reconciler;

/// Resources as they meet the interfaces there are.
struct Placed {
  Holdings held;
  /// For want of an interface.
  Resources unplaced;
};

class Claim {
 public:
  /// Somebody removes what is ours faster than it makes sense to put it back.
  using GiveUp = std::function<void(base::Instant now)>;

  /// Whether what is held follows a master or is always there: for the words of the log.
  enum class Kind : std::uint8_t { resource, static_resource };

  /// Addresses that had been missing are there at last: nobody knows yet where.
  using Completed = std::function<void()>;

  Claim(Reconciler &reconciler, GiveUp give_up, Kind kind = Kind::resource, Completed completed = {});
  Claim(const Claim &) = delete;
  Claim &operator=(const Claim &) = delete;
  ~Claim();

  /// From now on these are held, and no others: sets what is missing, removes
  /// what is held and no longer named. `owner` names us in the log, and outlives
  /// the claim. Returns whether an address was added.
  bool hold(const Resources &wanted, const std::string &owner);
  /// Removes what is held and not among `wanted`; the first half of hold().
  void shed(const Resources &wanted, const std::string &owner);
  /// Whether an interface has changed since hold(): it may be another one of the same
  /// name, and then hold() sets again what went with the old one. Not while plans change.
  bool is_outdated() const;
  /// Removes what is held, and those of `resources` that an earlier life left.
  void release(const Resources &resources, const std::string &owner);
  /// Sets again what is held, tracked and missing, however often it was removed.
  void complete();
  /// Calls `then` when the kernel has carried out what was asked for: at once if it has.
  /// Only the last one given is called, and none after release() or the claim's end.
  void when_carried_out(std::function<void()> then);
  /// What is wanted and cannot be had, each with the kernel's words for it.
  std::vector<std::string> refusals() const;
  /// Whether what others remove is put back; once it is again, all that is missing.
  void set_insistent(bool insistent);

 private:
  friend class Reconciler;
  struct Asked;
  /// What is wanted and not there, but for what somebody has just removed. Seldom any.
  struct Absent {
    /// Waits for an interface.
    Resources unplaced;
    /// By describe(): what the kernel refused when it was asked last, and its errno.
    std::map<std::string, int> refused;
    /// By describe(): not tracked, and removed by somebody else.
    std::set<std::string> left_alone;
  };
  void take(Placed placed);
  const Resources &held() const { return contents(held_); }
  RestoreLimit &limit(const std::string &what);
  bool waits() const { return absent_ && !absent_->unplaced.empty(); }
  bool is_refused(const std::string &what, int code) const;
  bool leaves_alone(const std::string &what, bool removed);
  void forget_refusals();
  void follow_names();

  Reconciler &reconciler_;
  GiveUp give_up_;
  Completed completed_;
  Kind kind_;
  bool insistent_ = true;
  const std::string *owner_ = nullptr;
  Holdings held_;
  base::Rare<Absent> absent_;
  std::uint64_t generation_ = 0;
  /// The last one; null when the answer has come.
  Asked *asked_ = nullptr;
  /// By describe().
  base::Rare<std::map<std::string, RestoreLimit>> limits_;
};

class Reconciler {
 public:
  Reconciler(boost::asio::io_context &io, netlink::Socket &socket, netlink::Monitor &monitor, base::Log log);
  Reconciler(const Reconciler &) = delete;
  Reconciler &operator=(const Reconciler &) = delete;

  /// Whether the kernel has answered for everything asked of it.
  bool idle() const { return socket_.idle(); }
  /// Another number after each change of an interface.
  std::uint64_t generation() const { return generation_; }
  /// Sets soon whatever is wanted and not there, also what is not tracked: for a reload.
  void compare();
  /// Between the two calls names lead to interfaces of the next plan already, which the
  /// claims of this one do not follow.
  void begin_change();
  void end_change();
  /// These are the host's own: they are never removed, whoever holds them, and set without our mark.
  void spare(std::set<OwnAddress> own) { spared_ = std::move(own); }
  const std::set<OwnAddress> &spared() const { return spared_; }
  bool spares(const PlannedAddress &address) const { return spared_.contains(OwnAddress{address}); }
  /// Whether a claim has it.
  bool holds(const netlink::AddressKey &address) const;

 private:
  friend class Claim;

  /// The least time between two tries because of news, and the time to the next without.
  static constexpr base::Duration soon = std::chrono::milliseconds{50};
  static constexpr base::Duration later = std::chrono::seconds{2};

  struct Removed {
    std::set<netlink::AddressKey> addresses{};
    std::set<netlink::RouteKey> routes{};
    std::set<netlink::Rule> rules{};

    bool has(const PlannedAddress &planned) const { return addresses.contains(planned.address.key()); }
    bool has(const PlannedRoute &planned) const { return routes.contains(planned.route.key()); }
    bool has(const PlannedRule &planned) const { return rules.contains(planned.rule); }
  };
  /// What has happened since the loop's last turn.
  struct Gone {
    Removed all{};
    /// The part of `all` that we have not caused.
    Removed by_others{};
    /// An interface has come up, or it is time: anything may be missing.
    bool everything = false;
    /// Names lead to other interfaces now.
    bool names = false;
    /// Interfaces on which an address of somebody else's came behind another.
    std::set<base::InterfaceIndex> overtaken{};

    /// Whether it went with something else, not by somebody's will.
    bool explains(const PlannedRoute &planned) const;
    static bool explains(const PlannedAddress &) { return false; }
    static bool explains(const PlannedRule &) { return false; }
  };
  /// Whether a request has all that a claim misses.
  enum class Extent : std::uint8_t { some, all_missing };

  Placed resolve(const Resources &wanted, const std::string &owner);
  void send(Claim &claim, ResourceBatch request, const std::string &owner, Extent extent = Extent::some);
  void learn(const Claim::Asked &asked, std::span<const netlink::RequestError> errors);
  void note_success(Claim &claim, const Claim::Asked &asked, const std::map<std::string, int> &refused);
  void log_failure(const std::string &owner, const ResourceBatch::Subject &subject,
                   const netlink::RequestError &error) const;
  void remove_spared(Resources &removed) const;
  void follow_routes();
  bool is_there(const PlannedAddress &planned) const;
  bool is_there(const PlannedRoute &planned) const;
  bool is_there(const PlannedRule &planned) const;
  bool can_be(const PlannedAddress &planned) const;
  bool can_be(const PlannedRoute &planned) const;
  static bool can_be(const PlannedRule &) { return true; }
  bool is_named(base::InterfaceIndex link, std::string_view name) const;
  bool is_in_place(const Resources &held) const;
  void note(const netlink::Change &change);
  void note(const netlink::RouteChange &change);
  void note_dropped_routes(const Gone &gone);
  void restore_all();
  template <class Planned>
  void gather(Claim &claim, const std::vector<Planned> &held, const Gone &gone, std::vector<Planned> &missing) const;
  Resources missing(Claim &claim, const Gone &gone) const;
  void restore(Claim &claim, Resources missing, const Gone &gone, base::Instant now);
  bool insist(Claim &claim, const std::string &what, base::Instant now);
  void try_after(base::Duration pause);
  void try_again();
  void give_way(base::InterfaceIndex link);
  std::set<netlink::AddressKey> held_on(base::InterfaceIndex link) const;

  netlink::Socket &socket_;
  netlink::Monitor &monitor_;
  base::Log log_;
  /// Those that hold something.
  std::set<Claim *> claims_;
  std::uint64_t generation_ = 1;
  Gone gone_;
  bool follow_failed_ = false;
  bool follows_routes_ = false;
  std::set<OwnAddress> spared_;
  ExpectedRemovals expected_;
  /// Held routes that the kernel has dropped with an address. It does not report that; the monitor
  /// finds it out later by reading all routes.
  std::set<netlink::RouteKey> dropped_routes_;
  /// Claims of which the kernel has refused something.
  std::set<Claim *> refused_;
  /// All claims are to be looked at, not only those.
  bool changes_ = false;  // between begin_change() and end_change()
  bool compares_ = false;
  boost::asio::steady_timer again_;
  /// When that is due.
  std::optional<base::Instant> again_at_;
  event::OncePerTurn look_soon_;
  base::Lifeline lifeline_;
  netlink::Subscription subscription_;
  netlink::Subscription route_subscription_;
};

}  // namespace sempervivum::vrrp
