#include "daemon/status/collector.hpp"

#include <algorithm>

#include "daemon/options/child.hpp"

namespace sempervivum::daemon {
namespace {

/// The timeout for a process that did not reply to the previous collection.
constexpr base::Duration silent_process_timeout = std::chrono::milliseconds{50};
/// A dump is cached for this long, because it costs the VRRP process more than a report.
constexpr base::Duration dump_cache_time = std::chrono::seconds{1};
/// Pause 25 times the CPU time of the last collection, to use at most 4 % of a core.
constexpr int pause_per_cpu_time = 25;

template <class T>
void read_part(std::string_view text, T &part) {
  part = record::from_json<T>(text).value_or(T{});
}

}  // namespace

Collector::Collector(boost::asio::io_context &io, base::UniqueFd parent, std::function<void()> abandoned)
    : limit_{io},
      dump_limit_{io},
      parent_{io, std::move(parent),
              ControlChannel::Callbacks{[this](ControlMessage message) { on_message(std::move(message)); },
                                        std::move(abandoned)}} {}

void Collector::collect(Done done) {
  if (outdated_) {
    waiting_for_next_.push_back(std::move(done));
    return ask_after_command();
  }
  const bool fresh = finished_ && base::Clock::now() - *finished_ < pause();
  if (!asking_ && fresh) return done(reports_);
  waiting_.push_back(std::move(done));
  if (!asking_) ask();
}

/// Waits for `min_interval`, because the parent ignores requests that come faster.
void Collector::ask_after_command() {
  if (asking_ || waiting_for_next_.empty()) return;
  lifeline_.call_after(pause_timer_, finished_.value_or(base::Instant{}) + min_interval - base::Clock::now(), [this] {
    if (asking_ || waiting_for_next_.empty()) return;
    outdated_ = false;
    waiting_ = std::exchange(waiting_for_next_, {});
    ask();
  });
}

base::Duration Collector::pause() const {
  const std::chrono::duration<double> work{static_cast<double>(std::clock() - cpu_time_at_start_) / CLOCKS_PER_SEC};
  return std::clamp(std::chrono::duration_cast<base::Duration>(work * pause_per_cpu_time), min_interval, max_interval);
}

void Collector::ask() {
  asking_ = true;
  cpu_time_at_start_ = std::clock();
  requested_at_ = base::Clock::now();
  reports_.processes[parent_report];
  ask_parent({ReportKind::status});
  limit(reply_timeout);
}

void Collector::on_message(ControlMessage message) {
  if (message.kind == ControlMessage::Kind::ask) return parent_.send_latest({ControlMessage::Kind::alive});
  if (const auto report = decode_report(std::move(message))) on_report(*report);
}

void Collector::on_report(const Report &report) {
  const std::string child{traits(report.from).pid_file};
  switch (report.kind) {
    case ReportKind::status:
      if (report.from == ChildKind::vrrp) read_part(report.body, reports_.instances);
      if (report.from == ChildKind::checkers) read_part(report.body, reports_.services);
      return on_answer(child);
    case ReportKind::parent_status: read_part(report.body, reports_.parent); return on_answer(parent_report);
    case ReportKind::problems: return read_part(report.body, reports_.problems[child]);
    case ReportKind::json_dump: return finish_dump(report.body);
    case ReportKind::events:
      if (on_events_) on_events_(report.body);
      return;
    case ReportKind::outdated: outdated_ = true; return dump_.reset();
    case ReportKind::recording:
    case ReportKind::newer_events: return;
  }
}

void Collector::on_answer(const std::string &process) {
  reports_.processes[process] = {base::Clock::now(), false};
  if (!asking_) return;
  if (is_complete(true)) return finish();
  if (is_complete(false)) limit(silent_process_timeout);
}

void Collector::collect_dump(DumpDone done) {
  if (dump_ && base::Clock::now() - dumped_ < dump_cache_time) return done(dump_);
  waiting_for_dump_.push_back(std::move(done));
  if (waiting_for_dump_.size() > 1) return;
  ask_parent({ReportKind::json_dump});
  lifeline_.call_after(dump_limit_, reply_timeout, [this] { finish_dump(std::nullopt); });
}

void Collector::finish_dump(const std::optional<std::string> &text) {
  dump_limit_.cancel();
  dump_ = text;
  dumped_ = base::Clock::now();
  for (const auto &done : std::exchange(waiting_for_dump_, {})) done(text);
}

/// The parent's report lists the processes to wait for.
bool Collector::is_complete(bool all) const {
  if (!answered(reports_.processes.at(parent_report))) return false;
  return std::ranges::all_of(reports_.parent.processes, [&](const ProcessReport &process) {
    if (!process.started) return true;
    const auto found = reports_.processes.find(process.name);
    if (found == reports_.processes.end()) return false;
    return answered(found->second) || (!all && found->second.silent);
  });
}

void Collector::limit(base::Duration time) {
  lifeline_.call_after(limit_, time, [this] {
    if (asking_) finish();
  });
}

void Collector::finish() {
  asking_ = false;
  ++generation_;
  finished_ = base::Clock::now();
  limit_.cancel();
  for (const auto &process : reports_.parent.processes) reports_.processes[process.name];
  for (auto &[name, process] : reports_.processes) process.silent = !answered(process);
  for (const auto &done : std::exchange(waiting_, {})) done(reports_);
  ask_after_command();
}

}  // namespace sempervivum::daemon
