#include "daemon/parent/reload.hpp"

#include <cerrno>
#include <utility>

#include "base/format.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/log/messages.hpp"

namespace sempervivum::daemon {
namespace {

/// Limits the wait for a disk or name service that hangs, so that the next reload can try again.
constexpr std::chrono::minutes reading_timeout{1};
/// A child that does not answer for this long is killed.
constexpr std::chrono::seconds reload_answer_timeout{60};
constexpr std::chrono::seconds postponement{1};

}  // namespace

Reload::Reload(boost::asio::io_context &io, base::Log log, base::Log transcript, ServiceManager &manager,
               Configurations &configurations, Children &children, Load load, Callbacks callbacks)
    : log_{transcript},
      manager_{manager},
      configurations_{configurations},
      children_{children},
      callbacks_{std::move(callbacks)},
      clock_{io, log, [this] { request(ReloadRule::tolerant); }},
      names_{io, log, [this] { distribute_names(); }},
      reading_{io,
               [this, read = std::move(load)] {
                 return special_load_ ? special_load_(read) : read(configurations_.running(), rule_);
               },
               [this](ConfigReading::Result loaded) { on_loaded(std::move(loaded)); },
               [this](const std::string &cause) { report_delay(cause); }},
      startup_errors_{configurations.running().errors} {}

void Reload::start() {
  const auto &global = configurations_.running().config.global;
  clock_.follow(global.files);
  names_.follow(global);
}

void Reload::request(ReloadRule rule) {
  if (children_.is_stopping()) return;
  callbacks_.requested();
  if (!is_busy()) return begin(rule);
  // A signal must not be lost because a stricter request shares its reload.
  queued_rule_ = std::max(queued_rule_.value_or(rule), rule);
  log_.info("Reload requested while one is in progress: queued");
}

void Reload::begin_special(ReloadRule rule, SpecialLoad load) {
  if (!children_.is_stopping()) begin(rule, std::move(load));
}

void Reload::begin(ReloadRule rule, SpecialLoad load) {
  rule_ = rule;
  special_load_ = std::move(load);
  failure_.reset();
  is_delay_reported_ = false;
  log_.info(messages::reloading);
  manager_.reloading();
  callbacks_.began();
  reading_.begin(reading_timeout);
}

void Reload::report_delay(const std::string &cause) {
  if (std::exchange(is_delay_reported_, true)) return;
  log_.warning(messages::reload_delayed, cause);
  callbacks_.delayed(cause);
}

void Reload::abandon() {
  const bool was_pending = is_busy();
  reading_.abandon();
  queued_rule_.reset();
  if (!was_pending) return;
  log_.warning("{}", reload_cancelled_line);
  callbacks_.ended("the daemon stops");
}

void Reload::record_failure(const std::string &cause) {
  log_.error(messages::reload_failed, cause);
  if (!failure_) failure_ = cause;
}

void Reload::finish() {
  manager_.ready();
  // The callback may begin an undo, which resets `failure_`.
  callbacks_.ended(std::exchange(failure_, std::nullopt));
  if (const auto rule = std::exchange(queued_rule_, std::nullopt)) begin(*rule);
}

void Reload::on_loaded(ConfigReading::Result loaded) {
  if (!loaded) {
    record_failure(loaded.error());
    return finish();
  }
  for (const auto &line : loaded->lines) log_.write(line.severity, "{}", line.text);
  if (const auto refusal = reason_to_refuse(configurations_.running(), *loaded, rule_)) {
    log_.error("{}", refusal->line);
    failure_ = refusal->cause;
    return finish();
  }
  configurations_.candidate = std::move(loaded->configuration);
  callbacks_.applying();
  distribute();
}

/// Has all children apply the candidate.
void Reload::distribute() {
  progress_.begin();
  auto &configuration = *configurations_.candidate;
  configuration.names.merge(names_.known(configuration.config.global));
  children_.warn_if_idle();
  for (auto &child : children_) update(child);
  // This forks, so it comes after the running children have been notified.
  names_.follow(configuration.config.global);
  conclude();
}

void Reload::update(Child &child) {
  if (!children_.is_needed(child.kind())) return child.decommission(children_.stop_timeout());
  if (child.running() && child.configuration() == configurations_.candidate) return;
  progress_.ask(child.kind());
  // A child that is already exiting is sent nothing. It is started again when it has exited.
  if (child.running()) return send_candidate(child);
  children_.start_soon(child);
}

void Reload::send_candidate(Child &child) {
  const auto &configuration = *configurations_.candidate;
  child.send_reload({.kind = ControlMessage::Kind::reload,
                     .text = names_.known(configuration.config.global).serialise(),
                     .body = configuration.snapshot},
                    reload_answer_timeout);
}

void Reload::on_postponed(Child &child, const std::string &cause) {
  if (!configurations_.candidate || children_.is_stopping() || child.is_decommissioned()) return;
  report_delay(cause);
  child.postpone_reload(postponement, lifeline_.guard([this, &child] {
    if (configurations_.candidate) send_candidate(child);
  }));
}

void Reload::on_answer(Child &child, const std::string &failure) {
  if (!configurations_.candidate) return;
  child.on_reload_answered(failure.empty() ? configurations_.candidate : nullptr);
  if (!failure.empty()) record_failure(failure);
  progress_.answer(child.kind(), failure.empty());
  conclude();
}

bool Reload::on_death(Child &child, pid_t died, bool permanent) {
  if (!configurations_.candidate) return false;
  if (rolling_back_) {
    progress_.answer(child.kind(), false);
    conclude();
    return false;
  }
  if (progress_.survives(child.kind(), permanent)) {
    log_.error(messages::child_respawning, child.facts().name, died);
    children_.start_soon(child);
    return true;
  }
  record_failure(base::format("the {} child process exits when it runs the new configuration", child.facts().name));
  conclude();
  return true;
}

void Reload::conclude() {
  if (children_.is_stopping() || progress_.verdict() == ReloadProgress::Verdict::open) return;
  if (progress_.verdict() == ReloadProgress::Verdict::taken || rolling_back_) return accept_candidate();
  rolling_back_ = true;
  configurations_.candidate = configurations_.accepted;
  distribute();
}

void Reload::accept_candidate() {
  configurations_.accepted = std::exchange(configurations_.candidate, nullptr);
  configurations_.accepted->has_run = true;
  callbacks_.settled();
  if (!std::exchange(rolling_back_, false)) {
    failure_.reset();
    log_.info(messages::reload_complete);
  }
  clock_.follow(configurations_.running().config.global.files);
  distribute_names();
  finish();
}

/// Sends the resolved host names to the children.
void Reload::distribute_names() {
  auto &configuration = *configurations_.upcoming();
  const auto known = names_.known(configuration.config.global);
  configuration.names.merge(known);
  for (const auto &child : children_)
    if (child.running()) child.channel()->send_latest({ControlMessage::Kind::names, known.serialise()});
}

}  // namespace sempervivum::daemon
