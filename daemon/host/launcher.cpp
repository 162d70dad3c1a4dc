#include "daemon/host/launcher.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <optional>
#include <tuple>

#include "base/whole_file.hpp"
#include "daemon/options/exit_code.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {
namespace {

/// What the launcher does if it hears nothing more.
struct LauncherOrder {
  int status = exit_ok;
  /// -1 waits without a limit. After 0, the text to print follows until the end of the stream.
  int wait_milliseconds = -1;
};

base::SystemError launcher_error(const char *action) { return {errno, action}; }

/// The other process may have gone, and then needs nothing more.
void send_bytes(base::Fd socket, const void *bytes, std::size_t size) {
  while (::send(socket.number(), bytes, size, MSG_NOSIGNAL) < 0 && errno == EINTR) {
  }
}

template <class Value>
void send_value(base::Fd socket, const Value &value) {
  send_bytes(socket, &value, sizeof value);
}

/// Returns nothing if the other process has closed its end.
template <class Value>
std::optional<Value> receive_value(base::Fd socket) {
  Value value{};
  auto size = ::read(socket.number(), &value, sizeof value);
  while (size < 0 && errno == EINTR) size = ::read(socket.number(), &value, sizeof value);
  return size > 0 ? std::optional{value} : std::nullopt;
}

void print_for_launcher(std::string_view text) {
  // The exit status tells of the failure, also if standard error is closed.
  std::ignore = base::write_all(base::Fd{STDERR_FILENO}, text);
}

void print_rest(base::Fd socket) {
  std::array<char, 4096> text{};
  for (ssize_t size = 0; (size = read(socket.number(), text.data(), text.size())) > 0;)
    print_for_launcher({text.data(), static_cast<std::size_t>(size)});
}

/// Returns a closed descriptor during a shortage. The start then cannot be cancelled.
base::UniqueFd open_stop_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  return base::UniqueFd{signalfd(-1, &signals, SFD_CLOEXEC)};
}

[[noreturn]] void exit_without_result() {
  print_for_launcher("keepalived: the daemon has ended unexpectedly during its start\n");
  _exit(exit_fatal);
}

/// A start that a signal has cancelled must not look successful, so the launcher then dies of that signal.
[[noreturn]] void exit_launcher(int status, int stop_signal) {
  if (stop_signal != 0) {
    event::unblock_signals();
    raise(stop_signal);
  }
  _exit(status);
}

[[noreturn]] void run_launcher(base::UniqueFd socket, const std::function<void(pid_t)> &announce) {
  const auto daemon = receive_value<pid_t>(socket.borrow());
  if (!daemon) exit_without_result();
  announce(*daemon);
  shutdown(socket.number(), SHUT_WR);
  const auto signals = open_stop_signals();
  LauncherOrder result;
  int stop_signal = 0;
  while (result.wait_milliseconds != 0) {
    std::array sources{pollfd{socket.number(), POLLIN, 0}, pollfd{signals.number(), POLLIN, 0}};
    if (poll(sources.data(), sources.size(), result.wait_milliseconds) == 0) exit_launcher(result.status, stop_signal);
    if (sources[0].revents == 0 && sources[1].revents != 0) {
      if (const auto info = receive_value<signalfd_siginfo>(signals.borrow())) {
        stop_signal = static_cast<int>(info->ssi_signo);
        kill(*daemon, SIGTERM);
      }
      continue;
    }
    const auto next = receive_value<LauncherOrder>(socket.borrow());
    if (!next) exit_without_result();
    result = *next;
  }
  print_rest(socket.borrow());
  exit_launcher(result.status, stop_signal);
}

}  // namespace

void Launcher::release_after(std::chrono::milliseconds time, int status) {
  if (socket_) send_value(socket_.borrow(), LauncherOrder{status, static_cast<int>(time.count())});
}

void Launcher::release(int status, std::string_view text) {
  if (!socket_) return;
  send_value(socket_.borrow(), LauncherOrder{status, 0});
  if (!text.empty()) send_bytes(socket_.borrow(), text.data(), text.size());
  // A side process may have a copy of the descriptor.
  shutdown(socket_.number(), SHUT_WR);
  socket_.close();
}

base::SystemResult<Launcher> go_to_background(const std::function<void(pid_t daemon)> &announce) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return std::unexpected(launcher_error("create a socket pair"));
  base::UniqueFd launcher_end{ends[0]};
  base::UniqueFd daemon_end{ends[1]};
  const auto launcher = getpid();
  const auto middle = fork();
  if (middle < 0) return std::unexpected(launcher_error("fork"));
  if (middle > 0) {
    daemon_end.close();
    run_launcher(std::move(launcher_end), announce);
  }
  launcher_end.close();
  setsid();
  // A session leader could get a controlling terminal again; its child cannot.
  const auto daemon = fork();
  if (daemon != 0) _exit(daemon < 0 ? 1 : 0);
  if (chdir("/") != 0) return std::unexpected(launcher_error("change to /"));
  send_value(daemon_end.borrow(), getpid());
  // The launcher sends nothing, but ends its direction once it has announced this process.
  std::ignore = receive_value<char>(daemon_end.borrow());
  return Launcher{std::move(daemon_end), launcher};
}

}  // namespace sempervivum::daemon
