#include "daemon/scripts/output_pipe.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

namespace sempervivum::daemon {
namespace {

/// One turn of the event loop reads at most this much. It is large so that the pauses hardly slow a script down.
constexpr int output_pipe_size = 1024 * 1024;
constexpr std::chrono::milliseconds output_read_pause{1};
/// `>/dev/stderr` opens the pipe again, and every user may do that with the /dev/null of an ordinary run.
constexpr mode_t output_pipe_mode = 0622;

}  // namespace

void BoundedOutput::append(std::string_view bytes) {
  const auto taken = std::min(bytes.size(), part_size - start.size());
  start += bytes.substr(0, taken);
  end += bytes.substr(taken);
  const auto excess = end.size() - std::min(end.size(), part_size);
  end.erase(0, excess);
  omitted += excess;
}

OutputPipe::OutputPipe(boost::asio::io_context &io, ScriptRunner &runner, const base::Command &script)
    : runner_{runner}, discarder_{"/bin/cat", {"cat"}, script.user, script.group}, watcher_{io}, pause_{io} {}

OutputPipe::~OutputPipe() { start_discarder(); }

base::SystemResult<SharedFd> OutputPipe::open() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return std::unexpected(base::SystemError{errno, "create a pipe"});
  base::UniqueFd read_end{ends[0]};
  base::UniqueFd write_end{ends[1]};
  if (fchmod(ends[1], output_pipe_mode) != 0 || fcntl(ends[0], F_SETFL, O_NONBLOCK) != 0)
    return std::unexpected(base::SystemError{errno, "set up a pipe"});
  // A pipe of the default size works too.
  fcntl(ends[0], F_SETPIPE_SZ, output_pipe_size);
  read_end_ = std::make_shared<const base::UniqueFd>(std::move(read_end));
  watcher_.assign(read_end_->borrow());
  watch();
  return std::make_shared<const base::UniqueFd>(std::move(write_end));
}

BoundedOutput OutputPipe::release() {
  read_available();
  is_released_ = true;
  start_discarder();
  return std::exchange(output_, {});
}

void OutputPipe::watch() {
  if (has_discarder_) return;
  watcher_.when_readable([this] {
    read_available();
    lifeline_.call_after(pause_, output_read_pause, [this] { watch(); });
  });
}

void OutputPipe::read_available() {
  std::array<char, BoundedOutput::part_size> buffer{};
  for (ssize_t total = 0; is_open() && total <= output_pipe_size;) {
    const auto size = read(read_end_->number(), buffer.data(), buffer.size());
    if (size < 0) return;
    if (size == 0) {
      watcher_.close();
      read_end_.reset();
    }
    if (!is_released_) output_.append({buffer.data(), static_cast<std::size_t>(size)});
    total += size;
  }
}

// `cat` shares the flags of the descriptor, and needs it to block. This object must not read meanwhile.
void OutputPipe::start_discarder() {
  if (!is_open() || has_discarder_ || fcntl(read_end_->number(), F_SETFL, 0) != 0) return;
  has_discarder_ = true;
  watcher_.close();
  runner_.run_redirected(discarder_, base::Duration::zero(), {.input = read_end_},
                         lifeline_.guard([this](const base::RunResult &) {
                           has_discarder_ = false;
                           if (fcntl(read_end_->number(), F_SETFL, O_NONBLOCK) != 0) return start_discarder();
                           watcher_.assign(read_end_->borrow());
                           watch();
                         }));
}

}  // namespace sempervivum::daemon
