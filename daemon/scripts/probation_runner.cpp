#include "daemon/scripts/probation_runner.hpp"

#include <set>

namespace sempervivum::daemon {

void ProbationRunner::run(const base::Command &command, base::Duration timeout, Done done) {
  const bool is_check = timeout > base::Duration::zero();
  if (!is_check || entries_.empty()) return runner_.run(command, timeout, std::move(done));
  runner_.run(
      command, timeout,
      [this, exists = lifeline_.watch(), key = base::probation_key(command), path = command.path,
       done = std::move(done)](const base::RunResult &result) { done(exists() ? judge(key, path, result) : result); });
}

base::RunResult ProbationRunner::judge(const std::string &key, const std::string &path, const base::RunResult &result) {
  const auto found = entries_.find(key);
  if (found == entries_.end() || found->second.stage == Stage::ended || result.lacked_resources()) return result;
  auto &entry = found->second;
  entry.path = path;
  const auto before = std::exchange(entry.stage, entry.probation.excuses(result) ? Stage::excused : Stage::ended);
  if (entry.stage == Stage::ended) {
    if (before == Stage::excused) log_.info("Check script {} works, and its failures count from now on", path);
    return result;
  }
  if (before == Stage::untried) log_.warning("{}", entry.probation.text("Check script " + path));
  return result.is_unrunnable() ? result : base::RunResult{base::RunResult::Kind::excused, 0};
}

void ProbationRunner::configure(const base::Probations &probations) {
  std::erase_if(entries_, [&](const auto &entry) { return !probations.contains(entry.first); });
  for (const auto &[key, probation] : probations) entries_[key].probation = probation;
}

std::vector<std::string> ProbationRunner::on_probation() const {
  std::vector<std::string> keys;
  for (const auto &[key, entry] : entries_)
    if (entry.stage != Stage::ended) keys.push_back(key);
  return keys;
}

void ProbationRunner::restore(const std::vector<std::string> &on_probation) {
  const std::set<std::string> keys{on_probation.begin(), on_probation.end()};
  for (auto &[key, entry] : entries_)
    if (entry.probation.until == base::Probation::Until::passed && !keys.contains(key)) entry.stage = Stage::ended;
}

void ProbationRunner::add_problems(base::Problems &problems) const {
  std::set<std::string> texts;
  for (const auto &[key, entry] : entries_)
    if (entry.stage == Stage::excused) texts.insert(entry.probation.text("check script " + entry.path));
  for (const auto &text : texts) problems.warn(base::ProblemKind::script_unusable, text);
}

}  // namespace sempervivum::daemon
