#include "daemon/ipc/side_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

#include "base/whole_file.hpp"
#include "daemon/ipc/control_channel.hpp"

namespace sempervivum::daemon {
namespace {

/// If memory runs out, the kernel then kills this process and not one that holds addresses. Without /proc it
/// chooses by size, as usual.
void volunteer_for_oom_kill() {
  const base::UniqueFd score{open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC)};
  // The score is only a hint, so the work goes on without it.
  if (score) std::ignore = base::write_all(score.borrow(), "1000");
}

/// The main function of the side process. It runs no destructors of the parent's objects.
[[noreturn]] void work_and_exit(const SideProcess::Work &work, base::Fd done_pipe, base::Fd result, pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  volunteer_for_oom_kill();
  try {
    const char done = write_memory_file(result, work()) ? 'y' : 'n';
    _exit(write(done_pipe.number(), &done, 1) == 1 ? 0 : 1);
  } catch (...) {
    _exit(1);
  }
}

}  // namespace

base::SystemResult<std::unique_ptr<SideProcess>> SideProcess::begin(boost::asio::io_context &io, const Work &work,
                                                                    base::Duration limit, Done done) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0)
    return base::unexpected(base::SystemError{errno, "create a pipe"});
  base::UniqueFd read_end{ends[0]};
  base::UniqueFd write_end{ends[1]};
  auto made = memory_file("result", {});
  if (!made) return base::unexpected(made.error());
  auto result = std::move(*made);
  const auto parent = getpid();
  const auto pid = fork();
  if (pid == 0) work_and_exit(work, write_end.borrow(), result.borrow(), parent);
  if (pid < 0) return base::unexpected(base::SystemError{errno, "fork"});
  std::unique_ptr<SideProcess> side{new SideProcess{io, std::move(read_end), std::move(result), pid, std::move(done)}};
  side->wait(limit);
  return side;
}

SideProcess::SideProcess(boost::asio::io_context &io, base::UniqueFd done_pipe, base::UniqueFd result, pid_t process,
                         Done done)
    : owner_{getpid()},
      done_pipe_{io, std::move(done_pipe)},
      limit_{io},
      result_{std::move(result)},
      process_{process},
      done_{std::move(done)} {}

// Only the side process has the other end of the pipe. While that is open the process has not
// been reaped, so its pid cannot belong to another one.
SideProcess::~SideProcess() {
  pollfd pipe{done_pipe_.number(), 0, 0};
  if (owner_ == getpid() && poll(&pipe, 1, 0) == 0) kill(process_, SIGKILL);
}

void SideProcess::wait(base::Duration limit) {
  done_pipe_.when_readable([this] { finish(true); });
  lifeline_.call_after(limit_, limit, [this] { finish(false); });
}

void SideProcess::finish(bool in_time) {
  limit_.cancel();
  char flag = 'n';
  std::optional<std::string> found;
  if (in_time && read(done_pipe_.number(), &flag, 1) == 1 && flag == 'y') {
    auto read = read_memory_file(result_.borrow());
    if (read) found = std::move(*read);
  }
  if (const auto done = std::exchange(done_, nullptr)) done(std::move(found));
}

}  // namespace sempervivum::daemon
