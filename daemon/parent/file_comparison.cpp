#include "daemon/parent/file_comparison.hpp"

#include <string>
#include <utility>

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds comparison_lifetime{1};
/// The status process considers the parent hung after one second.
constexpr std::chrono::milliseconds comparison_timeout{500};

}  // namespace

void FileComparison::update(const Configuration &running) {
  if (reader_) return;
  if (compared_at_ && base::Clock::now() - *compared_at_ < comparison_lifetime) return done_();
  auto begun = SideProcess::begin(
      io_, [&] { return std::string{files_differ(options_, running).value_or(differs_) ? "differ" : "same"}; },
      comparison_timeout,
      [this](const std::optional<std::string> &result) {
        if (result) differs_ = *result == "differ";
        compared_at_ = base::Clock::now();
        reader_.reset();
        done_();
      });
  if (!begun) return done_();
  reader_ = std::move(*begun);
}

void FileComparison::reset() {
  differs_ = false;
  compared_at_.reset();
  if (std::exchange(reader_, nullptr)) done_();
}

}  // namespace sempervivum::daemon
