/// One running vrrp_instance: the InstanceDriver (driver/instance_driver.hpp) connected to the host.
///
/// An Instance passes packets and deadlines to the driver, which decides the state and the priority. The Instance sends
/// adverts and sets timers at once. It defers the other effects (deferred_effects.hpp): VIP changes, announcements, log
/// lines and notify scripts.
///
/// The Instance also reacts to each decision with rules of its own, in perform(const Explain &). They detect a second
/// master, announce the source address, send the advert that takes the VIPs back from a refused successor, and set the
/// sysctl accept_local. The simulation does not run these rules, so only the system tests cover them.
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
#include "base/retry.hpp"
#include "base/wall_time.hpp"
#include "event/timers.hpp"
#include "vrrp/adverts/advert_port.hpp"
#include "vrrp/adverts/counters.hpp"
#include "vrrp/adverts/heard_routers.hpp"
#include "vrrp/adverts/socket_pool.hpp"
#include "vrrp/announce/announce.hpp"
#include "vrrp/announce/announcement_log.hpp"
#include "vrrp/announce/announcements.hpp"
#include "vrrp/announce/pacer.hpp"
#include "vrrp/announce/source_announcer.hpp"
#include "vrrp/driver/group_driver.hpp"
#include "vrrp/driver/instance_driver.hpp"
#include "vrrp/engine/deferred_effects.hpp"
#include "vrrp/engine/flap_detector.hpp"
#include "vrrp/engine/handover_state.hpp"
#include "vrrp/engine/state_counter.hpp"
#include "vrrp/examination/finding.hpp"
#include "vrrp/guard/lease_holder.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/notify/notifier.hpp"
#include "vrrp/notify/observer.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/router/input_record.hpp"
#include "vrrp/track/script_monitor.hpp"
#include "vrrp/track/source_watch.hpp"

namespace sempervivum::vrrp {

class Instance final : public InstanceDriver,
                       private DeferredEffects::Executor,
                       private AdvertPort::Listener,
                       private RouterObserver {
 public:
  /// Receives the events and requests of the instances. The Engine implements it.
  class Listener {
   public:
    Listener() = default;
    Listener(const Listener &) = delete;
    Listener &operator=(const Listener &) = delete;
    virtual ~Listener() = default;

    virtual void on_master_stopped() = 0;
    /// Called when an instance stops while woke_at() has a value.
    virtual void on_stop_after_stall(Instance &instance) = 0;
    /// Called after every decision, and after an advert that differs from the one before.
    virtual void on_decision() = 0;
    /// Called when an instance's ResetTracker has changed.
    virtual void on_reset_changed(const Instance &instance) = 0;
    /// Carries out RunScripts.
    virtual void request_scripts(InstanceDriver &instance) = 0;
    /// Returns whether a script runs or a FIFO gets a line when the instance, and with it its group, becomes master.
    virtual bool notifies_master(InstanceDriver &instance) const = 0;
    /// Reads the queued changes of links and addresses, and applies them to all instances at once.
    virtual void read_link_events() = 0;
    /// Evaluates the health of an instance again.
    virtual void refresh(Instance &instance, base::Instant now) = 0;
  };

  /// The dependencies that all instances share. They must outlive the instances.
  struct Dependencies {
    boost::asio::io_context &io;
    base::Log log;
    event::Timers &timers;
    DeferredEffects &deferred_effects;
    netlink::Monitor &monitor;
    SocketPool &sockets;
    netlink::Socket &netlink;
    netlink::LocalRoutes &local_routes;
    Reconciler &reconciler;
    Pacer &pacer;
    AnnouncementLog &announcement_log;
    SourceAnnouncer &source_announcer;
    Notifier &notifier;
    Observer &observer;
    InputRecord &inputs;
    StateCounter &state_counter;
    LeaseHolder &lease;
    const std::function<void(base::Duration lag)> &late;
    Listener &listener;
    /// The shared buffer for the effects of one input.
    Effects &effects;
  };

  /// `dependencies` must outlive the instance.
  Instance(InstancePlan plan, const Dependencies &dependencies);
  Instance(const Instance &) = delete;
  Instance &operator=(const Instance &) = delete;
  ~Instance() override;

  const Counters &counters() const { return counters_; }
  void clear_counters() { counters_ = {}; }
  /// Returns the source address of its adverts.
  const base::IpAddress &source() const { return port_.source(); }
  /// Returns the descriptor of its socket, or -1 if it has none.
  int descriptor() const { return port_.descriptor(); }
  /// Returns the time of the last state change in seconds since 1970; 0 if there was none.
  double last_transition() const { return last_transition_ ? last_transition_->time_of_day() : 0; }
  /// Returns the reason of its last takeover, if any. Why::master_resigned stands for a takeover after a resignation.
  std::optional<Why> mastered_by() const { return mastered_by_; }
  /// Returns the last decision other than a priority change or a near miss.
  const std::optional<Explain> &last_decision() const { return last_decision_; }
  /// Returns the other routers with its VRID, including those whose adverts are rejected.
  const HeardRouters &heard() const { return port_.heard(); }
  /// Returns when, as master, it last received an advert of another master.
  std::optional<base::Instant> second_master_at() const {
    return incidents_ ? incidents_->rivals.last_heard() : std::nullopt;
  }
  /// Returns the sender of that advert.
  std::optional<base::IpAddress> second_master_address() const { return incidents_ ? incidents_->rival : std::nullopt; }
  /// Returns whether it is in FAULT only because role checks, its own or its sync group's, deny the role.
  bool is_faulted_by_role(const ScriptMonitor &scripts) const;
  /// Returns whether it is master with a passing role check that has a weight, so that a standby would take over.
  bool yields_to_standby(const ScriptMonitor &scripts) const;
  /// Returns whether it has received no advert, and has not run for long enough to expect one.
  bool awaits_first_advert(base::Instant now) const {
    return !last_advert() && now < created_at_ + router().master_down_interval();
  }
  const FlapDetector &flaps() const { return flaps_; }
  /// Returns when, as backup, it last nearly took over.
  std::optional<base::Instant> near_failover_at() const {
    return incidents_ ? incidents_->near_failover_at : std::nullopt;
  }
  /// Returns the findings of the last examination of this master (examiner.hpp).
  std::span<const DoctorFinding> findings() const {
    return incidents_ ? std::span<const DoctorFinding>{incidents_->findings} : std::span<const DoctorFinding>{};
  }
  /// Stores the findings, and logs and counts the new ones.
  void set_findings(std::vector<DoctorFinding> findings);
  /// Returns the kernel's current errors for its addresses, routes, rules and adverts.
  std::vector<std::string> kernel_errors() const;

  /// Sets the health that start() needs. A member of a sync group is then started by its group.
  void set_initial_health(const Health &health, base::Instant now);
  /// Replaces that and start() after a handover: continues from the state in the previous process.
  void resume(const HandoverState::Instance &before, const Health &health, base::Instant now);
  HandoverState::Instance handover_record() const;
  /// Master only: sends an advert now, to restart the backups' master down timers.
  void send_advert_now();
  /// Sends one advert, which the master answers with announcements. The instance itself must not be master.
  void prompt_master();
  /// Returns when it gave up the VIPs after a stall, unless it has since prompted the master or been master again.
  std::optional<base::Instant> woke_at() const { return incidents_ ? incidents_->woke_at : std::nullopt; }
  /// Master only: restores the resources that were lost when an interface was replaced.
  void complete();
  /// Binds the instance to its interface and source address; see AdvertPort.
  void apply_binding(const Binding &binding);
  /// Returns whether the instance needs a configured source address, and that counts as present; see SourceWatch.
  bool check_source();
  void add_problems(base::Problems &problems) const;
  /// Returns why the instance has no socket; empty if it has one, or has no interface.
  std::string socket_error() const { return port_.socket_error(); }
  /// Stops without resigning and keeps the VIPs (option -V). It only notifies of the stop.
  void leave() { on_effect(Notify{Event::stop}); }
  /// Releases the resources that `fresh` does not have. All instances do this before any is reconfigured, because a
  /// resource may move to another instance.
  void release_obsolete(const InstancePlan &fresh);
  /// Announces the VIPs once on request. Ignored unless it is master.
  void announce_once();
  /// Queues the rest of its announcements again if a change of the GARP intervals has interrupted them.
  void continue_burst();
  /// Writes the state to the FIFOs once more.
  void repeat_state();
  /// Ends the reset of its connections, and counts them.
  void finish_reset(const EndedConnections &connections);

 private:
  struct Incidents {
    SecondMaster rivals;
    std::optional<base::IpAddress> rival;
    std::optional<base::Instant> near_failover_at;
    std::optional<base::Instant> woke_at;
    LineLimit near_lines;
    std::vector<DoctorFinding> findings;
  };

  void execute(const Effect &effect, base::Priority priority) override;
  void on_effect(const Effect &effect) override;
  bool notifies_master() override { return dependencies_.listener.notifies_master(*this); }
  void on_new_plan() override;
  void on_new_health(const Health &before) override;
  void on_resigning() override;
  void on_held() override;
  void on_hold_ending(const HeardAdvert &master) override;
  void on_advert_changed() override { dependencies_.listener.on_decision(); }
  void on_reset_changed() override { dependencies_.listener.on_reset_changed(*this); }
  bool ignores_adverts() const;
  void check_links_after_stall(base::Instant now);
  void on_timer(Timer timer, base::Instant now);
  void record_lag(base::Duration lag);
  void on_advert(const HeardAdvert &advert, const Arrival &arrival,
                 const std::optional<base::IpAddress> &missing) override;
  void on_rejected(const Rejection &rejection, const Arrival &arrival, bool is_of_master) override;
  void on_input(const Router &router, const RouterInput &input, base::Instant at) override;
  void on_decision(const Explain &decision, base::Instant at) override;
  void report_faults(const FaultSet &faults);
  void on_second_master_advert(const base::IpAddress &sender, std::string_view how, base::Instant now);
  void suggest_await_link();
  bool is_prompt_after_stall(const Explain &decision) const;
  void check_for_rival(const Explain &decision);
  void report_split_brain(const std::string &rival, std::string_view how);
  void count_second_master(std::string text);
  void count(const Explain &decision);
  bool hold_resources();
  void schedule_second_burst();
  void stop_announcing();
  void remove_leftover_vips();
  void announce_extra();
  void set_accept_local(bool answers);
  void write_accept_local();
  void repeat_later();
  void repeat();
  // The priority is that at the time when the effect was queued.
  void perform(const SendAdvert &effect, base::Priority priority);
  void perform(const SetTimer &effect, base::Priority priority);
  void perform(const CancelTimer &effect, base::Priority priority);
  void perform(const AddAddresses &effect, base::Priority priority);
  void perform(const RemoveAddresses &effect, base::Priority priority);
  void perform(const Announce &effect, base::Priority priority);
  void perform(const RunScripts &effect, base::Priority priority);
  void perform(const Notify &effect, base::Priority priority);
  void perform(const Explain &effect, base::Priority priority);
  void announce(unsigned rounds, bool is_refresh = false);
  void announce_rest(const UnsentAnnouncements &unsent);
  void send_burst(const Announcer::Addresses &addresses, unsigned rounds, bool is_urgent);
  void record_decision(const Explain &decision);

  const Dependencies &dependencies_;
  OwnedResources resources_;
  Pacer::Burst burst_;
  InputRecord::Cursor recorded_;
  /// Each alarm is created when it is first armed.
  std::array<std::unique_ptr<event::Alarm>, timer_count> alarms_;
  Counters counters_;
  base::Rare<Incidents> incidents_;
  FlapDetector flaps_;
  std::unique_ptr<ExtraAnnouncements> extra_;
  /// Repeats the announcements after a reload has added a VIP.
  std::unique_ptr<event::Alarm> second_burst_;
  /// Exists while the plan needs its source address.
  std::unique_ptr<SourceWatch> source_watch_;
  std::optional<base::Moment> last_transition_;
  base::Instant created_at_ = base::Clock::now();
  /// When it started or left FAULT, unless it has heard a master since.
  base::Instant joined_at_ = base::Instant::min();
  std::optional<Why> mastered_by_;
  std::optional<Explain> last_decision_;
  /// Whether accept_local is to be set on its VMAC interface.
  bool accept_local_ = true;
  bool is_accept_local_unwritten_ = false;
  /// The last announcements were made without knowing their router flag.
  bool has_guessed_router_flag_ = false;
  /// Exists only while one of these two is being retried.
  std::unique_ptr<base::Retry> retry_;
  AdvertPort port_;
};

}  // namespace sempervivum::vrrp
