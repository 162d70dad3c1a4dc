#include "checkers/server_overrides.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <utility>

#include "base/text.hpp"

namespace sempervivum::checkers {
namespace {

std::optional<RealServerOverride> order_of(std::string_view line) {
  std::array<std::string_view, 5> fields;
  for (auto &field : fields) field = base::take_field(line, '\t');
  const auto [state, service, server, at, by] = fields;
  const auto parsed_state = admin_state(state);
  RealServerOverride order{std::string{service}, std::string{server}, parsed_state.value_or(AdminState::ready),
                           std::string{by}};
  const auto read = std::from_chars(at.data(), at.data() + at.size(), order.at);
  const bool valid = parsed_state && *parsed_state != AdminState::ready && !server.empty() && read.ec == std::errc{};
  return valid ? std::optional{std::move(order)} : std::nullopt;
}

}  // namespace

RealServerOverrides::RealServerOverrides(std::string_view text) {
  while (!text.empty())
    if (auto order = order_of(base::take_field(text, '\n'))) take(std::move(*order));
}

const RealServerOverride *RealServerOverrides::find(std::string_view service, std::string_view server) const {
  const auto found = std::ranges::find_if(
      orders_, [&](const RealServerOverride &order) { return order.service == service && order.server == server; });
  return found == orders_.end() ? nullptr : &*found;
}

void RealServerOverrides::take(RealServerOverride order) {
  std::erase_if(orders_, [&](const RealServerOverride &old) {
    return old.service == order.service && old.server == order.server;
  });
  if (order.state != AdminState::ready) orders_.push_back(std::move(order));
}

void RealServerOverrides::keep_only(const Plan &plan) {
  if (orders_.empty()) return;
  std::set<std::pair<std::string, std::string>> configured;
  for (const auto &service : plan.services)
    for (const auto &server : service.servers) configured.emplace(service.name, server.name());
  std::erase_if(orders_, [&](const RealServerOverride &order) {
    return !configured.contains({order.service, order.server});
  });
}

std::string RealServerOverrides::text() const {
  std::string text;
  for (const auto &order : orders_)
    text +=
        fmt::format("{}\t{}\t{}\t{:.3f}\t{}\n", to_word(order.state), order.service, order.server, order.at, order.by);
  return text;
}

}  // namespace sempervivum::checkers
