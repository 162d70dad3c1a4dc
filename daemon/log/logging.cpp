#include "daemon/log/logging.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/escape.hpp"
#include "base/fd.hpp"
#include "base/format.hpp"
#include "base/paths.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

Logging::Logging(const Options &options, std::string ident, Delivery delivery) : detailed_{options.log_detail > 0} {
  if (options.syslog) {
    auto sink = std::make_unique<SyslogSink>(std::move(ident), options.facility);
    syslog_ = sink.get();
    targets_.push_back(std::move(sink));
  }
  if (options.log_console) add_stream(std::make_unique<StreamSink>(base::Fd{STDERR_FILENO}), delivery);
  if (options.log_file) add_file(*options.log_file, delivery);
}

void Logging::write(base::Severity severity, std::string_view line) noexcept {
  const auto escaped = base::for_log(line);
  for (const auto &target : targets_) target->write(severity, escaped);
  if (file_ != nullptr) report_file_failure();
}

/// Reports a write error of the log file to the other targets. The file is always the last target.
void Logging::report_file_failure() {
  const int error = file_->take_failure();
  if (error == 0) return;
  const auto line = base::format("Lines to log file {} are being lost: {}", file_path_, base::errno_text(error));
  for (std::size_t at = 0; at + 1 < targets_.size(); ++at) targets_[at]->write(base::Severity::error, line);
}

void Logging::rename(std::string ident) {
  if (syslog_ != nullptr) syslog_->rename(std::move(ident));
}

bool Logging::drain(std::chrono::milliseconds limit) {
  // Unsent syslog lines cannot block the exit.
  if (syslog_ != nullptr) std::ignore = syslog_->drain(limit);
  // Each sink is drained, also if an earlier one is stuck.
  const auto is_stuck = [limit](auto *sink) { return !sink->drain(limit); };
  return std::ranges::count_if(queues_, is_stuck) + std::ranges::count_if(relays_, is_stuck) == 0;
}

void Logging::start_relays() {
  for (auto *relay : relays_) relay->start();
}

void Logging::add_stream(std::unique_ptr<StreamSink> stream, Delivery delivery) {
  if (delivery == Delivery::relayed) {
    auto relay = std::make_unique<RelaySink>(std::move(stream));
    relays_.push_back(relay.get());
    targets_.push_back(std::move(relay));
    return;
  }
  auto queue = std::make_unique<AsyncSink>(std::move(stream));
  queues_.push_back(queue.get());
  targets_.push_back(std::move(queue));
}

void Logging::add_file(const std::string &path, Delivery delivery) {
  const auto refuse = [&](std::string_view why) {
    file_refusal_ = base::format("Cannot open log file {}: {}", path, why);
    log().error("{}", file_refusal_);
  };
  if (base::is_configuration_file(path)) return refuse("it is a configuration file");
  base::UniqueFd file{
      open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY, 0644)};
  if (!file && errno == ELOOP) return refuse("it is a symbolic link; --log-console logs to standard error");
  if (!file) return refuse(base::errno_text(errno));
  auto stream = std::make_unique<StreamSink>(std::move(file));
  file_ = stream.get();
  file_path_ = path;
  add_stream(std::move(stream), delivery);
}

}  // namespace sempervivum::daemon
