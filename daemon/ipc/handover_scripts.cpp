#include "daemon/ipc/handover_scripts.hpp"

#include <cstdint>
#include <optional>
#include <utility>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

std::int64_t in_nanoseconds(base::Duration time) { return std::chrono::nanoseconds{time}.count(); }

std::uint32_t as_number(bool flag) { return flag ? 1 : 0; }

void write_notify_event(ByteWriter &out, const event::NotifyEvent &event) {
  out.put(event.subject, event.queue, event.occasion.state, as_number(event.occasion.keeps_state),
          as_number(event.is_of_master), as_number(event.is_repeated), in_nanoseconds(event.default_wait),
          in_nanoseconds(event.happened.time_since_epoch()),
          in_nanoseconds(event.started.value_or(base::Instant{}).time_since_epoch()),
          static_cast<std::uint32_t>(event.scripts.size()));
  for (const auto &script : event.scripts) {
    const auto &command = script.command;
    out.put(command.path, command.argv, command.user, command.group, script.pid, as_number(script.is_postponed));
  }
}

std::optional<event::NotifyScript> read_notify_script(ByteReader &in) {
  event::NotifyScript script;
  auto &command = script.command;
  std::uint32_t is_postponed = 0;
  if (!in.read(command.path, command.argv, command.user, command.group, script.pid, is_postponed)) return std::nullopt;
  if (script.pid < 0 || command.argv.empty()) return std::nullopt;
  script.is_postponed = is_postponed != 0;
  return script;
}

std::optional<event::NotifyEvent> read_notify_event(ByteReader &in) {
  event::NotifyEvent event;
  std::uint32_t keeps_state = 0;
  std::uint32_t is_of_master = 0;
  std::uint32_t is_repeated = 0;
  std::int64_t wait = 0;
  std::int64_t happened = 0;
  std::int64_t started = 0;
  std::uint32_t scripts = 0;
  const bool is_whole = in.read(event.subject, event.queue, event.occasion.state, keeps_state, is_of_master,
                                is_repeated, wait, happened, started, scripts);
  if (!is_whole || wait < 0) return std::nullopt;
  event.occasion.keeps_state = keeps_state != 0;
  event.is_of_master = is_of_master != 0;
  event.is_repeated = is_repeated != 0;
  event.default_wait = std::chrono::nanoseconds{wait};
  event.happened = base::Instant{std::chrono::nanoseconds{happened}};
  if (started != 0) event.started = base::Instant{std::chrono::nanoseconds{started}};
  while (event.scripts.size() < scripts) {
    auto script = read_notify_script(in);
    if (!script) return std::nullopt;
    event.scripts.push_back(std::move(*script));
  }
  return event;
}

}  // namespace

std::string encode_handover_scripts(const std::vector<event::NotifyEvent> &events) {
  ByteWriter out;
  for (const auto &event : events) write_notify_event(out, event);
  return out.take();
}

std::vector<event::NotifyEvent> decode_handover_scripts(std::string_view bytes) {
  std::vector<event::NotifyEvent> events;
  ByteReader in{bytes};
  while (auto event = read_notify_event(in)) events.push_back(std::move(*event));
  return events;
}

}  // namespace sempervivum::daemon
