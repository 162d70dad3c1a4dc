#include "daemon/api/unready_starts.hpp"

#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::daemon {
namespace {

/// A package and a configuration tool may start and restart the daemon a few times within one election.
constexpr unsigned min_starts_of_loop = 4;
constexpr std::chrono::seconds min_duration_of_loop{10};
/// A daemon that waits for half of this time warns by itself.
constexpr std::chrono::minutes max_period_of_loop{1};
constexpr std::size_t max_starts_file_size = 64;

std::int64_t whole_seconds_of(base::Instant time) {
  return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

}  // namespace

UnreadyStarts::UnreadyStarts(std::string path) : path_{std::move(path)} {
  const auto text = base::read_start(path_, max_starts_file_size);
  if (!text) return;
  std::string_view rest = *text;
  const auto next = [&rest] { return base::leading_number<std::uint32_t>(base::take_field(rest, ' ')); };
  count_ = next();
  first_ = base::Instant{std::chrono::seconds{next()}};
  last_ = base::Instant{std::chrono::seconds{next()}};
  follows_script_ = next() == 1;
}

/// A time in the future is from an earlier boot.
bool UnreadyStarts::is_current(base::Instant now) const { return last_ <= now && now - last_ <= max_period_of_loop; }

void UnreadyStarts::on_start(base::Instant now) {
  count_ = is_current(now) && !is_ready_ ? count_ + 1 : 1;
  if (count_ == 1) first_ = now;
  last_ = now;
  is_ready_ = false;
  write(false);
}

void UnreadyStarts::write(bool is_stopped_by_script) const {
  const auto text = base::format("{} {} {}{}\n", count_, whole_seconds_of(first_), whole_seconds_of(last_),
                                 is_stopped_by_script ? " 1" : "");
  // The next start tries again, so a failure only delays the warning.
  std::ignore = base::replace_file(path_, text, {.mode = base::owner_only, .sync = false});
}

void UnreadyStarts::on_ready() {
  is_ready_ = true;
  if (!follows_script_) end_if_ready();
}

void UnreadyStarts::end() {
  count_ = 0;
  base::discard_file(path_);
}

void UnreadyStarts::end_if_ready() {
  if (is_ready_) end();
}

// A request that an earlier daemon's script has left in the background is not recognised as a script's.
void UnreadyStarts::on_stop(base::Instant now, bool is_by_script) {
  if (!is_by_script && !continues_series()) return;
  if (count_ == 0) last_ = now;
  write(true);
}

std::optional<base::Problem> UnreadyStarts::problem(base::Instant now) const {
  if (count_ < min_starts_of_loop || last_ - first_ < min_duration_of_loop || !is_current(now)) return std::nullopt;
  return base::Problem{base::HealthLevel::warning,
                       base::format("keepalived has started {} times in {:.0f} s; its log says what stops it", count_,
                                    base::in_seconds(now - first_)),
                       base::ProblemKind::waiting};
}

}  // namespace sempervivum::daemon
