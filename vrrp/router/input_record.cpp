#include "vrrp/router/input_record.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::vrrp {

void InputRecord::add(std::string_view name, Cursor &cursor, const Router &before, const RouterInput &input,
                      base::Instant at, std::uint64_t adverts) {
  if (newer_.inputs.size() >= max_inputs || newer_.runs.size() >= max_runs) {
    older_ = std::exchange(newer_, {});
    ++number_;
  }
  // An input without a time gets that of the previous one; the next timed input counts the adverts.
  const bool timed = has_time(input);
  RecordedInput recorded{.input = input, .at = timed ? at : cursor.last_};
  const auto renewed = before.renewed();
  if (timed && renewed && *renewed > cursor.last_) {
    recorded.adverts =
        static_cast<std::uint32_t>(std::max<std::uint64_t>(adverts - std::min(adverts, cursor.adverts_), 1));
    recorded.last_advert = std::min(*renewed, at);
  }
  cursor.last_ = recorded.at;
  cursor.adverts_ = adverts;
  newer_.inputs.push_back({run_of(name, cursor, before), recorded});
}

std::uint32_t InputRecord::run_of(std::string_view name, Cursor &cursor, const Router &before) {
  if (cursor.half_ == number_) return cursor.run_;
  const bool goes_on = cursor.half_ != 0 && cursor.half_ + 1 == number_;
  const auto earlier = goes_on ? std::optional{cursor.run_} : std::nullopt;
  newer_.runs.push_back({std::string{name}, before.snapshot(), earlier});
  cursor.half_ = number_;
  return cursor.run_ = static_cast<std::uint32_t>(newer_.runs.size() - 1);
}

std::vector<RecordedRun> InputRecord::runs() const {
  std::vector<RecordedRun> all;
  for (const auto &run : older_.runs) all.push_back({run.name, run.before, {}});
  std::vector<std::size_t> places;
  for (const auto &run : newer_.runs) {
    places.push_back(run.earlier ? *run.earlier : all.size());
    if (!run.earlier) all.push_back({run.name, run.before, {}});
  }
  for (const auto &[run, recorded] : older_.inputs) all[run].inputs.push_back(recorded);
  for (const auto &[run, recorded] : newer_.inputs) all[places[run]].inputs.push_back(recorded);
  return all;
}

}  // namespace sempervivum::vrrp
