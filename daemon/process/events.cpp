#include "daemon/process/events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <cmath>
#include <cstring>
#include <limits>
#include <type_traits>
#include <utility>

namespace sempervivum::daemon {
namespace {

constexpr std::array<std::string_view, 9> event_words{"decision", "fault",  "second_master", "check", "server",
                                                      "bfd",      "reload", "process",       "lost"};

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

namespace json = boost::json;

/// The wall clock's time of an instant.
double since_1970(base::Instant at) { return base::seconds_since_1970() - base::in_seconds(base::Clock::now() - at); }

json::value state(const ChildEvent &event, vrrp::State vrrp::Explain::*which) {
  return event.decision ? json::value(to_words((*event.decision).*which)) : json::value(nullptr);
}

std::string event_line(EventHistory::Id id, double at, const ChildEvent &event) {
  constexpr double precision = 1e6;
  const json::object line{{"id", id},
                          {"at", std::round(at * precision) / precision},
                          {"kind", to_words(event.kind)},
                          {"name", event.name},
                          {"from", state(event, &vrrp::Explain::from)},
                          {"to", state(event, &vrrp::Explain::to)},
                          {"text", event.decision ? to_words(*event.decision) : event.text}};
  return json::serialize(line) + "\n";
}

}  // namespace

std::string_view to_words(EventKind kind) { return event_words[static_cast<std::size_t>(kind)]; }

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
    if (static_cast<std::size_t>(header.kind) >= event_words.size() || bytes.size() < name_size + header.text_size)
      break;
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
  entries_.push_back({std::max(now, last() + 1), since_1970(event.at), std::move(event)});
  if (entries_.size() > most) entries_.pop_front();
}

std::string EventHistory::after(Id known) const {
  std::string text;
  for (const auto &[id, at, event] : entries_)
    if (id > known) text += event_line(id, at, event);
  return text;
}

}  // namespace sempervivum::daemon
