#include "vrrp/engine/state_counter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace sempervivum::vrrp {

std::string to_string(const StateCounts &counts, unsigned in_maintenance) {
  std::string line;
  const auto add = [&line](unsigned count, std::string_view name) {
    if (count > 0) line += fmt::format("{}{} {}", line.empty() ? "" : ", ", count, name);
  };
  for (const auto state : {State::master, State::backup})
    add(counts[static_cast<std::size_t>(state)], to_string(state));
  const auto in_fault = counts[static_cast<std::size_t>(State::fault)];
  const auto planned = std::min(in_maintenance, in_fault);
  add(planned, "MAINT");
  add(in_fault - planned, to_string(State::fault));
  return line.empty() ? "no instance" : line;
}

StateCounter::StateCounter(boost::asio::io_context &io, Report report, Follower follower,
                           CountMaintenance count_maintenance)
    : report_{std::move(report)},
      follower_{std::move(follower)},
      count_maintenance_{std::move(count_maintenance)},
      report_later_{io, [this] { report_(to_string(counts_, count_maintenance_ ? count_maintenance_() : 0)); }} {}

void StateCounter::move(std::string_view instance, State from, State to) {
  if (from == to) return;
  if (follower_) follower_(instance, to);
  auto &left = counts_[static_cast<std::size_t>(from)];
  if (left > 0) --left;
  ++counts_[static_cast<std::size_t>(to)];
  if (report_) report_later_.ask();
}

void StateCounter::on_maintenance() {
  if (report_ && counts_[static_cast<std::size_t>(State::fault)] > 0) report_later_.ask();
}

}  // namespace sempervivum::vrrp
