/// Runs the scripts of the checker process, and excuses the failures of a MISC_CHECK on probation (base/probation.hpp).
///
/// A probation belongs to a command and its user, so it ends for all real servers that have the same command. It does
/// not return at a reload.
///
/// Thread: one.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/probation.hpp"
#include "base/problem.hpp"
#include "base/script.hpp"

namespace sempervivum::daemon {

class ProbationRunner final : public base::ScriptRunner {
 public:
  /// `runner` executes the scripts, and must outlive this object.
  ProbationRunner(base::ScriptRunner &runner, base::Log log) : runner_{runner}, log_{log} {}

  void run(const base::Command &command, base::Duration timeout, Done done) override;
  void run_tied(const base::Command &command, Started started, Done done) override {
    runner_.run_tied(command, std::move(started), std::move(done));
  }
  void adopt(pid_t pid, std::function<void()> ended) override { runner_.adopt(pid, std::move(ended)); }
  void terminate(pid_t pid) override { runner_.terminate(pid); }

  /// Applies the probations of a start or a reload.
  void configure(const base::Probations &probations);
  /// Returns the keys of the commands whose probation has not ended.
  std::vector<std::string> on_probation() const;
  /// Takes the predecessor's on_probation() in a handover, after configure(). Any other check that can be started has
  /// counted there, and continues to.
  void restore(const std::vector<std::string> &on_probation);
  /// Adds each script that has failed during its probation, which has not ended.
  void add_problems(base::Problems &problems) const;

 private:
  enum class Stage : unsigned char { untried, excused, ended };
  struct Entry {
    base::Probation probation;
    Stage stage = Stage::untried;
    /// The program. It is set from the first result on.
    std::string path{};
  };

  base::RunResult judge(const std::string &key, const std::string &path, const base::RunResult &result);

  base::ScriptRunner &runner_;
  base::Log log_;
  std::map<std::string, Entry> entries_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
