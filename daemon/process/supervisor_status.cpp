// What the parent tells operators, and how it asks its children.
#include <unistd.h>

#include <charconv>
#include <utility>

#include "base/wall_time.hpp"
#include "daemon/options/version.hpp"
#include "daemon/process/supervisor.hpp"
#include "daemon/status/page.hpp"
#include "daemon/status/report_names.hpp"

namespace sempervivum::daemon {
namespace {

/// Less than the process that answers waits between two questions.
constexpr base::Duration shortest_pause = std::chrono::milliseconds{150};

}  // namespace

/// Who asks has talked to strangers: it gets what there is, and not faster than agreed.
void Supervisor::ask_for_reports(const std::string &what) {
  if (what.starts_with(events_name)) return tell_events(std::string_view{what}.substr(events_name.size()));
  if (!what.empty() && what != json_dump_name) return;
  const auto now = base::Clock::now();
  if (now - asked_for_reports_ < shortest_pause && what.empty()) return;
  if (what.empty()) {
    asked_for_reports_ = now;
    if (auto own = memory_file("report", own_report())) status_service_.pass_on("parent", std::move(*own));
  }
  for (const auto &child : children_) {
    if (!child->running() || !child->started) continue;
    if (!what.empty() && child->kind != ChildKind::vrrp) continue;
    // One that hangs must not find a thousand questions when it goes on.
    if (!child->reports_due.insert(what).second) continue;
    child->channel->send({ControlMessage::Kind::report_wanted, what});
  }
}

void Supervisor::take_report(Child &child, const std::string &what, base::UniqueFd report) {
  child.reports_due.erase(what);
  if (what == record_name) {
    auto record = report ? read_memory_file(report.borrow()) : std::string{};
    return finish_report(record.value_or(""));
  }
  status_service_.pass_on(what.empty() ? child.facts().pid_file : what, std::move(report));
}

std::string Supervisor::own_report() const {
  ParentReport report{.daemon = {std::string{own_version()}, getpid(), base::rounded(reloads_.started)},
                      .file = options_.config_file,
                      .reload = {.ok = reloads_.ok,
                                 .at = base::rounded(reloads_.at),
                                 .succeeded_at = base::rounded(reloads_.succeeded_at),
                                 .skipped_errors = reloads_.skipped_errors}};
  for (const auto &child : children_) {
    if (!needs(child->kind) && !child->running()) continue;
    report.processes.push_back({std::string{child->facts().pid_file}, child->pid, child->running() && child->started});
  }
  return record::to_json(report);
}

void Supervisor::obey(ChildKind kind, ControlOrder order, AnswerTo answer) {
  const auto &child = *find(kind);
  const bool runs = child.running() && child.started && !child.retired && !stopping_;
  orders_.give(kind, runs ? child.channel.get() : nullptr, std::move(order),
               [this, answer = std::move(answer)](const OrderAnswer &told) {
                 status_service_.pass_on(outdated_name, {});
                 order_store_.when_written([answer, told](bool written) {
                   auto result = told;
                   if (!written && result.status == 200) result.status = not_written;
                   answer(result);
                 });
               });
}

/// They come before the answer to what has changed them.
void Supervisor::keep_orders(const ControlMessage &message) {
  auto text = message.file ? read_memory_file(message.file.borrow()) : std::string{};
  if (text) order_store_.keep(std::move(*text));
}

void Supervisor::note_reload_begin() {
  transcript_.begin();
  reloads_.read_at = base::seconds_since_1970();
  waiting_ = std::exchange(waiting_for_next_, {});
}

void Supervisor::note_reload_end(bool taken) {
  reloads_.ok = taken;
  reloads_.at = base::seconds_since_1970();
  if (taken) reloads_.succeeded_at = reloads_.read_at;
  const ReloadResult result{taken, transcript_.end()};
  // Its problems name words of the configuration, which are not for everybody.
  note_event(EventKind::reload, {}, taken ? "reloaded" : "refused: the log says why");
  status_service_.pass_on(outdated_name, {});
  for (const auto &done : std::exchange(waiting_, {})) done(result);
}

// What has happened.

void Supervisor::take_events(std::string_view bytes) {
  for (auto &event : read_events(bytes)) events_.add(std::move(event));
  tell_followers();
}

void Supervisor::note_event(EventKind kind, const std::string &name, const std::string &text) {
  events_.add({.at = base::Clock::now(), .kind = kind, .name = name, .text = text});
  tell_followers();
}

void Supervisor::tell_events(std::string_view after) {
  awaited_after_ = EventHistory::Id{0};
  std::from_chars(after.data(), after.data() + after.size(), *awaited_after_);
  // Who knows nothing yet has to hear that there is nothing.
  if (after.empty() && events_.last() == 0) status_service_.pass_on(events_name, {});
  tell_followers();
}

/// All at once, and then not before they ask again.
void Supervisor::tell_followers() {
  if (!awaited_after_ || events_.last() <= *awaited_after_) return;
  std::string lines;
  for (const auto &event : events_.after(*std::exchange(awaited_after_, std::nullopt))) lines += record::to_json(event);
  auto file = memory_file("events", lines);
  if (file) status_service_.pass_on(events_name, std::move(*file));
}

}  // namespace sempervivum::daemon
