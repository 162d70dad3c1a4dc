#include "daemon/host/service_manager.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "base/format.hpp"
#include "base/passed_fd.hpp"
#include "base/shortage.hpp"
#include "base/text.hpp"

namespace sempervivum::daemon {
namespace {

/// This is above any real setting, and small enough that arithmetic does not overflow.
constexpr std::chrono::microseconds max_watchdog_period = std::chrono::hours{24 * 365};

std::int64_t monotonic_microseconds() {
  return std::chrono::duration_cast<std::chrono::microseconds>(base::Clock::now().time_since_epoch()).count();
}

/// Returns an environment variable and unsets it, so that child processes do not inherit it.
std::string take_environment_variable(const char *name) {
  const char *value = std::getenv(name);
  std::string text = value == nullptr ? "" : value;
  unsetenv(name);
  return text;
}

base::Duration watchdog_time(const std::string &microseconds) {
  const auto count = base::leading_number<std::uint64_t>(microseconds);
  return std::chrono::microseconds{std::min<std::uint64_t>(count, max_watchdog_period.count())};
}

}  // namespace

bool is_journal_stream(base::Fd stream) {
  const char *announced = std::getenv("JOURNAL_STREAM");
  if (struct stat facts{}; announced != nullptr && fstat(stream.number(), &facts) == 0)
    return announced == base::format("{}:{}", facts.st_dev, facts.st_ino);
  // systemd before 231 does not set the variable.
  sockaddr_un peer{};
  socklen_t size = sizeof peer - 1;
  return getpeername(stream.number(), reinterpret_cast<sockaddr *>(&peer), &size) == 0 && peer.sun_family == AF_UNIX &&
         std::string_view{peer.sun_path} == "/run/systemd/journal/stdout";
}

ServiceManager ServiceManager::from_environment() {
  // WATCHDOG_PID may name a wrapper script. systemd still expects the heartbeat from this process, once it has become
  // the main one.
  for (const auto *name : {"LISTEN_PID", "LISTEN_FDS", "LISTEN_FDNAMES", "WATCHDOG_PID"}) unsetenv(name);
  const auto path = take_environment_variable("NOTIFY_SOCKET");
  const auto watchdog = watchdog_time(take_environment_variable("WATCHDOG_USEC"));
  const bool has_socket = path.starts_with('/') || path.starts_with('@');
  auto manager = has_socket ? ServiceManager{path} : ServiceManager{};
  if (has_socket) manager.watchdog_ = watchdog;
  manager.unit_ = take_environment_variable("SEMPERVIVUM_UNIT");
  return manager;
}

ServiceManager::ServiceManager(std::string path)
    : path_{std::move(path)}, socket_{socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)} {
  if (path_.front() == '@') path_.front() = '\0';
}

void ServiceManager::continues_as(pid_t process) {
  if (getppid() == 1) notify(base::format("MAINPID={}", process));
}

void ServiceManager::ready() { notify(base::format("READY=1\nMAINPID={}", getpid())); }

void ServiceManager::reloading() { notify(base::format("RELOADING=1\nMONOTONIC_USEC={}", monotonic_microseconds())); }

void ServiceManager::extend_timeout(base::Duration time) {
  notify(base::format("EXTEND_TIMEOUT_USEC={}", std::chrono::duration_cast<std::chrono::microseconds>(time).count()));
}

void ServiceManager::stopping() { notify("STOPPING=1"); }
void ServiceManager::status(std::string_view text) { notify(base::format("STATUS={}", text)); }
void ServiceManager::alive() { notify("WATCHDOG=1"); }
void ServiceManager::failed(int error) { notify(base::format("ERRNO={}", error)); }

base::UniqueFd ServiceManager::store_socket() const {
  std::array<int, 2> ends{};
  if (!socket_ || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data()) != 0) return {};
  const base::UniqueFd theirs{ends[0]};
  base::UniqueFd ours{ends[1]};
  return send("FDSTORE=1\nFDNAME=handover", theirs.borrow()) ? std::move(ours) : base::UniqueFd{};
}

void ServiceManager::notify(std::string state) {
  const auto variable = state.substr(0, state.find('=') + 1);
  std::erase_if(unsent_, [&variable](const std::string &older) { return older.starts_with(variable); });
  unsent_.push_back(std::move(state));
  flush();
}

void ServiceManager::flush() {
  while (!unsent_.empty() && send(unsent_.front())) unsent_.pop_front();
  if (!unsent_.empty() && on_unsent_) on_unsent_();
}

bool ServiceManager::send(std::string_view state, base::Fd file) const {
  sockaddr_un address{};
  if (!socket_ || path_.size() > sizeof address.sun_path) return true;
  address.sun_family = AF_UNIX;
  std::copy(path_.begin(), path_.end(), address.sun_path);
  iovec text{const_cast<char *>(state.data()), state.size()};
  msghdr header{};
  header.msg_name = &address;
  header.msg_namelen = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path_.size());
  header.msg_iov = &text;
  header.msg_iovlen = 1;
  base::PassedFds<1> passed;
  if (file.number() >= 0) passed.attach(header, file);
  return sendmsg(socket_.number(), &header, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0 || !base::is_shortage(errno);
}

}  // namespace sempervivum::daemon
