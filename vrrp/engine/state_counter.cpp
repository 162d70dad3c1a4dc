#include "vrrp/engine/state_counter.hpp"

#include <algorithm>
#include <utility>

#include "base/format.hpp"

namespace sempervivum::vrrp {

std::string to_string(const StateCounts &counts, const IntendedFaults &intended) {
  std::string line;
  const auto add = [&line](unsigned count, std::string_view name) {
    if (count > 0) line += base::format("{}{} {}", line.empty() ? "" : ", ", count, name);
  };
  for (const auto state : {State::master, State::backup}) add(counts[std::to_underlying(state)], to_string(state));
  const auto in_fault = counts[std::to_underlying(State::fault)];
  const auto planned = std::min(intended.in_maintenance, in_fault);
  const auto standbys = std::min(intended.standbys, in_fault - planned);
  add(standbys, "STANDBY");
  add(planned, "MAINT");
  add(in_fault - planned - standbys, to_string(State::fault));
  return line.empty() ? "no instance" : line;
}

StateCounter::StateCounter(boost::asio::io_context &io, Report report, Follower follower, CountIntended count_intended)
    : report_{std::move(report)},
      follower_{std::move(follower)},
      count_intended_{std::move(count_intended)},
      report_later_{io,
                    [this] { report_(to_string(counts_, count_intended_ ? count_intended_() : IntendedFaults{})); }} {}

void StateCounter::move(std::string_view instance, State from, State to) {
  if (from == to) return;
  if (follower_) follower_(instance, to);
  auto &left = counts_[std::to_underlying(from)];
  if (left > 0) --left;
  ++counts_[std::to_underlying(to)];
  if (report_) report_later_.ask();
}

void StateCounter::on_faults_changed() {
  if (report_ && counts_[std::to_underlying(State::fault)] > 0) report_later_.ask();
}

}  // namespace sempervivum::vrrp
