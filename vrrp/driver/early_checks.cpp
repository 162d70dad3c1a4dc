#include "vrrp/driver/early_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "base/line_limit.hpp"
#include "parser/model/early_runs.hpp"

namespace sempervivum::vrrp {
namespace {

/// The runs of a series, counted from its beginning.
constexpr std::array series_offsets{std::chrono::milliseconds{0}, std::chrono::milliseconds{50},
                                    std::chrono::milliseconds{150}, std::chrono::milliseconds{400}};

}  // namespace

void EarlyChecks::note_state(base::Instant now) {
  masters_outdated_ = true;
  input_at_ = now;
}

void EarlyChecks::note_reload(base::Instant now) {
  backups_.clear();
  note_state(now);
}

void EarlyChecks::request(InstanceDriver &instance, base::Instant now) {
  backups_.push_back(&instance);
  input_at_ = now;
}

void EarlyChecks::note_result(base::Instant now) {
  if (!backups_.empty()) input_at_ = now;
}

std::optional<base::Instant> EarlyChecks::Series::deadline() const {
  return next < series_offsets.size() ? std::optional{began + series_offsets[next]} : std::nullopt;
}

std::optional<base::Instant> EarlyChecks::deadline() const {
  auto first = input_at_.value_or(never);
  if (ports_) first = std::min(first, ports_->deadline().value_or(never));
  for (const auto &[script, series] : series_) first = std::min(first, series.deadline().value_or(never));
  return first == never ? std::nullopt : std::optional{first};
}

void EarlyChecks::update(base::Instant now) {
  input_at_.reset();
  const bool has_new_master = std::exchange(masters_outdated_, false) && find_masters();
  watch_ports(has_new_master, now);
  for (auto &[script, series] : series_) continue_series(script, series, now);
  for (auto *backup : std::exchange(backups_, {}))
    if (!serve(*backup, now)) backups_.push_back(backup);
}

/// Returns whether an instance that tracks a script has become master.
bool EarlyChecks::find_masters() {
  const auto before = std::exchange(masters_, {});
  scripts_.clear();
  for (const auto *instance : site_.instances()) {
    if (instance->router().state() != State::master) continue;
    for (const auto &script : instance->plan().scripts) {
      masters_.insert(instance->plan().name);
      scripts_.try_emplace(script.name, instance->plan().name);
    }
  }
  std::erase_if(series_, [this](const auto &entry) { return !scripts_.contains(entry.first); });
  return !std::ranges::includes(before, masters_);
}

// Without a list, what is known of the ports is stale: the watch begins anew with the next list.
void EarlyChecks::watch_ports(bool has_new_master, base::Instant now) {
  if (masters_.empty()) return ports_.reset();
  auto open = site_.ports();
  if (!ports_ || !open) ports_.emplace(grace_);
  if (!open) return;
  const auto closed = ports_->update(std::move(*open), now);
  if (has_new_master) ports_->count_all();
  if (!closed.empty()) begin_series(closed, now);
}

void EarlyChecks::begin_series(const std::vector<ListeningPort> &closed, base::Instant now) {
  std::map<std::string, std::vector<std::string>> by_instance;
  for (const auto &[script, instance] : scripts_) {
    const auto state = site_.script(script);
    if (state.verdict != Verdict::good || state.interval > parser::longest_early_interval) continue;
    if (const auto last = series_.find(script); last != series_.end() && now < last->second.began + state.interval)
      continue;
    series_[script] = {.ports = closed, .began = now};
    by_instance[instance].push_back(script);
  }
  const auto port = closed.front().number;
  if (by_instance.empty() || !may_report(port, now)) return;
  for (const auto &[instance, scripts] : by_instance)
    site_.report(instance, fmt::format("port {} has been closed for {:g} s: running {} now", port,
                                       base::in_seconds(grace_), fmt::join(scripts, ", ")));
}

bool EarlyChecks::may_report(std::uint16_t port, base::Instant now) {
  std::erase_if(reported_, [now](const auto &entry) { return now - entry.second >= base::LineLimit::period; });
  return reported_.try_emplace(port, now).second;
}

void EarlyChecks::continue_series(const std::string &script, Series &series, base::Instant now) const {
  if (series.deadline().value_or(never) > now) return;
  const auto is_open = [this](const ListeningPort &port) { return ports_->is_open(port); };
  if (site_.script(script).verdict != Verdict::good || std::ranges::all_of(series.ports, is_open)) {
    series.next = series_offsets.size();
    return;
  }
  while (series.deadline().value_or(never) <= now) ++series.next;
  site_.run(script, now);
}

/// Runs the scripts that have no fresh result, and returns whether the request has ended. A script that already fails
/// is not run, because extra runs would cut its `rise` or `fall` short.
bool EarlyChecks::serve(InstanceDriver &backup, base::Instant now) const {
  const auto since = backup.router().scripts_wanted_at();
  if (!since) return true;
  bool all_pass = true;
  bool all_fresh = true;
  for (const auto &tracked : backup.plan().scripts) {
    const auto state = site_.script(tracked.name);
    if (state.verdict != (tracked.reverse ? Verdict::bad : Verdict::good)) {
      all_pass = false;
    } else if (state.result_from < *since) {
      all_fresh = false;
      site_.run(tracked.name, now);
    }
  }
  if (all_fresh && all_pass) backup.apply({.what = RouterInput::What::scripts_pass, .at = now});
  return all_fresh;
}

}  // namespace sempervivum::vrrp
