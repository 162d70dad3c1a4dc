#include "daemon/parent/status_service.hpp"

#include <fcntl.h>
#include <grp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <tuple>
#include <utility>

#include "daemon/host/privileges.hpp"
#include "daemon/status/status_server.hpp"

namespace sempervivum::daemon {
namespace {

/// The kernel's overflow uid. A fixed number avoids a name service lookup.
constexpr uid_t nobody = 65534;
/// The delay before the next start if the status process exited immediately.
constexpr std::chrono::seconds restart_pause{1};

/// Root without CAP_SETUID, as in a container, cannot change its user. It then stays root, without capabilities.
void drop_all_privileges() {
  if (geteuid() == 0) {
    std::ignore = setgroups(0, nullptr);
    std::ignore = setresgid(nobody, nobody, nobody);
    if (setresuid(nobody, nobody, nobody) != 0 && errno != EPERM && errno != EINVAL) _exit(1);
  }
  keep_privileges(0);
  forbid_new_privileges();
}

/// Runs in the forked process until the exec. It runs no destructors of the parent's objects.
[[noreturn]] void exec_status_server(base::Fd listener, base::Fd channel, pid_t parent) {
  drop_all_privileges();
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  fcntl(listener.number(), F_SETFD, 0);
  fcntl(channel.number(), F_SETFD, 0);
  std::string name{status_server_name};
  auto first = std::to_string(listener.number());
  auto second = std::to_string(channel.number());
  const std::array<char *, 4> arguments{name.data(), first.data(), second.data(), nullptr};
  const std::array<char *, 1> no_environment{nullptr};
  execve("/proc/self/exe", arguments.data(), no_environment.data());
  _exit(1);
}

}  // namespace

StatusService::StatusService(boost::asio::io_context &io, base::Log log, Wanted wanted)
    : io_{io}, log_{log}, wanted_{std::move(wanted)}, pause_{io} {}

void StatusService::open(const SocketSpec &place) {
  if (place.path.empty()) return;
  auto socket = listen_at(place);
  if (!socket)
    return log_.warning("Cannot open the status socket, so keepalivedctl cannot query this daemon: {}",
                        socket.error().message());
  file_ = SocketFile{place.path};
  listener_.emplace(io_, std::move(*socket));
  wait();
}

void StatusService::wait() {
  listener_->when_readable([this] { start(); });
}

void StatusService::start() {
  auto ends = make_channel();
  const auto parent = getpid();
  const auto pid = ends ? fork() : -1;
  if (pid == 0) exec_status_server(listener_->borrow(), ends->second.borrow(), parent);
  started_ = base::Clock::now();
  has_asked_ = false;
  if (pid < 0) return end();
  const auto on_message = [this](const ControlMessage &message) {
    has_asked_ = true;
    if (message.kind == ControlMessage::Kind::report_wanted) wanted_(message.text);
  };
  // The channel must not be destroyed from its own callback.
  const auto close = [this] { boost::asio::post(io_, lifeline_.guard([this] { end(); })); };
  server_ = std::make_unique<ControlChannel>(io_, std::move(ends->first), ControlChannel::Handlers{on_message, close});
}

/// The next connection starts a new status process.
void StatusService::end() {
  server_.reset();
  const bool at_once = !has_asked_ && base::Clock::now() - started_ < restart_pause;
  if (!at_once) return wait();
  log_.warning("The status process exited immediately; check that user nobody may execute this program");
  lifeline_.call_after(pause_, restart_pause, [this] { wait(); });
}

void StatusService::pass_on(std::string_view name, base::UniqueFd report) {
  if (server_) server_->send({ControlMessage::Kind::report, std::string{name}, std::move(report)});
}

}  // namespace sempervivum::daemon
