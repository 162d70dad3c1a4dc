#include "checkers/service/server_overrides.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::checkers {
namespace {

std::optional<RealServerOverride> parse_override(std::string_view line) {
  std::array<std::string_view, 5> fields;
  for (auto &field : fields) field = base::take_field(line, '\t');
  const auto [state, service, server, at, by] = fields;
  const auto parsed_state = admin_state(state);
  RealServerOverride entry{std::string{service}, std::string{server}, parsed_state.value_or(AdminState::ready),
                           std::string{by}};
  const auto read = std::from_chars(at.data(), at.data() + at.size(), entry.at);
  const bool valid = parsed_state && *parsed_state != AdminState::ready && !server.empty() && read.ec == std::errc{};
  return valid ? std::optional{std::move(entry)} : std::nullopt;
}

}  // namespace

RealServerOverrides::RealServerOverrides(std::string_view text) {
  while (!text.empty())
    if (auto entry = parse_override(base::take_field(text, '\n'))) take(std::move(*entry));
}

const RealServerOverride *RealServerOverrides::find(std::string_view service, std::string_view server) const {
  const auto found = std::ranges::find_if(
      overrides_, [&](const RealServerOverride &entry) { return entry.service == service && entry.server == server; });
  return found == overrides_.end() ? nullptr : &*found;
}

void RealServerOverrides::take(RealServerOverride entry) {
  std::erase_if(overrides_, [&](const RealServerOverride &old) {
    return old.service == entry.service && old.server == entry.server;
  });
  if (entry.state != AdminState::ready) overrides_.push_back(std::move(entry));
}

void RealServerOverrides::keep_only(const Plan &plan) {
  if (overrides_.empty()) return;
  std::set<std::pair<std::string, std::string>> configured;
  for (const auto &service : plan.services)
    for (const auto &server : service.servers) configured.emplace(service.name, server.name());
  std::erase_if(overrides_,
                [&](const RealServerOverride &entry) { return !configured.contains({entry.service, entry.server}); });
}

std::string RealServerOverrides::text() const {
  std::string text;
  for (const auto &entry : overrides_)
    text += base::format("{}\t{}\t{}\t{:.3f}\t{}\n", to_string(entry.state), entry.service, entry.server, entry.at,
                         entry.by);
  return text;
}

}  // namespace sempervivum::checkers
