#include "daemon/parent/status_service.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/post.hpp>
#include <cerrno>
#include <tuple>
#include <utility>

#include "base/denial.hpp"
#include "daemon/host/own_program.hpp"
#include "daemon/host/privileges.hpp"
#include "daemon/status/status_server.hpp"

namespace sempervivum::daemon {
namespace {

/// The delay after a start that has failed.
constexpr std::chrono::seconds restart_pause{1};
/// The first client waits for this many starts, in case the cause is a short lack of resources.
constexpr int max_failed_starts = 3;
/// The time for the reply to a heartbeat request. A process that is starting has to be loaded from the disk first.
constexpr std::chrono::seconds heartbeat_timeout{3};
constexpr std::chrono::seconds first_heartbeat_timeout{6};

/// Runs in the forked process until the exec. It runs no destructors of the parent's objects.
[[noreturn]] void exec_status_server(base::Fd listener, base::Fd channel, pid_t parent) {
  // The program may be executable only by root. The status process drops this capability before it reads anything.
  if (!change_user(std::uint64_t{1} << CAP_DAC_OVERRIDE)) _exit(1);
  forbid_new_privileges();
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  fcntl(listener.number(), F_SETFD, 0);
  fcntl(channel.number(), F_SETFD, 0);
  OwnProgram{{status_server_name, std::to_string(listener.number()), std::to_string(channel.number())}}.execute();
  // Without the message the parent names the usual causes.
  if (base::is_denial(errno)) std::ignore = send_message(channel, {ControlMessage::Kind::exec_denied});
  _exit(1);
}

}  // namespace

StatusService::StatusService(boost::asio::io_context &io, base::Log log, Wanted wanted)
    : io_{io},
      log_{log},
      wanted_{std::move(wanted)},
      opener_{io, log, "Cannot open the status socket, so keepalivedctl cannot query this daemon",
              [this](base::UniqueFd listener) { on_opened(std::move(listener)); }},
      timer_{io} {}

/// A status process that runs has a former listener. It exits when its channel is closed.
void StatusService::on_opened(base::UniqueFd listener) {
  server_.reset();
  timer_.cancel();
  listener_.emplace(io_, std::move(listener));
  wait();
}

void StatusService::wait() {
  listener_->when_readable([this] { on_client(); });
}

void StatusService::on_client() {
  if (!server_) start();
  if (!server_) return;
  has_replied_ = false;
  server_->send_latest({ControlMessage::Kind::ask});
  lifeline_.call_after(timer_, has_sent_message_ ? heartbeat_timeout : first_heartbeat_timeout,
                       [this] { check_reply(); });
}

// Without CAP_KILL the process stays until it runs again, and then finds its channel closed.
void StatusService::check_reply() {
  if (!server_ || has_replied_) return wait();
  kill(process_, SIGKILL);
  server_.reset();
  if (!has_sent_message_) return on_failed_start("it does not answer");
  log_.warning("The status process({}) does not answer: replacing it", process_);
  wait();
}

void StatusService::start() {
  auto ends = make_channel();
  const auto parent = getpid();
  process_ = ends ? fork() : -1;
  if (process_ == 0) exec_status_server(listener_->borrow(), ends->second.borrow(), parent);
  if (process_ < 0) return on_failed_start(base::errno_text(ends ? errno : ends.error().code));
  has_sent_message_ = is_exec_denied_ = false;
  server_ = std::make_unique<ControlChannel>(
      io_, std::move(ends->first),
      ControlChannel::Callbacks{.message = [this](const ControlMessage &message) { on_message(message); },
                                .closed = [this] { end(); },
                                .accepts_bodies = false});
}

void StatusService::on_message(const ControlMessage &message) {
  is_exec_denied_ = message.kind == ControlMessage::Kind::exec_denied;
  if (is_exec_denied_) return;
  has_sent_message_ = has_replied_ = true;
  failed_starts_ = 0;
  if (const auto request = decode_request(message)) wanted_(*request);
}

/// The next connection starts a new status process.
void StatusService::end() {
  listener_->cancel();
  // The kernel reports the end first if the process has left our heartbeat request unread.
  if (!has_sent_message_)
    for (const auto &message : server_->take_arrived()) on_message(message);
  // The channel must not be destroyed from its own callback.
  boost::asio::post(io_, lifeline_.guard([this] {
    server_.reset();
    if (is_exec_denied_) return on_failed_start("permission to execute /proc/self/exe is denied");
    if (!has_sent_message_)
      return on_failed_start("it has exited; it needs /proc, and libraries that every user may read");
    lifeline_.call_after(timer_, std::chrono::seconds{0}, [this] { wait(); });
  }));
}

// A connection stays in the backlog until it is accepted, even if its client has gone.
void StatusService::on_failed_start(std::string_view cause) {
  if (failed_starts_ == 0) log_.warning("Cannot start the status process: {}", cause);
  if (failed_starts_ < max_failed_starts) ++failed_starts_;
  for (int count = 0; failed_starts_ == max_failed_starts && count < SOMAXCONN; ++count)
    if (!base::UniqueFd{accept4(listener_->number(), nullptr, nullptr, SOCK_CLOEXEC)}) break;
  lifeline_.call_after(timer_, restart_pause, [this] { wait(); });
}

void StatusService::pass_on(Report report) {
  if (server_) send_report(*server_, std::move(report));
}

}  // namespace sempervivum::daemon
