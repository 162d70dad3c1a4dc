#include "daemon/parent/children.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "daemon/ipc/byte_stream.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/options/exit_code.hpp"
#include "event/signals.hpp"
#include "vrrp/plan/stop_times.hpp"

namespace sempervivum::daemon {

bool needs_child(ChildKind kind, const parser::Config &config, const Options &options) {
  if (kind == ChildKind::bfd) return options.run_bfd && !config.bfd_instances.empty();
  if (kind == ChildKind::checkers) return needs_checkers(config, options);
  return needs_vrrp(config, options);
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
  for (const auto &row : child_table) {
    const auto start = [this, kind = row.kind] { start_soon((*this)[kind]); };
    const auto receive = [this, kind = row.kind](ControlMessage message) {
      on_message_((*this)[kind], std::move(message));
    };
    all_.emplace_back(row.kind, io, log, Child::Callbacks{.start = start, .message = receive});
  }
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
  if (std::ranges::none_of(all_, [this](const Child &child) { return is_needed(child.kind()); }))
    log_.warning(messages::nothing_to_run);
}

bool Children::any_running() const { return std::ranges::any_of(all_, &Child::running); }

bool Children::any_starting() const {
  return std::ranges::any_of(all_, [this](const Child &child) {
    const bool is_requested = requested_.test(static_cast<std::size_t>(child.kind()));
    return child.is_starting() || (is_requested && !child.running() && is_needed(child.kind()));
  });
}

std::optional<ChildRole> Children::fork_requested() {
  for (auto &child : all_) {
    const auto index = static_cast<std::size_t>(child.kind());
    if (!requested_.test(index)) continue;
    requested_.reset(index);
    if (is_stopping() || child.running() || !is_needed(child.kind())) continue;
    if (auto role = spawn(child)) return role;
  }
  return std::nullopt;
}

std::optional<ChildRole> Children::spawn(Child &child) {
  auto ends = make_channel();
  if (!ends) {
    child.on_fork_failed(ends.error());
    return std::nullopt;
  }
  const auto parent = getpid();
  io_.notify_fork(boost::asio::execution_context::fork_prepare);
  const auto pid = fork();
  const int error = errno;
  if (pid == 0) return enter_child(child, std::move(ends->second), parent);
  io_.notify_fork(boost::asio::execution_context::fork_parent);
  if (pid > 0)
    child.on_forked(pid, std::move(ends->first), configurations_.upcoming());
  else
    child.on_fork_failed({error, "fork"});
  return std::nullopt;
}

/// notify_fork gives the child its own epoll instance, so destroying the parent's objects does not affect the parent.
/// No exception may leave this function, because the parent's loop would catch it and go on in the child.
ChildRole Children::enter_child(const Child &child, base::UniqueFd control, pid_t parent) noexcept {
  try {
    io_.notify_fork(boost::asio::execution_context::fork_child);
  } catch (const boost::system::system_error &) {  // NOLINT(bugprone-empty-catch)
    // Asio has left the parent's epoll instance by now, and nothing else matters for a loop that never runs again. It
    // fails here for good once epoll has refused a descriptor, because it still lists that one.
  }
  prctl(PR_SET_PDEATHSIG, event::parent_death_signal());
  if (getppid() != parent) raise(event::parent_death_signal());
  ChildRole role{child.kind(), std::move(control), configurations_.upcoming()};
  role.crashed_with = child.crashed_with();
  const bool publishes = child.kind() == ChildKind::bfd;
  const auto end_of = [publishes](Feed &feed) { return std::move(publishes ? feed.publisher : feed.subscriber); };
  if (child.kind() != ChildKind::checkers) role.vrrp_feed = end_of(vrrp_feed_);
  if (child.kind() != ChildKind::vrrp) role.checkers_feed = end_of(checkers_feed_);
  if (child.kind() == ChildKind::vrrp) {
    role.lease = base::UniqueFd{fcntl(lease_.number(), F_DUPFD_CLOEXEC, 0)};
    if (!role.lease) _exit(exit_shortage);
  }
  return role;
}

PerChild<ChildState> Children::states() const {
  PerChild<ChildState> states;
  for (const auto &child : all_) {
    if (child.has_started())
      states[child.kind()] = child.is_decommissioned() ? ChildState::decommissioned : ChildState::working;
    else
      states[child.kind()] = child.running() ? ChildState::starting : ChildState::absent;
  }
  return states;
}

void Children::stop(const StopPlan &plan, base::Fd service_socket) {
  stop_plan_ = plan;
  for (const auto kind : {ChildKind::vrrp, ChildKind::checkers, ChildKind::bfd}) {
    auto &child = (*this)[kind];
    if (plan.children[kind] == ChildStop::hand_over) hand_over(child, plan.terms[kind], service_socket);
    child.expect_stop(stop_timeout());
    if (plan.children[kind] == ChildStop::terminate) terminate(child);
  }
  if (plan.children[ChildKind::vrrp] != ChildStop::terminate) return;
  lifeline_.call_after(release_timer_, vrrp::time_to_release(configurations_.running().config),
                       [this] { stop_others(); });
}

void Children::stop_others() {
  for (const auto &child : all_)
    if (child.running() && stop_plan_->children[child.kind()] == ChildStop::terminate_after_vrrp) terminate(child);
}

void Children::terminate(const Child &child) const {
  if (stop_plan_->ends_checks)
    sigqueue(child.pid(), SIGTERM, {.sival_int = stop_and_end_checks});
  else
    child.signal(SIGTERM);
}

void Children::hand_over(Child &child, const HandOver &terms, base::Fd service_socket) const {
  base::UniqueFd copy{fcntl(service_socket.number(), F_DUPFD_CLOEXEC, 0)};
  child.hand_over({ControlMessage::Kind::hand_over, to_bytes(terms), std::move(copy)}, stop_timeout());
}

base::Duration Children::stop_timeout() const { return vrrp::child_wait(configurations_.running().config); }

}  // namespace sempervivum::daemon
