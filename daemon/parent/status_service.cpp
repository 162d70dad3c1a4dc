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

/// The kernel's own number for users that are nobody; a name service is not asked.
constexpr uid_t nobody = 65534;
/// Between a process that ended at once and the next.
constexpr std::chrono::seconds restart_pause{1};

/// Root without CAP_SETUID, as in a container, cannot change its user. It then stays root, without capabilities.
void give_up_everything() {
  if (geteuid() == 0) {
    std::ignore = setgroups(0, nullptr);
    std::ignore = setresgid(nobody, nobody, nobody);
    if (setresuid(nobody, nobody, nobody) != 0 && errno != EPERM && errno != EINVAL) _exit(1);
  }
  keep_privileges(0);
  forbid_new_privileges();
}

/// The other process's life, up to its program's beginning. Nothing of the parent's is destroyed in it.
[[noreturn]] void become_server(base::Fd listener, base::Fd line, pid_t parent) {
  give_up_everything();
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  fcntl(listener.number(), F_SETFD, 0);
  fcntl(line.number(), F_SETFD, 0);
  std::string name{status_server_name};
  auto first = std::to_string(listener.number());
  auto second = std::to_string(line.number());
  const std::array<char *, 4> words{name.data(), first.data(), second.data(), nullptr};
  const std::array<char *, 1> no_environment{nullptr};
  execve("/proc/self/exe", words.data(), no_environment.data());
  _exit(1);
}

}  // namespace

StatusService::StatusService(boost::asio::io_context &io, base::Log log, Wanted wanted)
    : io_{io}, log_{log}, wanted_{std::move(wanted)}, pause_{io} {}

void StatusService::open(const SocketPlace &place) {
  if (place.path.empty()) return;
  auto socket = listen_at(place);
  if (!socket) return log_.warning("keepalivedctl cannot ask this daemon: {}", socket.error().message());
  file_ = SocketFile{place.path};
  listener_.emplace(io_, socket->release());
  wait();
}

void StatusService::wait() {
  lifeline_.when_readable(*listener_, [this] { start(); });
}

void StatusService::start() {
  auto ends = make_channel();
  const auto parent = getpid();
  const auto pid = ends ? fork() : -1;
  if (pid == 0) become_server(base::Fd{listener_->native_handle()}, ends->second.borrow(), parent);
  started_ = base::Clock::now();
  has_asked_ = false;
  if (pid < 0) return end();
  const auto hear = [this](const ControlMessage &message) {
    has_asked_ = true;
    if (message.kind == ControlMessage::Kind::report_wanted) wanted_(message.text);
  };
  // Not from within the channel that ends.
  const auto close = [this] { boost::asio::post(io_, lifeline_.guard([this] { end(); })); };
  server_ = std::make_unique<ControlChannel>(io_, std::move(ends->first), ControlChannel::Handlers{hear, close});
}

/// Whoever comes next is answered by the next process.
void StatusService::end() {
  server_.reset();
  const bool at_once = !has_asked_ && base::Clock::now() - started_ < restart_pause;
  if (!at_once) return wait();
  log_.warning("The process that answers keepalivedctl ended at once; it runs as nobody");
  lifeline_.call_after(pause_, restart_pause, [this] { wait(); });
}

void StatusService::pass_on(std::string_view name, base::UniqueFd report) {
  if (server_) server_->send({ControlMessage::Kind::report, std::string{name}, std::move(report)});
}

}  // namespace sempervivum::daemon
