#include "sim/node.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "vrrp/driver/advert_acceptance.hpp"

namespace sempervivum::sim {
namespace {

using base::Instant;
using vrrp::FaultReason;
using vrrp::State;
using vrrp::Timer;

constexpr std::array<std::string_view, 14> defect_names{
    "nothing",         "tie-break",      "ignores-higher", "never-takes-over", "takes-over-early",
    "one-advert-only", "keeps-vips",     "silent-stop",    "ignores-stall",    "yields-alone",
    "forgets-source",  "ignores-faults", "releases-early", "releases-late"};

base::Duration skew(const vrrp::RouterConfig &config, base::Priority priority, base::Duration interval) {
  const base::Duration unit = config.version == vrrp::Version::v2 ? base::Duration{std::chrono::seconds{1}} : interval;
  return unit * (256 - priority.value()) / 256;
}

}  // namespace

std::optional<Defect> defect_named(std::string_view name) {
  const auto found = std::ranges::find(defect_names, name);
  if (found == defect_names.end()) return std::nullopt;
  return static_cast<Defect>(found - defect_names.begin());
}

Node::Node(const Scenario &scenario, std::size_t index, Defect broken, const Trace &trace)
    : scenario_{&scenario},
      defect_{broken},
      trace_{&trace},
      index_{index},
      name_{base::format("node {}", index)},
      plan_{std::make_unique<vrrp::Plan>(scenario.nodes[index])},
      address_{nth_address(plan_->instances[0].family, index)},
      machine_{std::make_unique<simulation::Node>(*plan_, std::vector{address_})} {
  configure(plan_->instances[0].router);
}

void Node::configure(const vrrp::RouterConfig &config) {
  config_ = config;
  auto &used = plan_->instances[0].router;
  used = config;
  if (defect_ == Defect::takes_over_early) used.down_timer_adverts = 1;
  if (defect_ == Defect::never_takes_over) used.down_timer_adverts = 1'000'000;
}

// Injected events.

void Node::restart(Instant now) {
  if (process_) return;
  process_ = std::make_unique<Process>();
  changed(now);
  knows_peer_ = false;
  machine_->set_observer(&process_->replay_check);
  machine_->start(now);
  machine_->set_script("script", script_succeeds_, now + config_.advert_interval / 4);
  check_step(now, 0);
}

void Node::crash(Instant now) {
  if (!process_) return;
  changed(now);
  machine_->crash();
  const auto process = std::exchange(process_, nullptr);
  if (const auto difference = process->replay_check.difference(); !difference.empty()) violate(difference);
}

void Node::stop(Instant now) {
  if (!is_running()) return;
  disturb(now);
  process_->moves = false;
  dispatch(vrrp::input::Stop{}, now, 1);
}

void Node::stop_gracefully(Instant now) {
  if (!is_running() || router().in_graceful_stop()) return;
  disturb(now);
  // Its priority 0 advert may overtake an advert that is still in flight, and then has no effect.
  const bool last_is_heard = now - last_sent_ > scenario_->bounds.delay;
  // The last advert of a master that it has just preempted may be in flight too, and looks like that of a successor.
  const bool is_undisputed = now - master_since_ > 2 * scenario_->bounds.delay;
  process_->moves = is_master() && !router().listens() && last_is_heard && is_undisputed;
  resigned_at_ = now;
  if (defect_ == Defect::releases_early)
    dispatch(vrrp::input::Stop{}, now, 1);
  else
    dispatch(vrrp::input::StopGracefully{}, now, 1);
}

void Node::set_fault(FaultReason reason, bool there, Instant now) {
  if (is_stalled() || faults_.contains(reason) == there) return;
  if (there)
    faults_.insert(reason);
  else
    faults_.erase(reason);
  disturb(now);
  // A new source address applies at once, a lost one after the pending adverts have been sent.
  const bool has_source = !faults_.contains(FaultReason::no_source_address);
  has_source_ = has_source || (has_source_ && defect_ != Defect::forgets_source);
  if (reason != FaultReason::no_socket || defect_ != Defect::ignores_faults)
    machine_->set_fault({reason, "eth0"}, there, now);
  check_step(now, 1);
  has_source_ = has_source;
}

void Node::set_script(bool success, Instant now) {
  if (is_stalled() || plan_->scripts.empty() || std::exchange(script_succeeds_, success) == success) return;
  machine_->set_script("script", success, now);
  fire(now);
}

void Node::reload(const vrrp::RouterConfig &config, Instant now) {
  if (is_stalled() || (process_ && router().in_graceful_stop())) return;
  configure(config);
  if (!process_) return;
  disturb(now);
  machine_->reload(now);
  check_step(now, 1);
}

void Node::yield(Instant now) {
  if (!is_running()) return;
  disturb(now);
  dispatch(vrrp::input::Yield{}, now, 1);
}

void Node::begin_switchover(const vrrp::Switchover &switchover, Instant now) {
  if (!is_running() || in_graceful_stop()) return;
  disturb(now);
  const bool may = is_master() && !router().listens();
  resigned_at_ = now;
  dispatch(vrrp::input::BeginSwitchover{switchover}, now, 1);
  if (may && !process_->has_addresses) violate("gives up its addresses before another one has them");
}

void Node::fail_back(Instant now) {
  if (!is_running()) return;
  disturb(now);
  machine_->dispatch(0, vrrp::input::ReleaseHold{}, now);
  dispatch(vrrp::input::Preempt{}, now, 0);
}

void Node::maintain(Instant now) {
  if (!is_running() || in_graceful_stop()) return;
  process_->awaits_maintenance = true;
  begin_switchover({.for_fault = true}, now);
}

/// A node that has handed over is in maintenance from now on; one that stayed master continues.
void Node::update_maintenance(Instant now) {
  if (router().in_switchover() || !std::exchange(process_->awaits_maintenance, false)) return;
  if (router().state() != State::master) set_fault(FaultReason::maintenance, true, now);
}

void Node::lose_master(Instant now) {
  if (!is_running() || router().state() != State::backup) return;
  disturb(now);
  const auto before = router().deadline(Timer::master_down);
  machine_->dispatch(0, vrrp::input::LoseMaster{}, now);
  if (router().deadline(Timer::master_down) != before) on_resignation(now);
  check_step(now, 0);
}

void Node::stall(Instant until, bool timers_first, Instant now) {
  if (!is_running()) return;
  const auto timeout = config_.advert_interval * config_.down_timer_adverts +
                       skew(config_, base::Priority{254}, config_.advert_interval);
  const bool known = is_master() && changed_at_ <= last_sent_ && !router().listens();
  process_->stall = Stall{until, timers_first, known ? std::optional{last_sent_ + timeout} : std::nullopt};
  machine_->freeze();
  changed(now);
}

void Node::wake(Instant now) {
  const auto stall = *std::exchange(process_->stall, std::nullopt);
  machine_->wake(now);
  disturb(now);
  const bool stalled_as_master = stall.stall_deadline && now >= *stall.stall_deadline;
  // Injected defect: the node receives an advert from a master that does not exist.
  if (stalled_as_master && defect_ == Defect::yields_alone)
    on_advert({nth_address(address_.family(), 98), base::Priority{1}, config_.advert_interval}, now);
  const auto due = router().deadline(Timer::master_down);
  const bool knew_peer = knows_peer_;
  const bool late = router().state() == State::backup && due && now - *due >= scenario_->bounds.interval;
  const bool follows = late && !std::exchange(late_before_, late) && has_master_advert(stall.backlog);
  if (stall.timers_first) fire_timers(now);
  for (const auto &packet : stall.backlog) receive(packet, now);
  if (!stall.timers_first) fire_timers(now);
  if (stalled_as_master && config_.timer_expired_backup && router().priority() != base::owner_priority)
    check_listening(knew_peer);
  else if (stalled_as_master)
    check_woken(stall, now);
  if (follows && holds_vips()) violate("takes over after a stall although it was told of a master");
}

void Node::check_woken(const Stall &stall, Instant now) const {
  const auto is_recent_advert = [&](const Packet &packet) {
    const auto advert = read(packet);
    return advert && advert->priority != base::resign_priority && now - packet.arrives < advert->interval * 3 / 2;
  };
  const bool owner = router().priority() == base::owner_priority;
  const bool alone = stall.timers_first ? stall.backlog.empty() : std::ranges::none_of(stall.backlog, is_recent_advert);
  if (owner || alone) {
    if (!holds_vips()) violate("gives up its addresses after a stall although nobody has taken them");
    if (last_sent_ != now) violate("does not advertise after a stall");
  } else if (!stall.timers_first && is_recent_advert(stall.backlog.back())) {
    if (holds_vips()) violate("is master after a stall although a peer has taken over");
    if (last_sent_ == now) violate("advertises after a stall although a peer has taken over");
  }
}

/// `knew_peer` is the state before the node processed what it had missed.
void Node::check_listening(bool knew_peer) const {
  if (!outbox_.empty()) violate("speaks after a stall before it has listened");
  if (knows_peer_ && holds_vips()) violate("is master after a stall although it knows of a peer");
  const bool alone = !knew_peer && !knows_peer_ && last_heard_ < changed_at_;
  if (alone && !holds_vips()) violate("gives up its addresses after a stall although nobody can have taken them");
}

/// Whether the last advert came from a master to follow.
bool Node::has_master_advert(const std::vector<Packet> &backlog) const {
  const auto advert = backlog.empty() ? std::nullopt : read(backlog.back());
  return advert && advert->priority >= router().priority();
}

/// Records an event that is neither an advert nor a timer.
void Node::disturb(Instant now) {
  if (process_) changed(now);
}

void Node::changed(Instant now) {
  changed_at_ = now;
  expected_takeover_.reset();
}

// Adverts and timers.

bool Node::is_cut_off() const {
  return faults_.contains(FaultReason::interface_down) || faults_.contains(FaultReason::no_socket);
}

vrrp::Arrival Node::arrival(const Packet &packet) const {
  return {.source = nth_address(address_.family(), packet.from),
          .destination = plan_->instances[0].multicast_group,
          .stamp = packet.arrives.time_since_epoch()};
}

std::optional<vrrp::HeardAdvert> Node::read(const Packet &packet) const {
  return vrrp::read_advert({plan_->instances[0], address_}, packet.message(), arrival(packet));
}

bool Node::receive(const Packet &packet, Instant now) {
  if (!process_ || is_cut_off()) return false;
  if (!is_stalled()) return process(packet, now);
  process_->stall->backlog.push_back(packet);
  return false;
}

bool Node::process(const Packet &packet, Instant now) {
  const auto heard = read(packet);
  if (heard.has_value() == packet.corrupted) violate(heard ? "uses a corrupted advert" : "refuses a sound advert");
  if (!heard) return false;
  trace_->line(now, "{} hears {} from {}", name_, heard->priority.value(), packet.from);
  knows_peer_ = heard->priority != base::resign_priority;
  if (knows_peer_) last_heard_ = now;
  const bool was_in_flight = packet.sent <= resigned_at_;
  if (knows_peer_ && was_in_flight && router().in_graceful_stop()) process_->moves = false;
  expect_takeover(*heard, now);
  on_advert(*heard, now, now - packet.arrives);
  return takes_part() || holds_vips();
}

void Node::expect_takeover(const vrrp::HeardAdvert &advert, Instant now) {
  if (advert.priority == base::resign_priority) return on_resignation(now);
  const bool preempts = advert.priority < router().priority() && !config_.nopreempt && !router().is_held_backup();
  // A lower-priority advert during preempt_delay may set a shorter timeout than the previous one.
  if (preempts && config_.preempt_delay.count() > 0) return expected_takeover_.reset();
  // A master that yields to a lower priority after a stall keeps no timeout from earlier adverts in its queue.
  if (preempts && is_master()) return expected_takeover_.reset();
  if (preempts) return;
  const auto interval = config_.version == vrrp::Version::v3 ? advert.interval : config_.advert_interval;
  expected_takeover_ = ExpectedTakeover{now, interval * config_.down_timer_adverts + own_skew(interval), interval};
}

base::Duration Node::own_skew(base::Duration interval) const {
  const auto usual = skew(config_, router().priority(), interval);
  return is_held_backup() ? skew(config_, base::Priority{0}, interval) + usual / 32 : usual;
}

void Node::on_resignation(Instant now) {
  // A resignation sets no timeout on a master, which may yield to a later advert in the same queue.
  if (!expected_takeover_ || is_master()) return;
  const auto interval = expected_takeover_->interval;
  expected_takeover_ = ExpectedTakeover{now, own_skew(interval), interval};
}

void Node::on_advert(vrrp::HeardAdvert advert, Instant now, base::Duration queued_for) {
  if (defect_ == Defect::tie_break && advert.priority == router().priority())
    advert.sender = base::IpAddress::any(address_.family());
  if (defect_ == Defect::ignores_higher && is_master() && advert.priority > router().priority()) return;
  if (defect_ == Defect::releases_late && in_graceful_stop()) return;
  machine_->on_advert(0, advert, now, queued_for);
  check_step(now, 0);
}

Instant Node::next_deadline() {
  if (is_stalled()) return process_->stall->until;
  return machine_->next();
}

void Node::fire(Instant now) {
  if (!process_) return;
  if (!is_stalled()) return fire_timers(now);
  if (process_->stall->until <= now) wake(now);
}

/// Adds the result of the script.
void Node::fire_timers(Instant now) {
  for (auto due = machine_->next(); due <= now; due = machine_->next()) {
    const bool is_timer = has_due_timer(now);
    if (!is_timer) changed(now);
    machine_->run(defect_ == Defect::ignores_stall ? due : now);
    check_step(now, is_timer ? 0 : 1);
  }
}

bool Node::has_due_timer(Instant now) const {
  for (std::size_t timer = 0; timer < vrrp::timer_count; ++timer)
    if (router().deadline(static_cast<Timer>(timer)).value_or(Instant::max()) <= now) return true;
  return false;
}

// Effects.

void Node::dispatch(const vrrp::RouterInput &input, Instant now, unsigned expected_resignations) {
  machine_->dispatch(0, input, now);
  check_step(now, expected_resignations);
}

/// Records the decisions for an input and checks the contract.
void Node::check_step(Instant now, unsigned expected_resignations) {
  if (!process_) return;
  const bool runs = machine_->is_running();
  const auto from = std::exchange(process_->state, machine_->state(0));
  const auto resignations = send(from, now);
  process_->has_addresses = machine_->answers(0) || (defect_ == Defect::keeps_vips && process_->has_addresses);
  const bool listened = std::exchange(process_->listened, runs && router().listens());
  if (listened || process_->listened) last_listened_ = now;
  if (process_->state != from) entered(from, now);
  const bool resigned = std::exchange(process_->resigned, runs && has_resigned());
  if (resigned && !process_->resigned) changed_at_ = now;
  check_contract(from, resignations, resigned ? 0 : expected_resignations, now);
  if (runs) return update_maintenance(now);
  if (process_->moves) moved_at_ = now;
  crash(now);
}

/// Returns how often it resigned.
unsigned Node::send(State from, Instant now) {
  unsigned resignations = 0;
  for (const auto &[instance, priority] : std::exchange(machine_->outbox(), {})) {
    const bool resigns = priority == base::resign_priority;
    if (defect_ == Defect::silent_stop && resigns) continue;
    if (defect_ == Defect::one_advert_only && !resigns && from == State::master) continue;
    resignations += resigns ? 1 : 0;
    send(priority, now);
  }
  return resignations;
}

void Node::send(base::Priority priority, Instant now) {
  last_sent_ = now;
  if (priority != base::resign_priority) last_advertised_ = now;
  if (!has_source_) violate("speaks without an address of its own");
  if (is_cut_off()) return;
  trace_->line(now, "{} sends {}", name_, priority.value());
  const auto &plan = plan_->instances[0];
  auto &packet = outbox_.emplace_back();
  packet.sent = now;
  packet.from = index_;
  packet.size = vrrp::write_advert({plan, address_}, priority, plan.multicast_group, packet.bytes);
}

void Node::entered(State from, Instant now) {
  late_before_ = false;
  // The end of a switchover decides whether the node is held: it is not if it has refused its successor.
  if (process_->resigned && process_->state == State::backup && expected_takeover_) {
    const auto interval = expected_takeover_->interval;
    expected_takeover_->wait = interval * config_.down_timer_adverts + own_skew(interval);
  }
  if (process_->state != State::master) return;
  master_since_ = now;
  ++elections_;
  if (from == State::backup && expected_takeover_ && now != expected_takeover_->at + expected_takeover_->wait)
    violate(base::format("takes over {:.6f} s after an advert that sets a timeout of {:.6f} s",
                         seconds(now - expected_takeover_->at), seconds(expected_takeover_->wait)));
}

// The contract.

bool Node::takes_part() const {
  return is_running() && !has_resigned() && !router().awaits_other() &&
         (router().state() == State::backup || router().state() == State::master);
}

void Node::check_contract(State from, unsigned resignations, unsigned expected_resignations, Instant now) {
  unsigned transitions = 0;
  bool found_itself_stalled = false;
  for (; decision_count_ < machine_->decisions().size(); ++decision_count_) {
    const auto &decision = machine_->decisions()[decision_count_].explanation;
    trace_->line(machine_->decisions()[decision_count_].at, "{} {} -> {}: {}", name_, to_string(decision.from),
                 to_string(decision.to), to_string(decision));
    transitions += decision.from != decision.to ? 1 : 0;
    // In that case it first became backup without sending an advert.
    found_itself_stalled = found_itself_stalled || decision.why == vrrp::Why::stalled;
  }
  const auto state = process_->state;
  const bool left_master = from == State::master && state != State::master && !found_itself_stalled;
  if (transitions != (from != state ? 1U : 0U) && !found_itself_stalled)
    violate("does not explain a transition exactly once");
  const bool repeats = from == State::fault && resignations == 1 && now - last_advertised_ < scenario_->bounds.down;
  if (!repeats && resignations != (left_master || process_->resigned ? expected_resignations : 0U))
    violate("resigns when it should not, or the other way");
  if (process_->has_addresses != (state == State::master))
    violate("holds addresses without being master, or the other way");
  if (machine_->is_running()) check_timers();
}

void Node::check_timers() const {
  const bool master = process_->state == State::master;
  const bool backup = process_->state == State::backup;
  for (std::size_t index = 0; index < vrrp::timer_count; ++index) {
    const auto timer = static_cast<Timer>(index);
    const bool armed = router().deadline(timer).has_value();
    const bool backups = timer == Timer::master_down || timer == Timer::preempt_delay;
    if (armed && !(backups ? backup : master)) violate("has a timer armed that its state has no use for");
    if (backup && timer == Timer::master_down && !armed) violate("is backup and waits for nothing");
    if (master && timer == Timer::advert && !armed) violate("is master and will not say so");
  }
}

void Node::violate(std::string_view what) const { throw Violation{base::format("{} {}", name_, what)}; }

}  // namespace sempervivum::sim
