/// One running vrrp_instance: the InstanceDriver (driver/instance_driver.hpp) connected to the host.
///
/// An Instance passes packets and deadlines to the driver and carries out the effects: adverts and timers at
/// once, then, in the order they come (deferred_effects.hpp), addresses to netlink, announcements, log lines and
/// notify scripts. It decides nothing itself.
///
/// Thread: the protocol thread only. Allocates nothing per packet.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/rare.hpp"
#include "event/timers.hpp"
#include "vrrp/adverts/advert_port.hpp"
#include "vrrp/adverts/socket_pool.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/announce/announcements.hpp"
#include "vrrp/announce/pacer.hpp"
#include "vrrp/deferred_effects.hpp"
#include "vrrp/doctor/finding.hpp"
#include "vrrp/driver/group_driver.hpp"
#include "vrrp/driver/instance_driver.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/notify/notifier.hpp"
#include "vrrp/notify/observer.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/protocol/counters.hpp"
#include "vrrp/protocol/handover_state.hpp"
#include "vrrp/protocol/heard_routers.hpp"
#include "vrrp/protocol/input_record.hpp"
#include "vrrp/state_counter.hpp"

namespace sempervivum::vrrp {

/// What all instances share; outlives them.
struct Services {
  base::Log log;
  event::Timers &timers;
  DeferredEffects &deferred_effects;
  netlink::Monitor &monitor;
  SocketPool &sockets;
  netlink::Socket &netlink;
  Reconciler &reconciler;
  Pacer &pacer;
  Notifier &notifier;
  Observer &observer;
  InputRecord &inputs;
  StateCounter &state_counter;
  const std::function<void(base::Duration lag)> &late;
  /// Called when a master has ended.
  const std::function<void()> &ended;
  /// Called after every decision, and after an advert that differs from the one before.
  const std::function<void()> &decided;
  /// For the effects of one input; all take turns with it.
  Effects &effects;
};

class Instance final : public InstanceDriver,
                       private DeferredEffects::Executor,
                       private AdvertPort::Listener,
                       private RouterObserver {
 public:
  /// `services` outlives it.
  Instance(InstancePlan plan, const Services &services);
  Instance(const Instance &) = delete;
  Instance &operator=(const Instance &) = delete;
  ~Instance() override;

  const Counters &counters() const { return counters_; }
  void clear_counters() { counters_ = {}; }
  /// Of its adverts.
  const base::IpAddress &source() const { return port_.source(); }
  /// Of its socket; -1 without one.
  int descriptor() const { return port_.descriptor(); }
  /// When the state changed last, in seconds since 1970; 0: never.
  double last_transition() const { return last_transition_; }
  /// Why it became master last (master_resigned: it did not have to wait long);
  /// nothing: it never did.
  std::optional<Why> mastered_by() const { return mastered_by_; }
  /// What made it what it is: the last decision but remarks about priorities and near failovers.
  const std::optional<Explain> &last_decision() const { return last_decision_; }
  /// Other routers with its VRID, whether what they say is used or not.
  const HeardRouters &heard() const { return port_.heard(); }
  /// As master: when an advert of another master came last.
  std::optional<base::Instant> second_master_at() const {
    return incidents_ ? incidents_->rivals.last_heard() : std::nullopt;
  }
  /// As backup: when it had nearly taken over.
  std::optional<base::Instant> near_failover_at() const {
    return incidents_ ? incidents_->near_failover_at : std::nullopt;
  }
  /// As master: what the last examination has found (examiner.hpp).
  std::span<const DoctorFinding> findings() const {
    return incidents_ ? std::span<const DoctorFinding>{incidents_->findings} : std::span<const DoctorFinding>{};
  }
  /// Logs and counts those that are new.
  void note_findings(std::vector<DoctorFinding> findings);
  /// What the kernel refuses, in its words: addresses, routes, rules, adverts.
  std::vector<std::string> refusals() const;

  /// Sets what start() needs; a member of a group is then started by its group.
  void get_ready(const Health &health, base::Instant now);
  /// Instead of start(): goes on as the same instance did in another process.
  void resume(const HandoverState::Instance &before, base::Instant now);
  HandoverState::Instance remembered() const;
  /// As master: one advert out of turn, from which the peers' patience begins anew.
  void reassure();
  /// As backup: sends one advert, which the master answers with announcements.
  void prompt_master() { carry_out(SendAdvert{router().priority()}); }
  /// As master: sets again what went with an interface that has been replaced.
  void complete();
  /// See AdvertPort::take_place.
  void take_place(const Place &place);
  /// See AdvertPort::trouble.
  std::string socket_trouble() const { return port_.trouble(); }
  /// Ends without a word to the peers and leaves the addresses (option -V); only
  /// the stop scripts are run.
  void leave() { carry_out(Notify{Event::stop}); }
  /// Gives up what it will not have under `fresh`. All instances do so before any of
  /// them is reconfigured: what one gives up another may get.
  void shed(const InstancePlan &fresh);
  /// Somebody asked for it; only a master has something to announce.
  void announce_once();
  /// Writes the state to the FIFOs once more.
  void repeat_state();

 private:
  struct Incidents {
    SecondMaster rivals;
    std::optional<base::Instant> near_failover_at;
    LineLimit near_lines;
    std::vector<DoctorFinding> findings;
  };

  void execute(const Effect &effect, base::Priority priority) override;
  void carry_out(const Effect &effect) override;
  void on_new_plan() override;
  void on_new_health(const Health &before) override;
  void on_resigning() override;
  void on_hold_ending(const HeardAdvert &master) override;
  void on_peer_news() override { services_.decided(); }
  void on_timer(Timer timer, base::Instant now);
  void note_lag(base::Duration lag);
  void hear(const HeardAdvert &advert, base::Instant now) override;
  void note_refused(RejectReason reason, const Arrival &arrival) override;
  void note_input(const Router &router, const RouterInput &input) override;
  void note_decision(const Explain &decision, base::Instant at) override;
  void note_faults(const FaultSet &faults);
  void note_second_master(const base::IpAddress &sender, std::string_view how, base::Instant now);
  void suggest_await_link();
  void note_rival(const Explain &decision);
  void tell_split_brain(const std::string &rival, std::string_view how);
  void count_second_master(std::string text);
  void count(const Explain &decision);
  void hold();
  void announce_extra();
  void announce_source();
  void answer_itself(bool answers);
  // The priority is what it was when the effect was asked for.
  void perform(const SendAdvert &effect, base::Priority priority);
  void perform(const SetTimer &effect, base::Priority priority);
  void perform(const CancelTimer &effect, base::Priority priority);
  void perform(const AddAddresses &effect, base::Priority priority);
  void perform(const RemoveAddresses &effect, base::Priority priority);
  void perform(const Announce &effect, base::Priority priority);
  void perform(const Notify &effect, base::Priority priority);
  void perform(const Explain &effect, base::Priority priority);
  void announce(unsigned rounds);
  void remember(const Explain &decision);

  const Services &services_;
  Claim claim_;
  Pacer::Burst burst_;
  InputRecord::Place recorded_;
  /// Those that have been armed before.
  std::array<std::unique_ptr<event::Alarm>, timer_count> alarms_;
  Counters counters_;
  base::Rare<Incidents> incidents_;
  std::unique_ptr<ExtraAnnouncements> extra_;
  double last_transition_ = 0;
  /// When it started or left FAULT, unless it has heard a master since.
  base::Instant joined_at_ = base::Instant::min();
  std::optional<Why> mastered_by_;
  std::optional<Explain> last_decision_;
  /// Whether its virtual MAC may speak to its own kernel.
  bool answers_itself_ = true;
  AdvertPort port_;
};

}  // namespace sempervivum::vrrp
