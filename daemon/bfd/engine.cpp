#include "bfd/engine.hpp"

#include <net/if.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include "base/format.hpp"
#include "base/shortage.hpp"
#include "base/system_error.hpp"
#include "bfd/entropy.hpp"
#include "bfd/messages.hpp"

namespace sempervivum::bfd {
namespace {

/// The delay between attempts to open a listening port.
constexpr std::chrono::seconds listen_retry_delay{10};

template <class Duration>
auto in_microseconds(Duration duration) {
  return std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
}

}  // namespace

struct Engine::Running {
  Running(SessionPlan its_plan, std::uint32_t discriminator, EventFilter its_outcome, Engine &engine)
      : plan{std::move(its_plan)},
        session{plan.timing, discriminator},
        event_filter{its_outcome},
        alarm{engine.timers_, [this, &engine](base::Instant due) { engine.pass(*this, due); }} {}

  SessionPlan plan;
  Session session;
  EventFilter event_filter;
  std::optional<Sender> sender{};
  /// The errno of the last send, or 0. Only a change is logged.
  int send_error = 0;
  /// When a packet was last sent.
  base::Instant sent_at{};
  /// A shortage has kept our packets from the neighbour for about its detection time, or longer.
  bool is_silenced = false;
  bool started = false;
  /// The session was up in a process that has died.
  bool resumes = false;
  base::LineLimit refusal_limit{};
  event::Alarm alarm;
};

/// A port that sessions need. `listener` is null while the port cannot be opened.
struct Engine::ListenPort {
  base::Family family;
  std::uint16_t port;
  std::unique_ptr<Listener> listener{};
  /// The errno of the last attempt to open it, or 0.
  int error = 0;

  bool serves(const SessionPlan &plan) const { return plan.port == port && plan.neighbor.family() == family; }
};

Engine::Engine(boost::asio::io_context &io, base::Log log, ReportCallback report)
    : io_{io},
      log_{log},
      report_{std::move(report)},
      timers_{io},
      retry_timer_{timers_, [this](base::Instant) { open_listeners(); }},
      retry_{io, [this] { open_listeners(); }} {}

Engine::~Engine() = default;

void Engine::start(std::vector<SessionPlan> plans, const ReportedEvents &reported, bool has_predecessor) {
  const auto now = base::Clock::now();
  for (auto &plan : plans) {
    const auto before = reported.find(plan.name);
    EventFilter event_filter{before == reported.end() ? std::nullopt : std::optional{before->second}, now};
    if (has_predecessor) event_filter.start_grace_period(now);
    add(std::move(plan), event_filter);
    sessions_.back()->resumes = event_filter.reported() == base::BfdEvent::up;
  }
  start_added();
}

void Engine::reload(std::vector<SessionPlan> plans) {
  auto before = std::exchange(sessions_, {});
  for (auto &plan : plans) {
    const auto at = std::ranges::find_if(before, [&](const auto &one) { return one && one->plan.name == plan.name; });
    if (at == before.end()) {
      add(std::move(plan), EventFilter{std::nullopt, base::Clock::now()});
      continue;
    }
    // Report the state again, because the reload may have added a tracker that does not know it.
    if (const auto &reported = (*at)->event_filter.reported()) report_(plan, *reported);
    if (!(*at)->plan.is_same(plan)) {
      auto event_filter = (*at)->event_filter;
      event_filter.watch(true, base::Clock::now());
      event_filter.start_grace_period(base::Clock::now());
      add(std::move(plan), event_filter);
      continue;
    }
    auto &one = *sessions_.emplace_back(std::move(*at));
    one.plan = std::move(plan);
    drive(one, [&](base::Instant now, Effects &effects) { one.session.reconfigure(one.plan.timing, now, effects); });
  }
  for (const auto &gone : before)
    if (gone) shut_down(*gone);
  before.clear();
  start_added();
}

void Engine::switch_off() {
  for (const auto &one : sessions_) shut_down(*one);
  stop();
}

void Engine::release_ports() {
  ports_.clear();
  for (const auto &one : sessions_) drive(*one, [&](base::Instant, Effects &) { one->session.cancel_expiry(); });
}

void Engine::stop() {
  by_discriminator_.clear();
  sessions_.clear();
  retry_timer_.cancel();
  retry_.reset();
}

void Engine::shut_down(Running &one) {
  Effects effects;
  one.session.shut_down(effects);
  for (const auto &effect : effects) execute(one, effect);
  by_discriminator_.erase(one.session.discriminator());
}

// Opens the listeners first, because each session uses up a descriptor and without a listener all sessions count as up.
void Engine::start_added() {
  open_ports();
  for (const auto &one : sessions_)
    if (!std::exchange(one->started, true))
      drive(*one, [&](base::Instant now, Effects &effects) {
        if (one->resumes) return one->session.resume(now);
        one->session.start(now, effects);
      });
}

void Engine::add(SessionPlan plan, const EventFilter &event_filter) {
  const auto discriminator = choose_discriminator();
  auto &one = *sessions_.emplace_back(std::make_unique<Running>(std::move(plan), discriminator, event_filter, *this));
  by_discriminator_.emplace(discriminator, &one);
}

std::uint32_t Engine::choose_discriminator() const {
  for (;;) {
    const auto number = random_number();
    if (number != 0 && !by_discriminator_.contains(number)) return number;
  }
}

/// Opens one listener for each family and port that sessions need, and closes the others.
void Engine::open_ports() {
  std::erase_if(ports_, [this](const auto &local) {
    return std::ranges::none_of(sessions_, [&](const auto &one) { return local->serves(one->plan); });
  });
  for (const auto &one : sessions_)
    if (std::ranges::none_of(ports_, [&](const auto &local) { return local->serves(one->plan); }))
      ports_.push_back(std::make_unique<ListenPort>(ListenPort{one->plan.neighbor.family(), one->plan.port}));
  open_listeners();
}

void Engine::open_listeners() {
  const auto now = base::Clock::now();
  for (const auto &local : ports_)
    if (!local->listener) open_listener(*local, now);
  if (!retry_.is_pending()) retry_.reset();
}

void Engine::open_listener(ListenPort &local, base::Instant now) {
  auto opened = Listener::open(io_, timers_, local.family, local.port,
                               [this, port = local.port](const Arrival &arrival) { receive(port, arrival); });
  const int before = std::exchange(local.error, opened ? 0 : opened.error().code);
  if (base::is_shortage(local.error)) {
    if (before == 0) log_.warning("BFD cannot listen on port {} for now: {}", local.port, opened.error().message());
    return retry_.schedule();
  }
  if (opened) {
    local.listener = std::move(*opened);
    if (before == 0) return;
    log_.info("BFD is now listening on port {}", local.port);
  } else {
    if (before == 0 || base::is_shortage(before)) {
      log_.error("BFD cannot listen on port {}: {}; its sessions count as up until it can", local.port,
                 opened.error().message());
      if (local.error == EADDRINUSE)
        log_.error("is another BFD daemon running (bfdd of FRR, BIRD)? Only one can use the port");
    }
    retry_timer_.arm(now + listen_retry_delay);
  }
  for (const auto &one : sessions_) {
    if (!local.serves(one->plan)) continue;
    one->event_filter.watch(local.listener != nullptr, now);
    if (base::is_shortage(before)) one->event_filter.start_grace_period(now);
    report_and_rearm(*one, now);
  }
}

bool Engine::cannot_receive(const Running &one) const {
  return std::ranges::any_of(ports_, [&one](const auto &local) {
    const bool is_short = local->listener ? local->listener->lacks_resources() : base::is_shortage(local->error);
    return is_short && local->serves(one.plan);
  });
}

void Engine::add_problems(base::Problems &problems) const {
  const auto is_affected = [this](const auto &one) { return one->is_silenced || cannot_receive(*one); };
  if (const auto first = std::ranges::find_if(sessions_, is_affected); first != sessions_.end()) {
    const auto others = std::count_if(std::next(first), sessions_.end(), is_affected);
    problems.warn(base::ProblemKind::shortage,
                  base::format("BFD session {}{} cannot send or receive for lack of resources", (*first)->plan.name,
                               others > 0 ? base::format(" and {} more", others) : ""));
  }
  for (const auto &local : ports_)
    if (local->error != 0 && !base::is_shortage(local->error))
      problems.warn(base::ProblemKind::shortage,
                    base::format("BFD cannot listen on port {}: {}; its sessions count as up", local->port,
                                 base::errno_text(local->error)));
}

void Engine::receive(std::uint16_t port, const Arrival &arrival) {
  const auto packet = decode(arrival.datagram);
  if (!packet) return refuse(packet.error(), arrival);
  auto *one = find(port, *packet, arrival);
  if (one == nullptr) return refuse({RejectReason::no_session, packet->your_discriminator}, arrival);
  if (arrival.ttl < one->plan.min_accepted_ttl)
    return refuse({RejectReason::ttl_too_low, arrival.ttl, one->plan.min_accepted_ttl}, arrival);
  const auto before = one->session.discriminator();
  drive(*one, [&](base::Instant now, Effects &effects) { one->session.on_packet(*packet, now, effects); });
  if (one->session.discriminator() == before) return;
  by_discriminator_.erase(before);
  by_discriminator_.emplace(one->session.discriminator(), one);
}

Engine::Running *Engine::find(std::uint16_t port, const Packet &packet, const Arrival &arrival) const {
  if (const auto known = by_discriminator_.find(packet.your_discriminator); known != by_discriminator_.end())
    return known->second;
  const auto matches = [&](const auto &one) {
    const auto &plan = one->plan;
    if (packet.your_discriminator != 0 && !one->session.resumes()) return false;
    return plan.port == port && plan.neighbor == arrival.source &&
           plan.source.value_or(arrival.destination) == arrival.destination &&
           (plan.interface.empty() || if_nametoindex(plan.interface.c_str()) == arrival.interface);
  };
  const auto at = std::ranges::find_if(sessions_, matches);
  return at == sessions_.end() ? nullptr : at->get();
}

/// A refused packet of a neighbour explains why its session stays down.
void Engine::warn_of_neighbour(const Reject &reject, const Arrival &arrival) {
  // After our restart the neighbour uses the old discriminator until its detection time is over.
  if (reject.reason == RejectReason::no_session && reject.found != 0) return;
  const auto now = base::Clock::now();
  for (const auto &one : sessions_)
    if (one->plan.neighbor == arrival.source && one->session.state() != State::up && one->refusal_limit.admit(now))
      log_.warning("BFD session {} is down, and a packet of its neighbour {} was refused: {}", one->plan.name,
                   arrival.source.to_string(), to_string(reject));
}

void Engine::refuse(const Reject &reject, const Arrival &arrival) {
  warn_of_neighbour(reject, arrival);
  if (!reject_limits_[std::to_underlying(reject.reason)].admit(base::Clock::now())) return;
  const auto words = to_string(reject);
  const auto source = arrival.source.to_string();
  const bool unfit = reject.reason == RejectReason::no_session || reject.reason == RejectReason::authenticated;
  if (unfit) return log_.detail(messages::unfit, source, arrival.source_port, words);
  log_.detail("{}", words);
  if (reject.reason != RejectReason::ttl_too_low) log_.detail(messages::bogus, source, arrival.source_port);
}

template <class Input>
void Engine::drive(Running &one, Input input) {
  const auto now = base::Clock::now();
  Effects effects;
  input(now, effects);
  for (const auto &effect : effects) execute(one, effect);
  report_and_rearm(one, now);
}

void Engine::pass(Running &one, base::Instant now) {
  // A packet from the neighbour may still be unread in the socket.
  if (one.session.expires_by(now))
    for (const auto &local : ports_)
      if (local->listener && local->serves(one.plan)) local->listener->drain();
  drive(one, [&](base::Instant present, Effects &effects) { one.session.pass(present, effects); });
}

void Engine::report_and_rearm(Running &one, base::Instant now) {
  if (one.session.state() != State::up && (one.is_silenced || cannot_receive(one)))
    one.event_filter.start_grace_period(now);
  // A passive session stops sending, and would never learn that the shortage has ended.
  if (one.session.next() == base::Instant::max()) one.is_silenced = false;
  if (const auto event = one.event_filter.next_event(one.session, now)) report_(one.plan, *event);
  const auto next = std::min(one.session.next(), one.event_filter.next());
  if (next == base::Instant::max())
    one.alarm.cancel();
  else
    one.alarm.arm(next);
}

void Engine::for_each(const std::function<void(const SessionPlan &, const Session &, const Sending &)> &visit) const {
  for (const auto &one : sessions_)
    visit(one->plan, one->session, {one->sender ? one->sender->descriptor() : -1, one->send_error != 0});
}

int Engine::listening_descriptor() const {
  for (const auto &port : ports_)
    if (port->listener) return port->listener->descriptor();
  return -1;
}

void Engine::execute(Running &one, const Effect &effect) {
  std::visit([&](const auto &which) { apply(one, which); }, effect);
}

void Engine::apply(Running &one, const SendPacket &effect) {
  int send_error = 0;
  if (!one.sender) {
    auto opened = Sender::open(one.plan);
    if (opened)
      one.sender.emplace(std::move(*opened));
    else
      send_error = opened.error().code;
  }
  if (one.sender) send_error = one.sender->send(encode(effect.packet));
  if (send_error != 0 && one.sender && one.sender->is_outdated(one.plan)) one.sender.reset();
  on_send_result(one, send_error);
  const auto before = std::exchange(one.send_error, send_error);
  if (send_error == before) return;
  if (send_error == 0) return log_.info("({}) sending packets works again", one.plan.name);
  log_.warning(messages::not_sent, one.plan.name, base::errno_text(send_error));
}

// EAGAIN is a full socket buffer, which a dead link causes too.
void Engine::on_send_result(Running &one, int error) {
  const auto now = base::Clock::now();
  if (error == 0) one.sent_at = now;
  if (error == EAGAIN || !base::is_shortage(error)) {
    if (std::exchange(one.is_silenced, false)) one.event_filter.start_grace_period(now);
    return;
  }
  const auto interval = one.session.interval();
  if (now - one.sent_at + interval > interval * one.session.timing().multiplier) one.is_silenced = true;
}

void Engine::apply(Running &one, const StateChanged &effect) {
  const auto &name = one.plan.name;
  const bool matters = effect.to == State::up || effect.from == State::up;
  if (effect.to == State::down && (matters || log_.detailed()))
    return log_.info(messages::entering_down, name, to_string(one.session.diagnostic()),
                     to_string(one.session.neighbor().diagnostic));
  if (matters || log_.detailed()) log_.info(messages::entering, name, to_string(effect.to));
}

void Engine::apply(Running &one, const Expired &effect) {
  log_.info(messages::expired, one.plan.name, in_microseconds(effect.silence) / 1000, in_microseconds(effect.overdue));
}

void Engine::apply(Running &one, const DetectionTimeChanged &effect) {
  log_.info(messages::detection_time, "", one.plan.name.size() + 2, effect.to.count(), effect.from.count());
}

void Engine::apply(Running &one, const PollStarted &) { log_.detail(messages::polling, one.plan.name); }

void Engine::apply(Running &one, const SendDelayed &) { one.event_filter.start_grace_period(base::Clock::now()); }

}  // namespace sempervivum::bfd
