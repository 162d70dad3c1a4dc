#include "vrrp/driver/early_checks.hpp"

#include <algorithm>
#include <chrono>

#include "base/format.hpp"
#include "base/line_limit.hpp"
#include "parser/model/early_runs.hpp"

namespace sempervivum::vrrp {
namespace {

/// For this long after its port has closed a process may still exist.
constexpr std::chrono::milliseconds closed_port_series{400};

}  // namespace

void EarlyChecks::on_state_change(base::Instant now) {
  settling_.on_change(now);
  masters_outdated_ = true;
  input_at_ = now;
}

void EarlyChecks::on_reload(base::Instant now) {
  backups_.clear();
  masters_outdated_ = true;
  input_at_ = now;
}

void EarlyChecks::request(InstanceDriver &instance, base::Instant now) {
  backups_.push_back({&instance});
  input_at_ = now;
}

void EarlyChecks::on_script_result(base::Instant now) {
  if (!backups_.empty() || !recoveries_.empty()) input_at_ = now;
}

std::optional<base::Duration> EarlyChecks::poll_interval(std::size_t listeners) const {
  if (!tracks_scripts_) return std::nullopt;
  if (masters_.empty() && recoveries_.empty() && backups_.empty()) return PortWatch::backup_poll_interval;
  return PortWatch::poll_interval(listeners);
}

std::optional<base::Instant> EarlyChecks::deadline() const {
  auto first = input_at_.value_or(never);
  if (ports_) first = std::min(first, ports_->deadline().value_or(never));
  if (!backups_.empty()) first = std::min(first, restart_end_.value_or(never));
  for (const auto &[script, series] : series_) first = std::min(first, series.runs.deadline());
  for (const auto &recovery : recoveries_) first = std::min(first, recovery.restart.deadline());
  return first == never ? std::nullopt : std::optional{first};
}

void EarlyChecks::update(base::Instant now) {
  input_at_.reset();
  const bool has_new_master = std::exchange(masters_outdated_, false) && find_masters();
  watch_ports(has_new_master, now);
  for (auto &[script, series] : series_) continue_series(script, series, now);
  continue_recoveries(now);
  restart_end_ = ports_ ? ports_->restart_end(now) : std::nullopt;
  for (auto backup : std::exchange(backups_, {})) {
    backup.has_restarted = backup.has_restarted || restart_end_;
    if (!serve(backup, now)) backups_.push_back(backup);
  }
}

/// Returns whether an instance that tracks a script has become master.
bool EarlyChecks::find_masters() {
  const auto before = std::exchange(masters_, {});
  scripts_.clear();
  tracks_scripts_ = false;
  for (const auto *instance : callbacks_.instances()) {
    tracks_scripts_ = tracks_scripts_ || !instance->plan().trackers_of(TrackKind::script).empty();
    if (instance->router().state() != State::master) continue;
    for (const auto &script : instance->plan().trackers_of(TrackKind::script)) {
      masters_.insert(instance->plan().name);
      scripts_.try_emplace(script.name, instance->plan().name);
    }
  }
  std::erase_if(series_, [this](const auto &entry) { return !scripts_.contains(entry.first); });
  return !std::ranges::includes(before, masters_);
}

// Without a list, what is known of the ports is stale: the watch begins anew with the next list.
void EarlyChecks::watch_ports(bool has_new_master, base::Instant now) {
  if (!tracks_scripts_) return ports_.reset();
  auto open = callbacks_.ports();
  if (!ports_ || !open) ports_.emplace(grace_);
  if (!open) return;
  const auto closed = ports_->update(std::move(*open), now);
  if (has_new_master) ports_->count_all();
  if (closed.empty()) return;
  const auto notified = callbacks_.notified_until(now);
  if (!notified || !settling_.is_settling(*notified, now)) begin_series(closed, now);
}

void EarlyChecks::begin_series(const std::vector<ListeningPort> &closed, base::Instant now) {
  std::map<std::string, std::vector<std::string>> by_instance;
  for (const auto &[script, instance] : scripts_) {
    const auto state = callbacks_.script(script);
    if (state.verdict != Verdict::good || state.interval > parser::max_early_interval) continue;
    if (const auto last = series_.find(script);
        last != series_.end() && now < last->second.runs.began() + state.interval)
      continue;
    series_.insert_or_assign(script, Series{closed, RunSeries{now, closed_port_series}});
    recoveries_.push_back({RestartRecovery{callbacks_, script, closed, now}, settling_.is_recent(now)});
    by_instance[instance].push_back(script);
  }
  const auto port = closed.front().number;
  if (by_instance.empty() || !may_report(port, now)) return;
  for (const auto &[instance, scripts] : by_instance)
    callbacks_.report(instance, base::format("port {} has been closed for {:g} s: running {} now", port,
                                             base::in_seconds(grace_), base::join(scripts, ", ")));
}

bool EarlyChecks::may_report(std::uint16_t port, base::Instant now) {
  std::erase_if(reported_, [now](const auto &entry) { return now - entry.second >= base::LineLimit::period; });
  return reported_.try_emplace(port, now).second;
}

void EarlyChecks::continue_series(const std::string &script, Series &series, base::Instant now) const {
  if (!series.runs.take(now)) return;
  const auto is_open = [this](const ListeningPort &port) { return ports_->is_open(port); };
  if (callbacks_.script(script).verdict != Verdict::good || std::ranges::all_of(series.ports, is_open))
    return series.runs.end();
  callbacks_.run(script, now);
}

void EarlyChecks::continue_recoveries(base::Instant now) {
  const auto has_ended = [&](const Recovery &recovery) { return !ports_ || recovery.restart.has_ended(now); };
  std::erase_if(recoveries_, has_ended);
  for (auto &[restart, follows_change] : recoveries_) {
    restart.update(*ports_, now);
    if (follows_change && restart.has_reopened()) settling_.on_late_restart();
  }
  std::erase_if(recoveries_, has_ended);
}

/// Runs the scripts that have no fresh result, and returns whether the request has ended. A script that already fails
/// is not run, because extra runs would cut its `rise` or `fall` short.
bool EarlyChecks::serve(const Request &request, base::Instant now) const {
  auto &backup = *request.instance;
  const auto since = backup.router().scripts_wanted_at();
  if (!since) return true;
  const bool may_run = !restart_end_ && callbacks_.notified_until(now) != now;
  bool all_pass = true;
  bool all_fresh = true;
  for (const auto &tracked : backup.plan().trackers_of(TrackKind::script)) {
    const auto state = callbacks_.script(tracked.name);
    if (state.verdict != (tracked.reverse ? Verdict::bad : Verdict::good)) {
      all_pass = false;
    } else if (state.result_from < *since) {
      all_fresh = false;
      if (may_run) callbacks_.run(tracked.name, now);
    }
  }
  if (all_fresh && all_pass && !request.has_restarted) backup.apply(input::ConfirmScripts{}, now);
  return all_fresh;
}

}  // namespace sempervivum::vrrp
