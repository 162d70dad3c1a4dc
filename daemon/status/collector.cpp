#include "daemon/status/collector.hpp"

#include <algorithm>

#include "daemon/api/report_names.hpp"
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
              ControlChannel::Callbacks{[this](const ControlMessage &message) { on_message(message); },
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
  ask_parent({});
  limit(reply_timeout);
}

void Collector::on_message(const ControlMessage &message) {
  if (message.kind == ControlMessage::Kind::ask) return parent_.send_latest({ControlMessage::Kind::alive});
  if (message.kind != ControlMessage::Kind::report) return;
  if (message.text == outdated_name) {
    outdated_ = true;
    return dump_.reset();
  }
  const auto &text = message.body;
  if (message.text == events_name) {
    if (on_events_) on_events_(text);
    return;
  }
  if (message.text == json_dump_name) return finish_dump(text);
  if (message.text.starts_with(problems_name))
    return read_part(text, reports_.problems[message.text.substr(problems_name.size())]);
  if (message.text == parent_report) read_part(text, reports_.parent);
  if (message.text == vrrp_child) read_part(text, reports_.instances);
  if (message.text == checkers_child) read_part(text, reports_.services);
  reports_.processes[message.text] = {base::Clock::now(), false};
  if (!asking_) return;
  if (is_complete(true)) return finish();
  if (is_complete(false)) limit(silent_process_timeout);
}

void Collector::collect_dump(DumpDone done) {
  if (dump_ && base::Clock::now() - dumped_ < dump_cache_time) return done(dump_);
  waiting_for_dump_.push_back(std::move(done));
  if (waiting_for_dump_.size() > 1) return;
  ask_parent(json_dump_name);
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
