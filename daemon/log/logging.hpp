/// The log targets of a process, as the options select them.
///
/// No process may block on its log, so threads write to the console and the file. A child creates the object after the
/// fork. Each process drains it before exiting. Write errors of the log file are reported on the other targets.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "daemon/log/relay_sink.hpp"
#include "daemon/log/stream_sink.hpp"
#include "daemon/log/syslog_sink.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Whether console and file are written through a RelaySink, as the parent needs it, or through an AsyncSink.
enum class Delivery : unsigned char { relayed, queued };

class Logging final : public base::LogSink {
 public:
  /// `ident` names the process in syslog. A log file that cannot be opened is
  /// reported on the other targets.
  Logging(const Options &options, std::string ident, Delivery delivery);

  void write(base::Severity severity, std::string_view line) noexcept override;
  base::Log log() { return base::Log{*this, detailed_}; }

  /// Until this call, Delivery::relayed writes directly.
  void start_relays();
  /// Changes the syslog identifier.
  void rename(std::string ident);

  /// Returns the logged line about a log file that could not be opened, or an empty string.
  const std::string &file_refusal() const { return file_refusal_; }

  /// Returns the syslog sink for a SyslogPump, or null if syslog is disabled.
  SyslogSink *syslog() { return syslog_; }

  /// Returns true when all queued lines are written. If it returns false, a target is stuck, and the process must exit
  /// without running destructors.
  [[nodiscard]] bool drain(std::chrono::milliseconds limit);

 private:
  void add_stream(std::unique_ptr<StreamSink> stream, Delivery delivery);
  void add_file(const std::string &path, Delivery delivery);
  void report_file_failure();

  std::vector<std::unique_ptr<base::LogSink>> targets_;
  std::vector<AsyncSink *> queues_;
  std::vector<RelaySink *> relays_;
  SyslogSink *syslog_ = nullptr;
  StreamSink *file_ = nullptr;
  std::string file_path_;
  std::string file_refusal_;
  bool detailed_;
};

}  // namespace sempervivum::daemon
