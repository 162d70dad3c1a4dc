/// One running vrrp_instance: the InstanceDriver (driver/instance_driver.hpp) connected to the host.
///
/// An Instance passes packets and deadlines to the driver, which decides the state and the priority. The Instance sends
/// adverts and sets timers at once. It defers the other effects (deferred_effects.hpp): VIP changes, announcements, log
/// lines and notify scripts.
///
/// Its InstanceHistory counts the decisions and detects a second master, and the Instance reports what that concludes.
///
/// Three reactions to a decision concern only the host, so the system tests cover them and the simulation does not. In
/// perform(const Explain &) it announces the source address, sends the advert that takes the VIPs back from a refused
/// successor, and tells the SettingsWatch that a resignation is over.
///
/// Thread: the protocol thread only. Allocates nothing per packet.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/retry.hpp"
#include "base/wall_time.hpp"
#include "event/timers.hpp"
#include "vrrp/adverts/advert_port.hpp"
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
#include "vrrp/engine/handover_state.hpp"
#include "vrrp/engine/instance_history.hpp"
#include "vrrp/engine/state_counter.hpp"
#include "vrrp/examination/finding.hpp"
#include "vrrp/guard/lease_holder.hpp"
#include "vrrp/kernel/reconciler.hpp"
#include "vrrp/kernel/settings_watch.hpp"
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
    /// Called when an instance has left MASTER, for whichever state.
    virtual void on_master_left(const Instance &instance) = 0;
    /// Called when an instance stops while InstanceHistory::woke_at() has a value.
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
    SettingsWatch &settings_watch;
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

  const InstanceHistory &history() const { return history_; }
  void clear_counters() { history_.counters() = {}; }
  /// Returns the source address of its adverts.
  const base::IpAddress &source() const { return port_.source(); }
  /// Returns the descriptor of its socket, or -1 if it has none.
  int descriptor() const { return port_.descriptor(); }
  /// Returns the time of the last state change in seconds since 1970; 0 if there was none.
  double last_transition() const { return last_transition_ ? last_transition_->time_of_day() : 0; }
  /// Returns the other routers with its VRID, including those whose adverts are rejected.
  const HeardRouters &heard() const { return port_.heard(); }
  /// Returns whether it continues the work of a previous process.
  bool is_handed_over() const { return is_handed_over_; }
  /// Returns whether it is in FAULT only because role checks, its own or its sync group's, deny the role.
  bool is_faulted_by_role(const ScriptMonitor &scripts) const;
  /// Returns whether it is master with a passing role check that has a weight, so that a standby would take over.
  bool yields_to_standby(const ScriptMonitor &scripts) const;
  /// Returns whether it has received no advert, and has not run for long enough to expect one.
  bool awaits_first_advert(base::Instant now) const {
    return !last_advert() && now < created_at_ + router().master_down_interval();
  }
  /// Stores the findings of an examination, and logs and counts the new ones.
  void set_findings(std::vector<DoctorFinding> findings);
  /// Returns the kernel's current errors for its addresses, routes, rules and adverts.
  std::vector<std::string> kernel_errors() const;

  /// Sets the health that start() needs. A member of a sync group is then started by its group.
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): it adds reports, which resume() must not repeat
  void set_initial_health(const Health &health, base::Instant now);
  /// Replaces that and start() after a handover: continues from the state in the previous process.
  void resume(const HandoverState::Instance &before, const Health &health, base::Instant now);
  HandoverState::Instance handover_record() const;
  /// Master only: sends an advert now, to restart the backups' master down timers.
  void send_advert_now();
  /// Sends one advert, which the master answers with announcements. The instance itself must not be master.
  void prompt_master();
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
  void check_links_after_stall(base::Instant now);
  void on_timer(Timer timer, base::Instant now);
  void record_lag(base::Duration lag);
  void on_advert(const HeardAdvert &advert, const Arrival &arrival,
                 const std::optional<base::IpAddress> &missing) override;
  void on_rejected(const Rejection &rejection, const Arrival &arrival, bool is_of_master) override;
  void on_input(const Router &router, const RouterInput &input, base::Instant at) override;
  void on_decision(const Explain &decision, base::Instant at) override;
  void report_faults(const FaultSet &faults);
  InstanceHistory::Circumstances circumstances() const;
  void report(const InstanceHistory::Alert &alert);
  bool hold_resources();
  void schedule_burst(base::Duration delay);
  void stop_announcing();
  void remove_leftover_vips();
  void announce_extra();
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

  const Dependencies &dependencies_;
  OwnedResources resources_;
  Pacer::Burst burst_;
  InputRecord::Cursor recorded_;
  /// Each alarm is created when it is first armed.
  std::array<std::unique_ptr<event::Alarm>, timer_count> alarms_;
  InstanceHistory history_{router()};
  std::unique_ptr<ExtraAnnouncements> extra_;
  /// Repeats the announcements after a reload has added a VIP.
  std::unique_ptr<event::Alarm> second_burst_;
  /// Exists while the plan needs its source address.
  std::unique_ptr<SourceWatch> source_watch_;
  std::optional<base::Moment> last_transition_;
  base::Instant created_at_ = base::Clock::now();
  bool is_handed_over_ = false;
  /// The last announcements were made without knowing their router flag.
  bool has_guessed_router_flag_ = false;
  /// Exists only while repeat() waits for the router flag to become readable.
  std::unique_ptr<base::Retry> retry_;
  AdvertPort port_;
};

}  // namespace sempervivum::vrrp
