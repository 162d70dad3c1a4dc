#include "checkers/service/real_server_weight.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

namespace sempervivum::checkers {
namespace {

constexpr std::array<std::string_view, 3> state_names{"ready", "drain", "off"};

}  // namespace

std::string_view to_string(AdminState state) { return state_names[std::to_underlying(state)]; }

std::optional<AdminState> admin_state(std::string_view word) {
  const auto *found = std::ranges::find(state_names, word);
  if (found == state_names.end()) return std::nullopt;
  return static_cast<AdminState>(found - state_names.begin());
}

FileEffect file_effect(std::int64_t number, const parser::Weight &weight) {
  if (weight.value == 0) return {(number == 0) != weight.reverse, 0};
  const auto product = number * weight.value * (weight.reverse ? -1 : 1);
  const bool lowest = product <= std::numeric_limits<std::int32_t>::min();
  return {!lowest, lowest ? 0 : product};
}

std::int32_t real_server_weight(std::int32_t configured, std::int64_t added, AdminState state) {
  if (state != AdminState::ready) return 0;
  return static_cast<std::int32_t>(
      std::clamp<std::int64_t>(configured + added, 0, std::numeric_limits<std::int32_t>::max()));
}

}  // namespace sempervivum::checkers
