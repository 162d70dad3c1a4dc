/// Makes the kernel send SIGTERM to a script if this process dies while the object exists.
///
/// The script's parent-death signal cannot do that. An exec clears it when the script regains the capabilities that the
/// daemon has dropped, and it cannot be withdrawn for a handover. Instead, both ends of a pipe ask for SIGTERM as the
/// script's I/O signal (fcntl(2), O_ASYNC). When the kernel closes the first end, it signals the owner of the other.
#pragma once

#include <sys/types.h>

#include <array>
#include <memory>
#include <utility>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

class CrashSignal {
 public:
  static base::SystemResult<std::unique_ptr<CrashSignal>> arm(pid_t script);

  explicit CrashSignal(std::array<base::UniqueFd, 2> ends) : ends_{std::move(ends)} {}
  CrashSignal(const CrashSignal &) = delete;
  CrashSignal &operator=(const CrashSignal &) = delete;
  /// Sends no signal.
  ~CrashSignal();

 private:
  std::array<base::UniqueFd, 2> ends_;
};

}  // namespace sempervivum::daemon
