#include "vrrp/engine/connection_resetter.hpp"

#include <algorithm>
#include <atomic>
#include <boost/asio/post.hpp>
#include <chrono>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <variant>

#include "base/format.hpp"
#include "event/side_thread.hpp"
#include "vrrp/kernel/connection_sweep.hpp"

namespace sempervivum::vrrp {
namespace {

/// How long a round is put off while VIPs are still being removed.
constexpr std::chrono::milliseconds removal_wait{2};
/// The same while a shortage holds up their removal.
constexpr std::chrono::milliseconds stalled_removal_wait{100};
constexpr std::chrono::seconds max_idle_wait{1};
constexpr std::size_t max_exempt_logins = 32;

std::set<base::InterfaceIndex> vmac_indexes(const std::vector<VirtualLinkPlan> &links,
                                            const netlink::LinkCache &link_cache) {
  std::set<base::InterfaceIndex> indexes;
  for (const auto &planned : links)
    if (const auto *link = link_cache.link(planned.name);
        link && std::holds_alternative<netlink::Macvlan>(planned.kind))
      indexes.insert(link->index);
  return indexes;
}

}  // namespace

/// While a step runs, its thread alone touches `sweep` and `result`, and reads `job_of_vip`.
struct ConnectionResetter::Round {
  struct Job {
    std::string instance;
    base::IpAddress successor;
    std::atomic<bool> cancelled{false};
    EndedConnections connections;
  };

  /// A reload may destroy an instance, so the keys are only compared.
  std::map<const Instance *, Job> jobs;
  std::map<base::IpAddress, Job *> job_of_vip;
  std::optional<ConnectionSweep> sweep;
  base::SystemResult<void> result;
  std::optional<event::SideThread> thread;
  base::Lifeline lifeline;

  ~Round() { stop(); }

  void stop() {
    for (auto &[instance, job] : jobs) job.cancelled = true;
    if (thread) thread->join();
  }
};

ConnectionResetter::ConnectionResetter(const Dependencies &dependencies)
    : dependencies_{dependencies},
      alarm_{dependencies.shared.timers, [this](base::Instant now) { check(now); }},
      idle_timeout_{dependencies.shared.timers, [this](base::Instant) { stop_waiting(); }},
      retry_{dependencies.io, [this] { find_connections(); }} {}

ConnectionResetter::~ConnectionResetter() = default;

void ConnectionResetter::on_change(const Instance &instance) {
  if (round_ && !instance.reset_tracker().is_running())
    if (const auto job = round_->jobs.find(&instance); job != round_->jobs.end()) job->second.cancelled = true;
  schedule_check(base::Clock::now() + ResetTracker::delay);
}

void ConnectionResetter::schedule_check(base::Instant time) {
  if (armed_for_ && *armed_for_ <= time) return;
  armed_for_ = time;
  alarm_.arm(time);
}

void ConnectionResetter::check(base::Instant now) {
  armed_for_.reset();
  alarm_.cancel();
  send_answers(true);
  if (round_) return;
  std::vector<Instance *> due;
  for (const auto &instance : dependencies_.instances) {
    const auto time = instance->reset_time();
    if (time && *time <= now) due.push_back(instance.get());
    if (time && *time > now) schedule_check(*time);
  }
  if (due.empty()) {
    if (on_idle_ && !armed_for_) std::exchange(on_idle_, nullptr)();
  } else if (dependencies_.shared.deferred_effects.idle() && dependencies_.shared.reconciler.idle()) {
    begin(due);
  } else {
    const bool is_stalled = dependencies_.shared.netlink.idle() ? !dependencies_.shared.reconciler.idle()
                                                                : dependencies_.shared.netlink.stall().has_value();
    schedule_check(now + (is_stalled ? stalled_removal_wait : removal_wait));
  }
}

void ConnectionResetter::begin(const std::vector<Instance *> &due) {
  round_ = std::make_unique<Round>();
  std::set<base::IpAddress> vips;
  for (auto *instance : due) {
    auto &job = round_->jobs[instance];
    job.instance = instance->plan().name;
    job.successor = instance->reset_tracker().successor();
    instance->reset_tracker().begin();
    for (const auto *addresses : {&instance->plan().addresses, &instance->plan().excluded})
      for (const auto &planned : *addresses) {
        vips.insert(planned.address.address);
        round_->job_of_vip.emplace(planned.address.address, &job);
      }
  }
  const auto is_back = [round = round_.get()](const auto &vip) { return round->job_of_vip.at(vip)->cancelled.load(); };
  round_->sweep.emplace(std::move(vips), vmac_indexes(dependencies_.links, dependencies_.shared.monitor.link_cache()),
                        logins_, is_back);
  find_connections();
}

void ConnectionResetter::find_connections() {
  run_step([&sweep = *round_->sweep] { return sweep.find(); }, &ConnectionResetter::end_connections);
}

/// Runs `step` in a side thread, and then `then` in the protocol thread.
void ConnectionResetter::run_step(std::function<base::SystemResult<void>()> step, void (ConnectionResetter::*then)()) {
  auto done = round_->lifeline.guard([this, then] {
    round_->thread->join();
    (this->*then)();
  });
  auto work = [round = round_.get(), &io = dependencies_.io, step = std::move(step), done]() mutable {
    round->result = step();
    boost::asio::post(io, std::move(done));
  };
  const auto begun = round_->thread.emplace().begin(std::move(work), "reset");
  if (begun) return;
  round_->result = begun;
  boost::asio::post(dependencies_.io, std::move(done));
}

void ConnectionResetter::end_connections() {
  auto &sweep = *round_->sweep;
  if (!round_->result || !sweep.has_connections()) return finish();
  bool use_routes = sweep.needs_routes();
  const auto restricted = use_routes ? dependencies_.settings.restrict_arp() : base::SystemResult<void>{};
  if (netlink::failed_transiently(restricted)) {
    round_->result = restricted;
    return finish();
  }
  if (!restricted) {
    warn_once(base::format("IPv4 connections are ended on this host, but clients on other hosts get no reset: {}",
                           restricted.error().message()));
    use_routes = false;
  }
  run_step([&sweep, use_routes] { return sweep.end(use_routes); }, &ConnectionResetter::finish);
}

void ConnectionResetter::finish() {
  const auto is_cancelled = [](const auto &entry) { return entry.second.cancelled.load(); };
  if (netlink::failed_transiently(round_->result) && !std::ranges::all_of(round_->jobs, is_cancelled)) {
    dependencies_.settings.unrestrict_arp(round_->sweep->may_have_routes());
    warn_once("Cannot reset connections after a failover yet: " + round_->result.error().message());
    // The move itself is complete, so the commands do not wait for the end of the shortage.
    send_answers(false);
    return retry_.schedule();
  }
  close_round();
  check(base::Clock::now());
}

void ConnectionResetter::close_round() {
  const auto round = std::move(round_);
  round->stop();
  retry_.reset();
  dependencies_.settings.unrestrict_arp(round->sweep->may_have_routes());
  if (!round->result)
    warn_once("Cannot reset connections after a failover, so idle clients wait for their own timeout: " +
              round->result.error().message());
  for (const auto &[vip, ended] : round->sweep->ended()) {
    auto &job = *round->job_of_vip.at(vip);
    job.connections.reset += ended.reset;
    job.connections.not_reset += ended.not_reset;
    log_ended(job.instance, vip, job.successor, ended);
  }
  for (const auto &instance : dependencies_.instances)
    if (const auto job = round->jobs.find(instance.get()); job != round->jobs.end())
      instance->finish_reset(job->second.connections);
}

void ConnectionResetter::log_ended(const std::string &instance, const base::IpAddress &vip,
                                   const base::IpAddress &successor, const EndedConnections &ended) const {
  const auto &log = dependencies_.shared.log;
  if (ended.reset > 0)
    log.info("({}) reset {} connection{} to {}, which is at {} now", instance, ended.reset, ended.reset == 1 ? "" : "s",
             vip.to_string(), successor.to_string());
  if (ended.not_reset > 0)
    log.warning("({}) ended {} connection{} to {} on this host only: no route leads from that address to the client{}",
                instance, ended.not_reset, ended.not_reset == 1 ? "" : "s", vip.to_string(),
                ended.not_reset == 1 ? "" : "s");
}

void ConnectionResetter::exempt(const std::vector<SshLogin> &logins) {
  for (const auto &login : logins) {
    std::erase(logins_, login);
    if (logins_.size() == max_exempt_logins) logins_.erase(logins_.begin());
    logins_.push_back(login);
  }
}

CommandExecutor::Done ConnectionResetter::with_resets(CommandExecutor::Done done) {
  return [this, done = std::move(done)](const std::vector<Outcome> &outcomes) {
    answers_.push_back({outcomes, done});
    send_answers(true);
  };
}

/// With `wait`, keeps the answers for which a reset is still pending.
void ConnectionResetter::send_answers(bool wait) {
  if (answers_.empty()) return;
  std::map<std::string_view, const ResetTracker *> trackers;
  for (const auto &instance : dependencies_.instances)
    trackers.emplace(instance->plan().name, &instance->reset_tracker());
  const auto tracker_of = [&trackers](const Outcome &outcome) {
    const auto found = trackers.find(outcome.instance);
    return outcome.ended && found != trackers.end() ? found->second : nullptr;
  };
  const auto is_pending = [&](const Outcome &one) { return tracker_of(one) && tracker_of(one)->is_pending(); };
  for (auto &answer : std::exchange(answers_, {})) {
    if (wait && std::ranges::any_of(answer.outcomes, is_pending)) {
      answers_.push_back(std::move(answer));
      continue;
    }
    for (auto &outcome : answer.outcomes)
      if (const auto *tracker = tracker_of(outcome)) outcome.add_reset_connections(tracker->connections());
    answer.done(answer.outcomes);
  }
}

void ConnectionResetter::when_idle(std::function<void()> then) {
  const auto now = base::Clock::now();
  on_idle_ = std::move(then);
  idle_timeout_.arm(now + max_idle_wait);
  check(now);
}

void ConnectionResetter::stop_waiting() {
  if (!on_idle_) return;
  dependencies_.shared.log.warning("Not all connections were reset within {} s of the stop", max_idle_wait.count());
  const auto then = std::exchange(on_idle_, nullptr);
  abort();
  alarm_.cancel();
  then();
}

void ConnectionResetter::abort() {
  if (round_) close_round();
  send_answers(false);
}

void ConnectionResetter::warn_once(const std::string &line) {
  if (warnings_.insert(line).second) dependencies_.shared.log.warning("{}", line);
}

}  // namespace sempervivum::vrrp
