#include "daemon/fetch/fetch_process.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ranges>
#include <utility>

#include "base/clock.hpp"
#include "base/denial.hpp"
#include "base/process.hpp"
#include "checkers/probes/deadline.hpp"
#include "daemon/fetch/fetch_server.hpp"
#include "daemon/host/own_program.hpp"
#include "daemon/options/exit_code.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::milliseconds tick_length{500};
constexpr unsigned ticks_until_ping = 2, ticks_until_silent = 4, ticks_until_hang = 12;
/// A process that is starting may have to be loaded from the disk.
constexpr unsigned ticks_until_hang_at_start = 30;
/// The process ends each probe at its limit. If it has not after this time, it withholds the answer.
constexpr std::chrono::seconds answer_allowance{10};

std::optional<base::Duration> processor_time_of(pid_t pid) {
  clockid_t clock{};
  timespec time{};
  if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &time) != 0) return std::nullopt;
  return base::from_timespec(time);
}

/// Runs in the forked process. Where a security policy or a missing /proc prevents the exec, the checks still run.
[[noreturn]] void become_fetch_server(const OwnProgram &program, FetchOrigin origin, base::Fd channel) {
  if (dup2(channel.number(), STDIN_FILENO) < 0 || !base::close_other_descriptors()) _exit(exit_shortage);
  if (origin == FetchOrigin::executed) {
    fcntl(STDIN_FILENO, F_SETFD, 0);
    program.execute();
    if (base::is_shortage(errno)) _exit(exit_shortage);
    if (base::is_denial(errno)) run_fetch_server(FetchOrigin::denied);
  }
  run_fetch_server(FetchOrigin::forked);
}

}  // namespace

base::SystemResult<std::unique_ptr<FetchProcess>> FetchProcess::start(boost::asio::io_context &io,
                                                                      const checkers::FetchSetup &setup,
                                                                      FetchOrigin origin, Reaper &reaper,
                                                                      Callbacks callbacks) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return std::unexpected(base::SystemError{errno, "open a socket"});
  base::UniqueFd ours{ends[0]};
  const base::UniqueFd theirs{ends[1]};
  const OwnProgram program{{fetch_server_name}};
  const auto pid = fork();
  if (pid == 0) become_fetch_server(program, origin, theirs.borrow());
  if (pid < 0) return std::unexpected(base::SystemError{errno, "fork"});
  std::unique_ptr<FetchProcess> process{new FetchProcess{io, pid, std::move(ours), reaper, std::move(callbacks)}};
  process->channel_.send(encode(setup));
  return process;
}

FetchProcess::FetchProcess(boost::asio::io_context &io, pid_t pid, base::UniqueFd socket, Reaper &reaper,
                           Callbacks callbacks)
    : pid_{pid},
      reaper_{reaper},
      callbacks_{std::move(callbacks)},
      tick_{checkers::timers_of(io), [this](base::Instant now) { on_tick(now); }},
      channel_{io,
               std::move(socket),
               {.max_message_size = max_fetch_report_size, .accepts_files = false},
               {[this](std::string_view message, base::UniqueFd) { on_message(message); },
                [this](FetchChannel::End end) {
                  lose(end == FetchChannel::End::closed ? Loss::died : Loss::wrong_message);
                }}} {}

void FetchProcess::submit(FetchId id, const checkers::PageOrder &order, base::UniqueFd socket) {
  const auto now = base::Clock::now();
  probes_.emplace(id, Probe{now + order.limit, order.page().regex.has_value()});
  channel_.send(encode(id, order, now + order.limit), std::move(socket));
  if (!tick_.is_armed()) tick_.arm(now + tick_length);
}

bool FetchProcess::is_silent() const { return silent_ticks_ >= ticks_until_silent; }

std::vector<FetchId> FetchProcess::in_flight() const {
  return probes_ | std::views::keys | std::ranges::to<std::vector>();
}

void FetchProcess::on_message(std::string_view message) {
  auto report = decode_fetch_report(message);
  if (!report || std::holds_alternative<FetchReady>(*report) == is_ready_) return lose(Loss::wrong_message);
  silent_ticks_ = hung_ticks_ = 0;
  if (auto *answer = std::get_if<FetchAnswer>(&*report)) return on_answer(std::move(*answer));
  if (const auto *ready = std::get_if<FetchReady>(&*report)) {
    is_ready_ = true;
    return std::exchange(callbacks_.ready, nullptr)(*ready);
  }
  if (!std::exchange(awaits_ping_, false)) lose(Loss::wrong_message);
}

void FetchProcess::on_answer(FetchAnswer answer) {
  const auto probe = probes_.extract(answer.id);
  if (!probe) return lose(Loss::wrong_message);
  const auto answered = callbacks_.answered;
  answered(std::move(answer), probe.mapped().was_delayed);
}

void FetchProcess::on_tick(base::Instant now) {
  if (probes_.empty()) return;
  ++silent_ticks_;
  hung_ticks_ = may_have_searched() ? 0 : hung_ticks_ + 1;
  const auto is_withheld = [now](const auto &entry) { return now > entry.second.end + answer_allowance; };
  if (hung_ticks_ >= (is_ready_ ? ticks_until_hang : ticks_until_hang_at_start) ||
      std::ranges::any_of(probes_, is_withheld))
    return lose(Loss::hangs);
  if (silent_ticks_ >= ticks_until_ping && !std::exchange(awaits_ping_, true)) channel_.send(encode(FetchPing{}));
  if (is_silent())
    for (auto &[id, probe] : probes_) probe.was_delayed = true;
  tick_.arm(now + tick_length);
}

bool FetchProcess::may_have_searched() {
  if (!is_ready_ || std::ranges::none_of(probes_, [](const auto &entry) { return entry.second.has_regex; }))
    return false;
  const auto before = std::exchange(processor_time_, processor_time_of(pid_));
  return processor_time_ != before;
}

void FetchProcess::lose(Loss loss) { std::exchange(callbacks_.lost, nullptr)(loss); }

}  // namespace sempervivum::daemon
