#include "event/signals.hpp"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "base/pid_namespace.hpp"

namespace sempervivum::event {
namespace {

constexpr std::array job_control_signals{SIGTSTP, SIGTTIN, SIGTTOU};

base::UniqueFd open_signalfd(std::span<const int> numbers) {
  sigset_t set;
  sigemptyset(&set);
  for (const auto number : numbers) sigaddset(&set, number);
  base::UniqueFd fd{signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC)};
  if (!fd) throw std::system_error{errno, std::generic_category(), "signalfd"};
  return fd;
}

}  // namespace

int parent_death_signal() { return SIGRTMIN + 9; }

sigset_t handled_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (const auto number : {SIGTERM, SIGINT, SIGHUP, SIGCHLD, SIGUSR1, SIGUSR2, SIGURG, SIGXCPU})
    sigaddset(&set, number);
  for (const auto number : {SIGRTMIN + 2, SIGRTMAX - 1, SIGRTMAX, parent_death_signal()}) sigaddset(&set, number);
  return set;
}

void block_signals() {
  for (const auto number : {SIGPIPE, SIGIO, SIGXFSZ}) signal(number, SIG_IGN);
  for (const auto number : {SIGQUIT, SIGALRM, SIGVTALRM, SIGPROF, SIGPWR}) signal(number, SIG_IGN);
  for (const auto number : job_control_signals) signal(number, SIG_IGN);
  const auto set = handled_signals();
  for (int number = SIGRTMIN; number <= SIGRTMAX; ++number)
    if (sigismember(&set, number) == 0) signal(number, SIG_IGN);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
}

void unblock_signals() {
  base::end_at_stop_signals();
  const auto set = handled_signals();
  pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
}

void allow_job_control() {
  for (const auto number : job_control_signals) signal(number, SIG_DFL);
}

SignalWatcher::SignalWatcher(boost::asio::io_context &io, std::span<const int> numbers, Callback callback)
    : descriptor_{io, open_signalfd(numbers)}, callback_{std::move(callback)} {
  wait();
}

void SignalWatcher::wait() {
  descriptor_.when_readable([this] { read_one(); });
}

// Reads one signal per wake-up, because the callback may destroy this object. Remaining signals cause another wake-up.
void SignalWatcher::read_one() {
  signalfd_siginfo info{};
  const bool got = read(descriptor_.number(), &info, sizeof info) == sizeof info;
  wait();
  if (got) callback_(info);
}

}  // namespace sempervivum::event
