#include "daemon/log/stream_sink.hpp"

#include <unistd.h>

#include <cerrno>
#include <ctime>
#include <string>
#include <utility>

#include "daemon/log/line_stamp.hpp"

namespace sempervivum::daemon {

void StreamSink::write(base::Severity, std::string_view line) noexcept {
  try {
    write_raw(stamped_line(std::time(nullptr), line));
  } catch (...) {
    write_raw(line);
  }
}

void StreamSink::write_raw(std::string_view bytes) noexcept {
  while (!bytes.empty()) {
    const auto written = ::write(target_.number(), bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return record_failure(errno);
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  failing_ = false;
}

void StreamSink::record_failure(int error) noexcept {
  if (!std::exchange(failing_, true)) failure_ = error;
}

AsyncSink::AsyncSink(std::unique_ptr<StreamSink> target)
    : target_{std::move(target)}, has_thread_{worker_.begin("log").has_value()} {}

// The timestamp is taken here, so that it shows when the line was logged and not when it reached the disk.
void AsyncSink::write(base::Severity severity, std::string_view line) noexcept {
  if (!has_thread_) return target_->write(severity, line);
  try {
    worker_.put({[this, stamped = stamped_line(std::time(nullptr), line)] {
      target_->write_raw(stamped);
      return std::string{};
    }});
  } catch (...) {
    return;  // Losing a line is better than stopping the protocol thread.
  }
}

}  // namespace sempervivum::daemon
