#include "daemon/parent/children.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "base/expected.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "event/signals.hpp"
#include "vrrp/plan/stop_hold.hpp"

namespace sempervivum::daemon {

bool has_static_resources(const parser::Config &config) {
  return !config.static_addresses.empty() || !config.static_routes.empty() || !config.static_rules.empty();
}

bool needs_child(ChildKind kind, const parser::Config &config, const Options &options) {
  if (kind == ChildKind::bfd) return options.run_bfd && !config.bfd_instances.empty();
  if (kind == ChildKind::checkers) return needs_checkers(config, options);
  return options.run_vrrp && (options.run_all || !config.instances.empty() || has_static_resources(config));
}

Children::Children(boost::asio::io_context &io, const Options &options, base::Log log,
                   const Configurations &configurations, OnMessage on_message, base::Fd lease)
    : io_{io},
      options_{options},
      log_{log},
      configurations_{configurations},
      on_message_{std::move(on_message)},
      lease_{lease},
      vrrp_feed_{make_feed()},
      checkers_feed_{make_feed()},
      release_timer_{io} {
  for (const auto &row : child_table)
    all_.emplace_back(row.kind, io, [this, kind = row.kind] { spawn_if_missing((*this)[kind]); });
}

Children::Feed Children::make_feed() {
  auto ends = make_channel();
  if (!ends) throw std::system_error{ends.error().code, std::generic_category(), ends.error().action};
  return {std::move(ends->first), std::move(ends->second)};
}

Child &Children::operator[](ChildKind kind) { return *std::ranges::find(all_, kind, &Child::kind); }

bool Children::is_needed(ChildKind kind) const {
  return needs_child(kind, configurations_.upcoming()->config, options_);
}

void Children::warn_if_idle() const {
  if (std::ranges::none_of(all_, [this](const Child &child) { return is_needed(child.kind); }))
    log_.warning(messages::nothing_to_run);
}

bool Children::any_running() const { return std::ranges::any_of(all_, &Child::running); }

void Children::spawn(Child &child) {
  auto ends = make_channel();
  if (!ends) return retry_spawn(child, ends.error());
  const auto parent = getpid();
  io_.notify_fork(boost::asio::execution_context::fork_prepare);
  const auto pid = fork();
  const int error = errno;
  if (pid == 0) return enter_child(child, std::move(ends->second), parent);
  io_.notify_fork(boost::asio::execution_context::fork_parent);
  if (pid > 0) return attach(child, std::move(ends->first), pid);
  retry_spawn(child, {error, "fork"});
}

void Children::retry_spawn(Child &child, const base::SystemError &error) {
  if (!child.start_retry.is_failing()) log_.error(messages::child_not_started, child.facts().name, error.message());
  child.start_retry.schedule();
}

void Children::spawn_if_missing(Child &child) {
  if (!stopping_ && !role_ && !child.running() && is_needed(child.kind)) spawn(child);
}

/// notify_fork gives the child its own epoll instance, so destroying the parent's objects does not affect the parent.
void Children::enter_child(const Child &child, base::UniqueFd control, pid_t parent) {
  try {
    io_.notify_fork(boost::asio::execution_context::fork_child);
  } catch (const boost::system::system_error &) {
    // Asio has left the parent's epoll instance by now, and nothing else matters for a loop that is about to end. It
    // fails here for good once epoll has refused a descriptor, because it still lists that one.
  }
  prctl(PR_SET_PDEATHSIG, event::parent_death_signal());
  if (getppid() != parent) raise(event::parent_death_signal());
  role_ = ChildRole{child.kind, std::move(control), configurations_.upcoming()};
  role_->crashed_with = child.crashed_with;
  const bool publishes = child.kind == ChildKind::bfd;
  const auto end_of = [publishes](Feed &feed) { return std::move(publishes ? feed.publisher : feed.subscriber); };
  if (child.kind != ChildKind::checkers) role_->vrrp_feed = end_of(vrrp_feed_);
  if (child.kind != ChildKind::vrrp) role_->checkers_feed = end_of(checkers_feed_);
  if (child.kind == ChildKind::vrrp) {
    role_->lease = base::UniqueFd{fcntl(lease_.number(), F_DUPFD_CLOEXEC, 0)};
    if (!role_->lease) _exit(exit_shortage);
  }
  io_.stop();
}

void Children::attach(Child &child, base::UniqueFd control, pid_t pid) {
  child.pid = pid;
  child.spawned_at = base::Clock::now();
  child.started = false;
  child.decommissioned = false;
  child.configuration = configurations_.upcoming();
  child.heartbeat.answered();
  child.reports_due.clear();
  child.channel = std::make_unique<ControlChannel>(
      io_, std::move(control),
      ControlChannel::Callbacks{[this, &child](ControlMessage message) { on_message_(child, std::move(message)); },
                                [] {}});
  log_.info(messages::starting_child, child.facts().name, pid);
}

void Children::respawn(Child &child, pid_t died) {
  const auto delay = child.delay.next(base::Clock::now() - child.spawned_at);
  log_.error(messages::child_respawning, child.facts().name, died);
  log_.info(messages::child_delayed, child.facts().name, delay.count());
  lifeline_.call_after(child.timer, delay, [this, &child] { spawn_if_missing(child); });
}

void Children::decommission(Child &child) {
  child.died = false;
  child.timer.cancel();
  if (!child.running() || std::exchange(child.decommissioned, true)) return;
  child.channel->send({ControlMessage::Kind::decommission});
  restart_stop_timeout(child);
}

void Children::restart_stop_timeout(Child &child) {
  lifeline_.call_after(child.exit_timer, stop_timeout(), [this, &child] { kill_if_running(child); });
}

void Children::check_heartbeat(Child &child, base::Duration limit) {
  if (!child.running() || !child.started || stopping_) return;
  switch (child.heartbeat.beat()) {
    case Heartbeat::Action::nothing: return;
    case Heartbeat::Action::send_request: child.channel->send_latest({ControlMessage::Kind::ask}); return;
    case Heartbeat::Action::end: break;
  }
  log_.error(messages::child_hangs, child.facts().name, child.pid, base::in_seconds(limit));
  kill(child.pid, SIGKILL);
}

/// VRRP stops first. IPVS must keep balancing while this node still answers for a VIP, and the BFD sessions must stay
/// up while a peer takes over.
void Children::stop(StopRequest request, base::Fd service_socket) {
  stopping_ = true;
  ends_checks_ = request.ends_checks;
  for (auto &child : all_) {
    child.timer.cancel();
    restart_stop_timeout(child);
  }
  auto &vrrp = (*this)[ChildKind::vrrp];
  auto &checkers = (*this)[ChildKind::checkers];
  if (request.may_stay) hand_over(vrrp, {}, service_socket);
  if (request.may_stay && (vrrp.stays || !vrrp.running())) {
    hand_over(checkers, vrrp.stays ? stops_after_vrrp : "", service_socket);
    hand_over((*this)[ChildKind::bfd], {}, service_socket);
  }
  if (!vrrp.running() || vrrp.stays) return stop_others();
  terminate(vrrp);
  lifeline_.call_after(release_timer_, vrrp::time_to_release(configurations_.running().config),
                       [this] { stop_others(); });
}

void Children::stop_others() {
  for (const auto &child : all_)
    if (child.running() && child.kind != ChildKind::vrrp && !child.stays) terminate(child);
}

void Children::terminate(const Child &child) const {
  if (ends_checks_)
    sigqueue(child.pid, SIGTERM, {.sival_int = stop_and_end_checks});
  else
    kill(child.pid, SIGTERM);
}

void Children::hand_over(Child &child, std::string_view text, base::Fd service_socket) const {
  if (!options_.handover || !child.running() || !child.started || child.decommissioned) return;
  base::UniqueFd copy{fcntl(service_socket.number(), F_DUPFD_CLOEXEC, 0)};
  child.stays = true;
  child.channel->send({ControlMessage::Kind::hand_over, std::string{text}, std::move(copy)});
}

base::Duration Children::stop_timeout() const { return vrrp::child_wait(configurations_.running().config); }

void Children::kill_if_running(const Child &child) {
  if (!child.running()) return;
  log_.error("{} child process({}) did not stop within {} s: killed", child.facts().name, child.pid,
             std::chrono::duration_cast<std::chrono::seconds>(stop_timeout()).count());
  kill(child.pid, SIGKILL);
}

}  // namespace sempervivum::daemon
