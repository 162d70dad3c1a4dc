#include "daemon/scripts/crash_signal.hpp"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <cerrno>

namespace sempervivum::daemon {

base::SystemResult<std::unique_ptr<CrashSignal>> CrashSignal::arm(pid_t script) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return std::unexpected(base::SystemError{errno, "create a pipe"});
  auto armed = std::make_unique<CrashSignal>(std::array{base::UniqueFd{ends[0]}, base::UniqueFd{ends[1]}});
  for (const int end : ends)
    if (fcntl(end, F_SETOWN, script) != 0 || fcntl(end, F_SETSIG, SIGTERM) != 0 || fcntl(end, F_SETFL, O_ASYNC) != 0)
      return std::unexpected(base::SystemError{errno, "ask for an I/O signal"});
  return armed;
}

CrashSignal::~CrashSignal() {
  for (const auto &end : ends_) fcntl(end.number(), F_SETFL, 0);
}

}  // namespace sempervivum::daemon
