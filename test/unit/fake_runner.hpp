/// A script runner that starts nothing and ends runs when the test says so.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/script.hpp"

namespace sempervivum::test {

class FakeRunner final : public sempervivum::base::ScriptRunner {
 public:
  using Command = sempervivum::base::Command;
  using Result = sempervivum::base::RunResult;

  void run(const Command &command, sempervivum::base::Duration, Done done) override {
    started.push_back(command.path);
    running_.push_back(std::move(done));
  }

  /// The pid is the number of the start.
  void run_tied(const Command &command, Started on_start, Done done) override {
    run(command, {}, std::move(done));
    on_start(static_cast<pid_t>(started.size()));
  }

  void adopt(pid_t pid, std::function<void()> ended) override {
    adopted.push_back(pid);
    running_.emplace_back([ended = std::move(ended)](const Result &) { ended(); });
  }

  void terminate(pid_t pid) override { terminated.push_back(pid); }

  /// Ends the oldest run that is still in progress.
  void end(Result result = {}) {
    const auto done = std::move(running_.front());
    running_.erase(running_.begin());
    done(result);
  }

  std::size_t running() const { return running_.size(); }

  std::vector<std::string> started;
  std::vector<pid_t> adopted;
  std::vector<pid_t> terminated;

 private:
  std::vector<Done> running_;
};

/// Remembers what was logged.
class LogBook final : public sempervivum::base::LogSink {
 public:
  void write(sempervivum::base::Severity, std::string_view line) noexcept override { lines.emplace_back(line); }
  bool has(std::string_view line) const { return count(line) > 0; }
  std::size_t count(std::string_view line) const { return static_cast<std::size_t>(std::ranges::count(lines, line)); }

  std::vector<std::string> lines;
};

}  // namespace sempervivum::test
