#include "daemon/ipc/events.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"
#include "base/wall_time.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::size_t max_event_name = 255;
constexpr std::size_t max_event_text = 1000;

/// Delay before sending, so that a failover finishes first.
constexpr base::Duration first_send_delay = std::chrono::milliseconds{50};
/// With max_events_per_message this allows 100 events per second.
constexpr base::Duration sending_pause = std::chrono::milliseconds{200};
constexpr std::size_t max_events_per_message = 20;
/// Stop at this many bytes: one more event must fit the 4096-byte message.
constexpr std::size_t event_bytes_limit = 2500;

EventRecord event_record(const ChildEvent &event) {
  const auto at = base::wall_time(event.at);
  if (event.decision) return decision_event(at, event.name, *event.decision, event.text);
  EventRecord record{.at = at, .kind = event.kind, .name = event.name, .text = event.text};
  if (event.kind != EventKind::fault) return record;
  record.text = event.faults.empty() ? "fault cleared" : describe(event.faults).substr(0, max_event_text);
  record.fault_reasons = event.faults;
  return record;
}

/// Keeps the first faults, which then take no more bytes in a message than a text may. A subject is cut only if it is
/// too long by itself.
void shorten(vrrp::FaultSet &faults) {
  constexpr std::size_t size_without_subject = sizeof(vrrp::FaultReason) + sizeof(std::uint32_t);
  std::size_t size = 0;
  const auto exceeds_limit = [&size](vrrp::Fault &fault) {
    fault.subject.resize(std::min(fault.subject.size(), max_event_text - size_without_subject));
    size += size_without_subject + fault.subject.size();
    return size > max_event_text;
  };
  auto end = faults.begin();
  while (end != faults.end() && !exceeds_limit(*end)) ++end;
  faults.erase(end, faults.end());
}

}  // namespace

std::vector<ChildEvent> read_events(std::string_view bytes) {
  std::vector<ChildEvent> all;
  ByteReader in{bytes};
  for (ChildEvent event; in.read(event);) all.push_back(event);
  return all;
}

void EventSender::add(ChildEvent event) {
  if (!send_) return;
  if (waiting_.size() >= max_queued) {
    ++lost_;
    return;
  }
  event.name.resize(std::min(event.name.size(), max_event_name));
  event.text.resize(std::min(event.text.size(), max_event_text));
  shorten(event.faults);
  waiting_.push_back(std::move(event));
  if (!due_) send_later(first_send_delay);
}

void EventSender::send_later(base::Duration after) {
  due_ = true;
  lifeline_.call_after(timer_, after, [this] { send(); });
}

void EventSender::send() {
  due_ = false;
  std::string bytes;
  auto event = waiting_.begin();
  for (std::size_t count = 0;
       event != waiting_.end() && count < max_events_per_message && bytes.size() < event_bytes_limit; ++count)
    bytes += to_bytes(*event++);
  // If the parent is busy, the events stay queued.
  if (send_(bytes)) waiting_.erase(waiting_.begin(), event);
  if (!waiting_.empty()) return send_later(sending_pause);
  if (const auto lost = std::exchange(lost_, 0); lost > 0)
    add({.at = base::Clock::now(), .kind = EventKind::lost, .text = base::format("{} more events", lost)});
}

std::string EventSender::unsent_lines() const {
  std::string lines;
  for (const auto &event : waiting_) lines += record::to_json(event_record(event));
  return lines;
}

void EventHistory::add(const ChildEvent &event) { insert(event_record(event)); }

void EventHistory::inherit(std::string_view lines) {
  while (!lines.empty())
    if (auto event = parse_event(base::take_field(lines, '\n'))) insert(std::move(*event));
}

void EventHistory::insert(EventRecord event) {
  const auto now = static_cast<Id>(base::seconds_since_1970() * 1e6);
  const auto id = event.id.value_or(std::max(now, last() + 1));
  event.id = id;
  event.instant = base::wall_epoch() + std::chrono::round<base::Duration>(std::chrono::duration<double>{event.at});
  entries_.try_emplace(id, std::move(event));
  if (entries_.size() > max_events) entries_.erase(entries_.begin());
}

std::vector<EventRecord> EventHistory::after(Id known) const {
  std::vector<EventRecord> all;
  for (auto entry = entries_.upper_bound(known); entry != entries_.end(); ++entry) all.push_back(entry->second);
  return all;
}

std::string EventHistory::lines_after(Id known) const {
  std::string lines;
  for (const auto &event : after(known)) lines += record::to_json(event);
  return lines;
}

}  // namespace sempervivum::daemon
