/// Tracks which children have applied the new configuration during a reload. Pure.
///
/// A running child receives the configuration and replies. A new child applies it by starting. A child that dies
/// meanwhile is restarted with it, unless the configuration appears to be the cause. The configuration is accepted if
/// all children apply it; otherwise they return to the old one.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

class ReloadProgress {
 public:
  enum class Verdict : std::uint8_t { open, taken, refused };
  /// This many deaths in one reload are blamed on the configuration, whatever their cause.
  static constexpr unsigned max_deaths = 3;

  void begin();
  /// The child has been sent the new configuration, or has been started with it.
  void ask(ChildKind child) { waiting_.insert(child); }
  void answer(ChildKind child, bool taken);
  /// Records a child's death, and returns whether to restart it with the new configuration. `permanent` means that it
  /// exited with a status that a restart cannot fix.
  bool survives(ChildKind child, bool permanent);
  Verdict verdict() const;

 private:
  std::set<ChildKind> waiting_;
  unsigned deaths_ = 0;
  bool refused_ = false;
};

/// Forwards the parent's log, and copies the warnings and errors of a reload for the client that requested it.
class ReloadTranscript final : public base::LogSink {
 public:
  explicit ReloadTranscript(base::Log log) : log_{log} {}

  /// Returns a log that writes through this sink.
  base::Log log() { return base::Log{*this, log_.detailed()}; }

  void begin() {
    lines_.clear();
    open_ = true;
  }
  /// Returns the warnings and errors since begin().
  std::vector<std::string> end() {
    open_ = false;
    return std::exchange(lines_, {});
  }

  void write(base::Severity severity, std::string_view line) noexcept override {
    log_.write(severity, "{}", line);
    if (open_ && severity <= base::Severity::warning && lines_.size() < max_lines) lines_.emplace_back(line);
  }

 private:
  static constexpr std::size_t max_lines = 1000;

  base::Log log_;
  std::vector<std::string> lines_;
  bool open_ = false;
};

}  // namespace sempervivum::daemon
