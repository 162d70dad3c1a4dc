#include "daemon/ipc/side_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/whole_file.hpp"

namespace sempervivum::daemon {
namespace {

using ResultSize = std::size_t;

bool write_result(base::Fd pipe, std::string_view result) {
  const ResultSize size = result.size();
  // Unlike the parent, this process may block.
  return fcntl(pipe.number(), F_SETFL, 0) == 0 &&
         base::write_all(pipe, {reinterpret_cast<const char *>(&size), sizeof size}) && base::write_all(pipe, result);
}

bool is_whole_result(std::string_view received) {
  ResultSize size = 0;
  if (received.size() < sizeof size) return false;
  std::memcpy(&size, received.data(), sizeof size);
  return received.size() - sizeof size == size;
}

/// If memory runs out, the kernel then kills this process and not one that holds addresses. Without /proc it
/// chooses by size, as usual.
void volunteer_for_oom_kill() {
  const base::UniqueFd score{open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC)};
  // The score is only a hint, so the work goes on without it.
  if (score) std::ignore = base::write_all(score.borrow(), "1000");
}

/// The main function of the side process. It runs no destructors of the parent's objects.
[[noreturn]] void work_and_exit(const SideProcess::Work &work, base::Fd pipe, pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  volunteer_for_oom_kill();
  try {
    _exit(write_result(pipe, work()) ? 0 : 1);
  } catch (...) {
    _exit(1);
  }
}

}  // namespace

base::SystemResult<std::unique_ptr<SideProcess>> SideProcess::begin(boost::asio::io_context &io, const Work &work,
                                                                    base::Duration limit, Done done) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0)
    return std::unexpected(base::SystemError{errno, "create a pipe"});
  base::UniqueFd read_end{ends[0]};
  base::UniqueFd write_end{ends[1]};
  const auto parent = getpid();
  const auto pid = fork();
  if (pid == 0) work_and_exit(work, write_end.borrow(), parent);
  if (pid < 0) return std::unexpected(base::SystemError{errno, "fork"});
  std::unique_ptr<SideProcess> side{new SideProcess{io, std::move(read_end), pid, std::move(done)}};
  side->wait();
  side->limit_time(limit);
  return side;
}

SideProcess::SideProcess(boost::asio::io_context &io, base::UniqueFd pipe, pid_t process, Done done)
    : owner_{getpid()}, pipe_{io, std::move(pipe)}, limit_{io}, process_{process}, done_{std::move(done)} {}

// Only the side process has the other end of the pipe. While that is open the process has not
// been reaped, so its pid cannot belong to another one.
SideProcess::~SideProcess() {
  pollfd pipe{pipe_.number(), 0, 0};
  if (owner_ == getpid() && poll(&pipe, 1, 0) == 0) kill(process_, SIGKILL);
}

void SideProcess::wait() {
  pipe_.when_readable([this] { receive(); });
}

void SideProcess::receive() {
  // It is not initialised, so only the used part is touched.
  std::array<char, 65536> part;
  const auto size = read(pipe_.number(), part.data(), part.size());
  if (size < 0 && errno == EAGAIN) return wait();
  if (size <= 0) return finish(std::nullopt);
  received_.append(part.data(), static_cast<std::size_t>(size));
  if (!is_whole_result(received_)) return wait();
  received_.erase(0, sizeof(ResultSize));
  finish(std::move(received_));
}

// A result that is arriving gets more time, because it may be the parent that has stalled.
void SideProcess::limit_time(base::Duration limit) {
  lifeline_.call_after(limit_, limit, [this, limit, before = received_.size()] {
    if (received_.size() > before) return limit_time(limit);
    finish(std::nullopt);
  });
}

void SideProcess::finish(std::optional<std::string> result) {
  limit_.cancel();
  pipe_.cancel();
  if (const auto done = std::exchange(done_, nullptr)) done(std::move(result));
}

}  // namespace sempervivum::daemon
