/// One simulated daemon: the production routers, sync groups and trackers, run from a plan under the caller's clock.
///
///     const auto plan = simulation::plan_of(loaded.config);
///     Node node{plan, sources};
///     node.start(now);
///     node.on_advert(0, {.sender = other, .priority = base::Priority{90}, .interval = 1s}, now);
///     while (node.next() <= end) node.run(node.next());
///     for (const auto &decision : node.decisions()) std::print("{}\n", to_string(decision.explanation));
///
/// Its inputs are links, check results, files, processes, BFD sessions, adverts and freezes. The adverts that it sends
/// are queued in outbox(). It runs the daemon's own drivers (vrrp/driver), and replaces only sockets, netlink, scripts
/// and timers.
///
/// test/sim uses dispatch(), set_fault() and an observer for cases that a plan cannot express.
///
/// A check runs at its interval and takes no time. For --fast-failover each script checks a service with a port of its
/// own, which is closed while the script fails.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bfd_event.hpp"
#include "event/deadline_queue.hpp"
#include "vrrp/driver/command_executor.hpp"
#include "vrrp/driver/early_checks.hpp"
#include "vrrp/driver/group_driver.hpp"
#include "vrrp/driver/link_waiter.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/track/debounce.hpp"

namespace sempervivum::simulation {

/// Builds a plan without the host: every script is allowed, and no file is read.
vrrp::Plan plan_of(const parser::Config &config);

/// An advert that a node has sent.
struct Sent {
  /// The index of the instance in the plan.
  std::size_t instance = 0;
  base::Priority priority;
};

struct Decision {
  base::Instant at;
  std::size_t instance = 0;
  vrrp::Explain explanation;
};

class Node {
 public:
  /// `plan` must outlive the node. `sources` has the source address of each instance.
  Node(const vrrp::Plan &plan, std::vector<base::IpAddress> sources);
  Node(const Node &) = delete;
  Node &operator=(const Node &) = delete;

  // Inputs.

  /// Starts the daemon, which restores holds and maintenance. A daemon that is still stopping is killed first.
  void start(base::Instant now);
  /// The host fails at once, and its holds are lost.
  void crash();
  /// The daemon is killed, and the host keeps running.
  void kill();
  /// As a restart with --handover: a new daemon continues with the state of the old one.
  void hand_over(base::Instant now);
  /// As `systemctl stop`: resigns and, if allowed, keeps the VIPs until a successor advertises.
  void stop(base::Instant now);
  /// A command of keepalivedctl. The time of day is the virtual clock's. `done` is not called if the daemon
  /// does not run, or ends before it has answered.
  void execute(vrrp::OperatorCommand command, vrrp::CommandExecutor::Done done, base::Instant now);
  /// The machine is not scheduled until wake().
  void freeze() { frozen_ = running_; }
  void wake(base::Instant now);
  void set_link(const std::string &interface, bool up, base::Instant now);
  /// Sets whether the gateway answers the probes of --await-link. It does at first.
  void set_gateway(bool answers) { gateway_answers_ = answers; }
  /// Sets the result of a script from now on. It runs at `next`, and then at its interval.
  void set_script(const std::string &script, bool succeeds, base::Instant next);
  /// The port of a script's service has opened or closed with set_script().
  void on_port_change(base::Instant now);
  /// All services are down while they are restarted, so their scripts fail. The scripts keep their schedule.
  void set_restarting(bool restarting, base::Instant now);
  /// Sets when the notify scripts that have started will have ended.
  void set_notified_until(base::Instant end) { notified_until_ = end; }
  void set_file(const std::string &file, int number, base::Instant now);
  void set_process(const std::string &process, bool runs, base::Instant now);
  void set_session(const std::string &session, base::BfdEvent event, base::Instant now);
  void on_advert(std::size_t instance, const vrrp::HeardAdvert &advert, base::Instant now,
                 base::Duration queued_for = {});
  /// Adds or removes a further fault of all instances. It survives a restart of the daemon.
  void set_fault(const vrrp::Fault &fault, bool there, base::Instant now);
  /// Passes any other input to a router.
  void dispatch(std::size_t instance, const vrrp::RouterInput &input, base::Instant now);
  /// Applies changes that the caller has made to the instances of the plan.
  void reload(base::Instant now);

  /// Returns the next deadline, or the maximum time if there is none.
  base::Instant next();
  /// Handles one deadline that is due.
  void run(base::Instant now);

  std::vector<Sent> &outbox() { return outbox_; }
  const std::vector<Decision> &decisions() const { return decisions_; }

  /// Sets the observer of the routers from the next start on. It must outlive the node.
  void set_observer(vrrp::RouterObserver *observer) { observer_ = observer; }

  const vrrp::Plan &plan() const { return *plan_; }
  const base::IpAddress &source(std::size_t instance) const { return sources_[instance]; }
  bool is_running() const { return running_; }
  bool is_frozen() const { return frozen_; }
  /// Returns init while the daemon is not running.
  vrrp::State state(std::size_t instance) const;
  /// These require a running daemon.
  const vrrp::Router &router(std::size_t instance) const { return instances_[instance].router(); }
  const vrrp::Health &health(std::size_t instance) const { return instances_[instance].health(); }
  std::optional<base::Instant> reset_time(std::size_t instance) const { return instances_[instance].reset_time(); }
  base::Priority priority(std::size_t instance) const { return router(instance).priority(); }
  /// Returns the priorities of all instances; empty while the daemon is not running.
  std::vector<base::Priority> priorities() const;
  /// Returns whether this node answers for the instance's VIPs.
  bool answers(std::size_t instance) const;
  bool is_link_up(std::string_view interface) const { return !dead_links_.contains(interface); }

 private:
  class RunningInstance final : public vrrp::InstanceDriver {
   public:
    RunningInstance(Node &node, std::size_t index)
        : InstanceDriver{node.plan_->instances[index], node.effects_}, node_{node}, index_{index} {}

   private:
    void on_effect(const vrrp::Effect &effect) override { node_.on_effect(index_, effect); }
    bool notifies_master() override { return node_.plan_->notifies; }

    Node &node_;
    std::size_t index_;
  };
  /// Links or processes by name, as the daemon sees them. Those that are not listed are up.
  using Debounced = std::map<std::string, vrrp::Debounce, std::less<>>;
  struct Check {
    vrrp::ScriptTracker tracker;
    base::Instant next{};
    base::Instant last = base::Instant::min();
  };
  struct Backlog {
    std::size_t instance;
    vrrp::HeardAdvert advert;
    base::Instant arrived;
  };

  template <class Input>
  void handle(base::Instant now, Input input);
  void begin(const std::vector<vrrp::RouterState> &inherited, const std::vector<vrrp::State> &groups);
  void begin_checks(base::Instant now);
  std::vector<vrrp::InstanceDriver *> drivers();
  std::size_t script_index(const std::string &script) const;
  vrrp::CommandExecutor::Callbacks command_callbacks();
  vrrp::EarlyCallbacks early_callbacks();
  base::Instant early_deadline() const;
  void update_early_checks(base::Instant now);
  vrrp::LinkWaiter::Callbacks waiter_callbacks();
  void await_link(vrrp::InstanceDriver &instance);
  void probe_links(base::Instant now);
  vrrp::Health evaluate_health(std::size_t instance) const;
  void update_health(base::Instant now);
  void refresh();
  bool passes(const std::string &script) const { return !restarting_ && !failing_.contains(script); }
  void run_check(std::size_t script, base::Instant now);
  void on_effect(std::size_t instance, const vrrp::Effect &effect);

  const vrrp::Plan *plan_;
  std::vector<base::IpAddress> sources_;
  vrrp::RouterObserver *observer_ = nullptr;

  // The host.
  std::set<std::string, std::less<>> dead_links_;
  /// Scripts that fail.
  std::set<std::string, std::less<>> failing_;
  std::map<std::string, int, std::less<>> files_;
  std::set<std::string, std::less<>> dead_processes_;
  std::map<std::string, bool, std::less<>> sessions_;
  std::set<vrrp::Fault> faults_;
  vrrp::InstanceOverrides stored_overrides_;
  std::vector<bool> has_addresses_;
  bool gateway_answers_ = true;
  bool restarting_ = false;
  base::Instant notified_until_ = base::Instant::min();

  // The daemon.
  bool running_ = false;
  bool stopping_ = false;
  bool frozen_ = false;
  /// The time of the input that is being handled.
  base::Instant now_{};
  std::deque<RunningInstance> instances_;
  std::deque<vrrp::GroupDriver> groups_;
  std::optional<vrrp::CommandExecutor> commands_;
  base::Instant maintenance_end_ = base::Instant::max();
  std::optional<vrrp::LinkWaiter> waiter_;
  std::optional<vrrp::EarlyChecks> early_;
  /// The next poll of the ports that can find a change. The others are left out.
  base::Instant ports_poll_ = vrrp::never;
  /// The interface and the target of each probe that is on its way.
  std::vector<std::pair<std::string, base::IpAddress>> probes_;
  base::Instant startup_delay_ends_{};
  /// One for each script of the plan, in its order.
  std::vector<Check> checks_;
  Debounced links_;
  Debounced processes_;
  event::DeadlineQueue timers_;
  std::vector<Backlog> backlog_;
  vrrp::Effects effects_;
  std::vector<Sent> outbox_;
  std::vector<Decision> decisions_;
};

}  // namespace sempervivum::simulation
