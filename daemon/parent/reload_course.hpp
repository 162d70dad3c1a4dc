/// How far a reload is: who of the child processes has taken the new configuration. Pure.
///
/// A child that runs is asked, and answers. One that is started takes the new one by
/// starting. One that dies meanwhile is started anew with it, unless it looks as if the
/// configuration were what ends it. Taken by all, it is the one accepted; else whoever
/// has taken it gets the old one back.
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

class ReloadCourse {
 public:
  enum class Verdict : std::uint8_t { open, taken, refused };
  /// So many in one reload are the configuration's fault, whatever they died of.
  static constexpr unsigned most_deaths = 3;

  void begin();
  /// The child has been told of the new configuration, or started with it.
  void ask(ChildKind child) { waiting_.insert(child); }
  void answer(ChildKind child, bool taken);
  /// Whether it shall be started anew with the new configuration. `permanent`: it has ended
  /// with a status that no restart cures.
  bool survives(ChildKind child, bool permanent);
  Verdict verdict() const;

 private:
  std::set<ChildKind> waiting_;
  unsigned deaths_ = 0;
  bool refused_ = false;
};

/// What the parent logs, with a copy of what went wrong in a reload for whoever asked for it.
class ReloadTranscript final : public base::LogSink {
 public:
  explicit ReloadTranscript(base::Log log) : log_{log} {}

  /// Writes to the same log, and here.
  base::Log log() { return base::Log{*this, log_.detailed()}; }

  void begin() {
    lines_.clear();
    open_ = true;
  }
  /// Warnings and errors since begin().
  std::vector<std::string> end() {
    open_ = false;
    return std::exchange(lines_, {});
  }

  void write(base::Severity severity, std::string_view line) noexcept override {
    log_.write(severity, "{}", line);
    if (open_ && severity <= base::Severity::warning && lines_.size() < most) lines_.emplace_back(line);
  }

 private:
  static constexpr std::size_t most = 1000;

  base::Log log_;
  std::vector<std::string> lines_;
  bool open_ = false;
};

}  // namespace sempervivum::daemon
