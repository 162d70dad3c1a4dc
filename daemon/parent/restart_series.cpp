#include "daemon/parent/restart_series.hpp"

#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::milliseconds first_script_delay{3000};
constexpr std::chrono::milliseconds second_script_delay{1500};
/// Two times are equal if they differ by less. Below half a second, pauses of whole seconds cannot follow both delays.
constexpr std::chrono::milliseconds series_tolerance{400};
/// A longer run of the daemon, or a longer pause between two runs, ends the series.
constexpr std::chrono::minutes max_series_step{1};
constexpr std::size_t max_series_file_size = 64;

std::int64_t whole_milliseconds_of(base::Duration time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).count();
}

}  // namespace

RestartSeries::RestartSeries(std::string path, base::Instant now) : path_{std::move(path)}, first_run_{now} {
  const auto text = base::read_start(path_, max_series_file_size);
  if (!text) return;
  base::discard_file(path_);
  std::string_view rest = *text;
  const auto next = [&rest] { return base::leading_number<std::int64_t>(base::take_field(rest, ' '), -1); };
  const auto stage = next();
  const auto time_to_stop = next();
  const auto stopped_at = next();
  const auto started_at = whole_milliseconds_of(now.time_since_epoch());
  const auto max_step = whole_milliseconds_of(max_series_step);
  if (stage < 0 || stage > std::to_underlying(Stage::by_script)) return;
  if (time_to_stop < 0 || time_to_stop > max_step) return;
  // A time in the future is from an earlier boot.
  if (stopped_at < 0 || stopped_at > started_at || started_at - stopped_at > max_step) return;
  stage_ = static_cast<Stage>(stage);
  last_stop_ = {.time = std::chrono::milliseconds{time_to_stop}, .is_at_end_of_run = next() == 1};
  first_run_ += script_delay();
}

base::Duration RestartSeries::script_delay() const {
  if (stage_ == Stage::repeated) return first_script_delay;
  return stage_ == Stage::delayed_once ? second_script_delay : base::Duration::zero();
}

RestartSeries::Verdict RestartSeries::verdict_after_stop(base::Instant now, bool is_by_script) const {
  auto after = *this;
  after.count_stop(now, is_by_script);
  return {.is_by_script = after.stage_ == Stage::by_script, .delays_scripts = after.delays_scripts()};
}

void RestartSeries::count_stop(base::Instant now, bool is_by_script) {
  if (is_by_script) {
    stage_ = Stage::by_script;
    last_stop_ = {};
  } else {
    advance({.time = now - first_run_,
             .is_at_end_of_run = last_first_result_ && now - *last_first_result_ < series_tolerance});
  }
}

void RestartSeries::on_stop(base::Instant now, bool is_by_script) {
  count_stop(now, is_by_script);
  if (stage_ == Stage::none) return;
  const auto text =
      base::format("{} {} {}{}\n", static_cast<int>(stage_), whole_milliseconds_of(last_stop_.time),
                   whole_milliseconds_of(now.time_since_epoch()), last_stop_.is_at_end_of_run ? " 1" : "");
  // After a failure the next stop begins a new series.
  std::ignore = base::replace_file(path_, text, {.mode = base::owner_only, .sync = false});
}

void RestartSeries::advance(Stop stop) {
  // A stop before the delayed scripts have run is not theirs.
  if (stop.time < base::Duration::zero() || stop.time > max_series_step) {
    stage_ = Stage::none;
    return;
  }
  // The limit is wider here, because a few handovers in between would let this node preempt its peer.
  if (stage_ == Stage::by_script && (stop.is_at_end_of_run || stop.time < last_stop_.time + first_script_delay)) return;
  const bool is_alike = std::chrono::abs(stop.time - last_stop_.time) < series_tolerance ||
                        (stop.is_at_end_of_run && last_stop_.is_at_end_of_run);
  if (is_alike && stage_ == Stage::once)
    stage_ = Stage::repeated;
  else if (is_alike && stage_ == Stage::repeated)
    stage_ = Stage::delayed_once;
  else if (is_alike && stage_ == Stage::delayed_once)
    stage_ = Stage::by_script;
  else
    stage_ = Stage::once;
  last_stop_ = stop;
}

}  // namespace sempervivum::daemon
