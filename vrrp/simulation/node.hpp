/// One daemon without a machine: the routers, sync groups and trackers that ship, run from a plan under
/// whatever clock its caller has.
///
///     const auto plan = simulation::plan_of(loaded.config);
///     Node node{plan, sources};
///     node.start(now);
///     node.hear(0, {.sender = other, .priority = base::Priority{90}, .interval = 1s}, now);
///     while (node.next() <= end) node.run(node.next());
///     for (const auto &decision : node.decisions()) fmt::print("{}\n", to_words(decision.explanation));
///
/// What befalls the machine are its inputs: links, check results, files, processes, BFD sessions, adverts,
/// and that it stands still. Adverts it sends wait in outbox(). It runs the daemon's own drivers (vrrp/driver),
/// and stands in only for sockets, netlink, scripts and timers.
///
/// Who wants to know more than a plan can say, as test/sim, has tell() and set_fault(), and an observer.
///
/// A check takes no time and is run when its interval says so.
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
#include "vrrp/driver/group_driver.hpp"
#include "vrrp/driver/link_waiter.hpp"
#include "vrrp/driver/order_executor.hpp"
#include "vrrp/plan/plan.hpp"
#include "vrrp/protocol/debounce.hpp"
#include "vrrp/protocol/tracking.hpp"

namespace sempervivum::simulation {

/// Of a configuration alone: every script may run, and no file is read.
vrrp::Plan plan_of(const parser::Config &config);

/// An advert that leaves a node.
struct Sent {
  /// Place of the instance in the plan.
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
  /// `plan` outlives it; `sources` are the addresses its adverts come from, one for each instance.
  Node(const vrrp::Plan &plan, std::vector<base::IpAddress> sources);
  Node(const Node &) = delete;
  Node &operator=(const Node &) = delete;

  // What befalls it.

  /// The daemon is started, if need be once the one before has ended; it restores holds and maintenance.
  void start(base::Instant now);
  /// The machine is gone at once, and its holds with it.
  void crash();
  /// The daemon is killed, and the machine goes on.
  void kill();
  /// As a restart with --handover: a new daemon continues with the state of the old one.
  void hand_over(base::Instant now);
  /// As `systemctl stop`: resigns, and keeps its addresses until another one has them where it may.
  void stop(base::Instant now);
  /// A command of keepalivedctl. The time of day is the virtual clock's. `done` is not called if the daemon
  /// does not run, or ends before it has answered.
  void execute(vrrp::Order order, vrrp::OrderExecutor::Done done, base::Instant now);
  /// The machine is not scheduled until wake().
  void freeze() { frozen_ = running_; }
  void wake(base::Instant now);
  void set_link(const std::string &interface, bool up, base::Instant now);
  /// Sets whether the gateway answers the probes of --await-link. It does at first.
  void set_gateway(bool answers) { gateway_answers_ = answers; }
  /// What a check finds from now on; it is run next at `next`, and then in its interval.
  void set_script(const std::string &script, bool succeeds, base::Instant next);
  void set_file(const std::string &file, int number, base::Instant now);
  void set_process(const std::string &process, bool runs, base::Instant now);
  void set_session(const std::string &session, base::BfdEvent event, base::Instant now);
  void hear(std::size_t instance, const vrrp::HeardAdvert &advert, base::Instant now);
  /// What else keeps its instances from taking part, from now on or no longer; it outlives the daemon.
  void set_fault(const vrrp::Fault &fault, bool there, base::Instant now);
  /// Whatever else a router can be told.
  void tell(std::size_t instance, const vrrp::RouterInput &input);
  /// The instances of the plan have other settings now.
  void reload(base::Instant now);

  /// When something is due; far away if nothing is.
  base::Instant next();
  /// Does one thing that is due.
  void run(base::Instant now);

  std::vector<Sent> &outbox() { return outbox_; }
  const std::vector<Decision> &decisions() const { return decisions_; }

  /// Who hears what the routers of its next life are told and decide; outlives it.
  void set_observer(vrrp::RouterObserver *observer) { observer_ = observer; }

  const vrrp::Plan &plan() const { return *plan_; }
  const base::IpAddress &source(std::size_t instance) const { return sources_[instance]; }
  bool is_running() const { return running_; }
  bool is_frozen() const { return frozen_; }
  /// init also while it is not running.
  vrrp::State state(std::size_t instance) const;
  /// While it is running.
  const vrrp::Router &router(std::size_t instance) const { return instances_[instance].router(); }
  const vrrp::Health &health(std::size_t instance) const { return instances_[instance].health(); }
  base::Priority priority(std::size_t instance) const { return router(instance).priority(); }
  /// Of all instances; none while it is not running.
  std::vector<base::Priority> priorities() const;
  /// Whether anybody who asks for the instance's addresses gets an answer from this node.
  bool answers(std::size_t instance) const;
  bool is_link_up(std::string_view interface) const { return !dead_links_.contains(interface); }

 private:
  class RunningInstance final : public vrrp::InstanceDriver {
   public:
    RunningInstance(Node &node, std::size_t index)
        : InstanceDriver{node.plan_->instances[index], node.effects_}, node_{node}, index_{index} {}

   private:
    void carry_out(const vrrp::Effect &effect) override { node_.carry_out(index_, effect); }

    Node &node_;
    std::size_t index_;
  };
  /// Links or processes by name, as the daemon sees them. Those that are not listed are up.
  using Debounced = std::map<std::string, vrrp::Debounce, std::less<>>;
  struct Check {
    vrrp::ScriptTracker tracker;
    base::Instant next{};
  };
  struct Backlog {
    std::size_t instance;
    vrrp::HeardAdvert advert;
  };

  template <class Input>
  void handle(base::Instant now, Input input);
  void begin(const std::vector<vrrp::RouterState> &inherited, const std::vector<vrrp::State> &groups);
  void begin_checks(base::Instant now);
  vrrp::OrderExecutor::Site order_site();
  vrrp::LinkWaiter::Site waiter_site();
  void await_link(vrrp::InstanceDriver &instance);
  void probe_links(base::Instant now);
  vrrp::Health judge(std::size_t instance) const;
  void look(base::Instant now);
  void refresh();
  void run_check(std::size_t script, base::Instant now);
  void carry_out(std::size_t instance, const vrrp::Effect &effect);

  const vrrp::Plan *plan_;
  std::vector<base::IpAddress> sources_;
  vrrp::RouterObserver *observer_ = nullptr;

  // The machine.
  std::set<std::string, std::less<>> dead_links_;
  /// Scripts that fail.
  std::set<std::string, std::less<>> failing_;
  std::map<std::string, int, std::less<>> files_;
  std::set<std::string, std::less<>> dead_processes_;
  std::map<std::string, bool, std::less<>> sessions_;
  std::set<vrrp::Fault> faults_;
  vrrp::StandingOrders stored_orders_;
  std::vector<bool> has_addresses_;
  bool gateway_answers_ = true;

  // The daemon.
  bool running_ = false;
  bool stopping_ = false;
  bool frozen_ = false;
  /// The time of the input that is being handled.
  base::Instant now_{};
  std::deque<RunningInstance> instances_;
  std::deque<vrrp::GroupDriver> groups_;
  std::optional<vrrp::OrderExecutor> orders_;
  std::optional<vrrp::LinkWaiter> waiter_;
  /// The interface and the target of each probe that is on its way.
  std::vector<std::pair<std::string, base::IpAddress>> probes_;
  base::Instant held_back_until_{};
  /// As the plan's scripts.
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
