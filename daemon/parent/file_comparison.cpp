#include "daemon/parent/file_comparison.hpp"

#include <string>
#include <utility>

#include "base/format.hpp"
#include "daemon/api/record.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/config/previous_config.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds comparison_lifetime{1};
/// The status process considers the parent hung after one second.
constexpr std::chrono::milliseconds comparison_timeout{500};

}  // namespace

FileComparison::FileComparison(boost::asio::io_context &io, const Options &options, std::function<void()> done)
    : io_{io}, options_{options}, done_{std::move(done)}, ignored_{find_ignored_files(options, own_default_files())} {}

void FileComparison::update(const Configuration &running) {
  if (reader_) return;
  if (compared_at_ && base::Clock::now() - *compared_at_ < comparison_lifetime) return done_();
  const auto compare = [&] {
    Result result{files_differ(options_, running).value_or(differs()), edited_files(options_, ignored_)};
    if (running.undone_files) {
      const auto files = examine_files(options_, running);
      result.is_undone = files ? files->digest == running.undone_files : is_undone();
    }
    return record::to_json(result);
  };
  auto begun = SideProcess::begin(io_, compare, comparison_timeout, [this](const std::optional<std::string> &text) {
    if (text) result_ = record::from_json<Result>(*text).value_or(result_);
    compared_at_ = base::Clock::now();
    reader_.reset();
    done_();
  });
  if (!begun) return done_();
  reader_ = std::move(*begun);
}

void FileComparison::reset() {
  result_.differs = false;
  result_.is_undone = false;
  compared_at_.reset();
  if (std::exchange(reader_, nullptr)) done_();
}

void FileComparison::add_problems(std::vector<base::Problem> &problems) const {
  for (const auto &path : result_.edited_files)
    problems.push_back({base::HealthLevel::warning,
                        base::format("{} has been edited, but the daemon reads {}", path, options_.config_file),
                        base::ProblemKind::file_ignored});
}

}  // namespace sempervivum::daemon
