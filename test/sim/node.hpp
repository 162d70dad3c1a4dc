/// One daemon of vrrp/simulation with one instance, and the real codec between it and the network.
///
/// Its contract is checked after every input: it holds the VIPs exactly while master, explains each transition exactly
/// once, sends exactly one priority 0 advert when it resigns, and arms only the timers of its state. It may repeat
/// that advert when its link returns soon after it was master.
///
/// A node that loses its own address resigns from that address, and one without an address sends nothing. A node that
/// can neither receive nor send is not master and does not try to be.
///
/// In a graceful stop a node keeps its VIPs until it receives another master's advert, but no longer than any successor
/// needs. It sends one priority 0 advert and nothing else.
///
/// A manual failover works the same way, but the node stays master if no other takes over, and its maintenance does not
/// count as a fault until the outcome is known.
///
/// A stalled process neither participates nor counts as master; it can only crash or wake up. After it has woken and
/// handled its timers and sockets, in either order:
///   * a master that was silent for longer than its peers' timeout is backup and has sent nothing, if it first read the
///     recent advert of a peer. If no advert had queued, or it is the address owner, it has kept the VIPs and
///     advertised;
///   * with timer_expired_backup such a master has sent nothing, and has kept the VIPs only if it knows of no peer;
///   * a backup that is an advert interval late for the first time, and had a queued advert from a master that it
///     accepts, follows that master.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/network.hpp"
#include "sim/replay_check.hpp"
#include "sim/scenario.hpp"
#include "sim/trace.hpp"
#include "vrrp/simulation/node.hpp"

namespace sempervivum::sim {

/// An injected defect, to show that the invariant checker detects it.
enum class Defect : std::uint8_t {
  nothing,
  tie_break,         // both sides of a tie think they have won
  ignores_higher,    // a master ignores adverts of higher priority
  never_takes_over,  // a backup never takes over
  takes_over_early,  // a backup waits for one advert instead of its three
  one_advert_only,   // a master sends its first advert only
  keeps_vips,        // addresses stay after mastership
  silent_stop,       // no priority 0 advert at the end
  ignores_stall,     // does not check the clock after a stall
  yields_alone,      // gives up its addresses after a stall although it is alone
  forgets_source,    // forgets its source before it resigns
  ignores_faults,    // does not notice that it can neither receive nor send
  releases_early,    // gives up its addresses before another one has them
  releases_late,     // keeps them although another one has them
};
std::optional<Defect> defect_named(std::string_view name);

class Node {
 public:
  Node(const Scenario &scenario, std::size_t index, Defect broken, const Trace &trace);

  // Injected events.
  void restart(base::Instant now);
  void crash(base::Instant now);
  void stop(base::Instant now);
  /// Like stop(), but a master keeps its VIPs until another node has taken over.
  void stop_gracefully(base::Instant now);
  /// Whether it lacks its link, an address of its own or a socket, or has maintenance.
  void set_fault(vrrp::FaultReason reason, bool there, base::Instant now);
  /// Whether the script succeeds from now on; it reports at once.
  void set_script(bool success, base::Instant now);
  void reload(const vrrp::RouterConfig &config, base::Instant now);
  void yield(base::Instant now);
  /// Executes an operator's command.
  void begin_switchover(const vrrp::Switchover &switchover, base::Instant now);
  void fail_back(base::Instant now);
  void maintain(base::Instant now);
  /// As if BFD did not reach the master any more.
  void lose_master(base::Instant now);
  /// The process is not scheduled until then.
  void stall(base::Instant until, bool timers_first, base::Instant now);

  /// Returns whether the advert reached the router.
  bool receive(const Packet &packet, base::Instant now);
  base::Instant next_deadline();
  /// Runs what is due, which may be the end of a stall.
  void fire(base::Instant now);
  /// What is to be sent since the last call; valid until the next input.
  std::vector<Packet> &outbox() { return outbox_; }

  // What the invariant checker sees.
  bool takes_part() const;
  bool is_master() const { return holds_vips() && !has_resigned(); }
  /// Whether it answers for the VIPs, also during a graceful stop.
  bool holds_vips() const { return is_running() && router().state() == vrrp::State::master; }
  bool in_graceful_stop() const { return holds_vips() && has_resigned(); }
  bool is_held_backup() const { return router().is_held_backup(); }
  /// For how long it may answer without being master.
  base::Duration max_hold_time() const {
    return router().in_graceful_stop() ? router().config().successor_timeout : router().succession_time();
  }
  base::Instant resigned_at() const { return resigned_at_; }
  /// An event of its router is still due at this moment.
  bool has_due_timer(base::Instant now) const;
  /// When it released its VIPs voluntarily, if it was master when its graceful stop began.
  base::Instant moved_at() const { return moved_at_; }
  const vrrp::RouterConfig &config() const { return config_; }
  base::Priority priority() const { return router().priority(); }
  const base::IpAddress &address() const { return address_; }
  base::Instant master_since() const { return master_since_; }
  base::Instant last_sent() const { return last_sent_; }
  /// Master, but sends nothing until it knows that there is no other master.
  bool listens() const { return is_master() && router().listens(); }
  /// When it did so last.
  base::Instant last_listened() const { return last_listened_; }
  bool can_take_part() const { return std::ranges::none_of(faults_, vrrp::blocks_adverts); }
  /// When anything but an advert or a timer last acted on it.
  base::Instant changed_at() const { return changed_at_; }
  unsigned elections() const { return elections_; }

 private:
  /// After an advert the node takes over exactly when no such advert has come for `wait`. This is calculated from the
  /// RFC, independently of Router.
  struct ExpectedTakeover {
    base::Instant at;
    base::Duration wait;
    /// The master's interval as learned.
    base::Duration interval;
  };

  /// The state of the process when it was last scheduled.
  struct Stall {
    base::Instant until;
    bool timers_first;
    /// The time before which no peer of this master takes over; empty if a change intervened or it was still listening.
    std::optional<base::Instant> stall_deadline;
    std::vector<Packet> backlog{};
  };

  /// State that ends with the process.
  struct Process {
    ReplayCheck replay_check;
    vrrp::State state = vrrp::State::init;
    bool has_addresses = false;
    std::optional<Stall> stall;
    /// As of the last input.
    bool resigned = false;
    bool listened = false;
    /// It is waiting for a successor.
    bool moves = false;
    bool awaits_maintenance = false;
  };

  bool process(const Packet &packet, base::Instant now);
  void wake(base::Instant now);
  void fire_timers(base::Instant now);
  void check_woken(const Stall &stall, base::Instant now) const;
  void check_listening(bool knew_peer) const;
  bool has_master_advert(const std::vector<Packet> &backlog) const;
  vrrp::Arrival arrival(const Packet &packet) const;
  std::optional<vrrp::HeardAdvert> read(const Packet &packet) const;
  const vrrp::Router &router() const { return machine_->router(0); }
  bool is_stalled() const { return process_ && process_->stall; }
  bool is_running() const { return process_ && !process_->stall; }
  /// It has resigned and still holds the VIPs.
  bool has_resigned() const { return router().in_graceful_stop() || router().in_switchover(); }
  bool is_cut_off() const;
  void update_maintenance(base::Instant now);
  void expect_takeover(const vrrp::HeardAdvert &advert, base::Instant now);
  base::Duration own_skew(base::Duration interval) const;
  void on_resignation(base::Instant now);
  void on_advert(vrrp::HeardAdvert advert, base::Instant now, base::Duration queued_for = {});
  void configure(const vrrp::RouterConfig &config);
  void changed(base::Instant now);
  void disturb(base::Instant now);

  void dispatch(const vrrp::RouterInput &input, base::Instant now, unsigned expected_resignations);
  void check_step(base::Instant now, unsigned expected_resignations);
  unsigned send(vrrp::State from, base::Instant now);
  void send(base::Priority priority, base::Instant now);
  void entered(vrrp::State from, base::Instant now);
  void check_contract(vrrp::State from, unsigned resignations, unsigned expected_resignations, base::Instant now);
  void check_timers() const;
  [[noreturn]] void violate(std::string_view what) const;

  const Scenario *scenario_;
  Defect defect_;
  const Trace *trace_;
  std::size_t index_;
  std::string name_;
  /// The configuration in use: config_, unless a defect changes it.
  std::unique_ptr<vrrp::Plan> plan_;
  base::IpAddress address_;
  std::unique_ptr<simulation::Node> machine_;
  vrrp::RouterConfig config_;
  /// The state of the machine, which outlives the daemon.
  std::set<vrrp::FaultReason> faults_;
  bool script_succeeds_ = true;
  /// The address that the daemon knows; without it, adverts have no source.
  bool has_source_ = true;
  std::unique_ptr<Process> process_;
  std::vector<Packet> outbox_;

  // The recording, and the number of decisions in it.
  std::size_t decision_count_ = 0;
  base::Instant master_since_{};
  base::Instant last_sent_{};
  /// When it last sent an advert that was no resignation.
  base::Instant last_advertised_{};
  base::Instant moved_at_ = base::Instant::min();
  base::Instant resigned_at_{};
  base::Instant last_listened_{};
  /// Whether the last advert of another node had a priority above 0, and when the last such advert came.
  bool knows_peer_ = false;
  base::Instant last_heard_{};
  base::Instant changed_at_{};
  std::optional<ExpectedTakeover> expected_takeover_;
  unsigned elections_ = 0;
  /// It was already late once in its current state, and does not listen a second time.
  bool late_before_ = false;
};

}  // namespace sempervivum::sim
