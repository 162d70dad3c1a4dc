/// Writes a dump from a side process, so that the parent never waits for a disk.
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "base/system_error.hpp"
#include "daemon/ipc/side_job.hpp"

namespace sempervivum::daemon {

/// Limits the wait for a disk that hangs.
inline constexpr std::chrono::seconds hung_disk_timeout{30};

/// Returns a job that calls `write` and logs its failure.
inline SideJob make_dump_job(boost::asio::io_context &io, base::Log log,
                             std::function<base::SystemResult<void>()> write) {
  const auto work = [write = std::move(write)] {
    const auto written = write();
    return written ? std::string{} : written.error().message();
  };
  const auto log_failure = [log](const std::optional<std::string> &error) {
    if (error != "") log.error("{}", error.value_or("A dump was not written in time"));
  };
  return SideJob{io, hung_disk_timeout, work, log_failure};
}

}  // namespace sempervivum::daemon
