#include "vrrp/engine/state_counter.hpp"

#include <fmt/format.h>

#include <utility>

namespace sempervivum::vrrp {
namespace {

constexpr std::array shown{State::master, State::backup, State::fault};

}  // namespace

std::string to_string(const StateCounts &counts) {
  std::string line;
  for (const auto state : shown) {
    const auto count = counts[static_cast<std::size_t>(state)];
    if (count > 0) line += fmt::format("{}{} {}", line.empty() ? "" : ", ", count, to_string(state));
  }
  return line.empty() ? "no instance" : line;
}

StateCounter::StateCounter(boost::asio::io_context &io, Report report, Follower follower)
    : report_{std::move(report)},
      follower_{std::move(follower)},
      report_later_{io, [this] { report_(to_string(counts_)); }} {}

void StateCounter::move(std::string_view instance, State from, State to) {
  if (from == to) return;
  if (follower_) follower_(instance, to);
  auto &left = counts_[static_cast<std::size_t>(from)];
  if (left > 0) --left;
  ++counts_[static_cast<std::size_t>(to)];
  if (report_) report_later_.ask();
}

}  // namespace sempervivum::vrrp
