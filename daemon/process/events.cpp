#include "daemon/process/events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <limits>
#include <type_traits>
#include <utility>

#include "base/wall_time.hpp"

namespace sempervivum::daemon {
namespace {

struct Header {
  base::Instant at;
  std::optional<vrrp::Explain> decision;
  EventKind kind;
  std::uint8_t name_size;
  std::uint16_t text_size;
};
static_assert(std::is_trivially_copyable_v<Header>);

std::string_view beginning(std::string_view text, std::size_t most) { return text.substr(0, most); }

/// What has just happened asks for more than to be told.
constexpr base::Duration moment = std::chrono::milliseconds{50};
/// 100 a second.
constexpr base::Duration sending_pause = std::chrono::milliseconds{200};
constexpr std::size_t most_at_once = 20;
/// With another event a message still has room for them.
constexpr std::size_t enough = 2500;

EventRecord event_record(EventHistory::Id id, double at, const ChildEvent &event) {
  EventRecord line{.id = id, .at = at, .kind = event.kind, .name = event.name, .text = event.text};
  if (event.decision) {
    line.from = event.decision->from;
    line.to = event.decision->to;
    line.text = to_words(*event.decision);
  }
  return line;
}

}  // namespace

void append(std::string &bytes, const ChildEvent &event) {
  constexpr std::size_t longest_text = 1000;
  const auto name = beginning(event.name, std::numeric_limits<std::uint8_t>::max());
  const auto text = beginning(event.text, longest_text);
  const Header header{event.at, event.decision, event.kind, static_cast<std::uint8_t>(name.size()),
                      static_cast<std::uint16_t>(text.size())};
  std::array<char, sizeof header> raw{};
  std::memcpy(raw.data(), &header, sizeof header);
  bytes.append(raw.data(), raw.size()).append(name).append(text);
}

std::vector<ChildEvent> read_events(std::string_view bytes) {
  std::vector<ChildEvent> all;
  while (bytes.size() >= sizeof(Header)) {
    Header header;
    std::memcpy(&header, bytes.data(), sizeof header);
    bytes.remove_prefix(sizeof header);
    const std::size_t name_size = header.name_size;
    if (header.kind > EventKind::lost || bytes.size() < name_size + header.text_size) break;
    all.push_back({header.at, header.kind, std::string{bytes.substr(0, name_size)},
                   std::string{bytes.substr(name_size, header.text_size)}, header.decision});
    bytes.remove_prefix(name_size + header.text_size);
  }
  return all;
}

void EventSender::note(ChildEvent event) {
  if (!send_) return;
  if (waiting_.size() >= most_waiting) {
    ++lost_;
    return;
  }
  waiting_.push_back(std::move(event));
  if (!due_) send_later(moment);
}

void EventSender::send_later(base::Duration after) {
  due_ = true;
  lifeline_.call_after(timer_, after, [this] { send(); });
}

void EventSender::send() {
  due_ = false;
  std::string bytes;
  auto event = waiting_.begin();
  for (std::size_t count = 0; event != waiting_.end() && count < most_at_once && bytes.size() < enough; ++count)
    append(bytes, *event++);
  // Otherwise the parent is busy.
  if (send_(bytes)) waiting_.erase(waiting_.begin(), event);
  if (!waiting_.empty()) return send_later(sending_pause);
  if (const auto lost = std::exchange(lost_, 0); lost > 0)
    note({.at = base::Clock::now(), .kind = EventKind::lost, .text = fmt::format("{} more events", lost)});
}

void EventHistory::add(ChildEvent event) {
  const auto now = static_cast<Id>(base::seconds_since_1970() * 1e6);
  entries_.push_back({std::max(now, last() + 1), base::wall_time(event.at), std::move(event)});
  if (entries_.size() > most) entries_.pop_front();
}

std::vector<EventRecord> EventHistory::after(Id known) const {
  std::vector<EventRecord> all;
  for (const auto &[id, at, event] : entries_)
    if (id > known) all.push_back(event_record(id, at, event));
  return all;
}

}  // namespace sempervivum::daemon
