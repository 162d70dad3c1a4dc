// The parent's reloads: from the signal to the last child's answer.

#include <fmt/format.h>
#include <signal.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "daemon/config/configuration.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/process/supervisor.hpp"
#include "daemon/status/json.hpp"

namespace sempervivum::daemon {
namespace {

/// For disks and name services that hang: then the next reload may try.
constexpr std::chrono::minutes longest_reading{1};
/// For a child to answer: one that is mute for so long serves nobody. In rounds, so that a
/// pause of the whole machine counts as one.
constexpr std::chrono::seconds answer_round{10};
constexpr int answer_rounds = 6;

/// For disks and name services that hang.
constexpr std::chrono::seconds longest_preview{30};

}  // namespace

void Supervisor::request_reload(ReloadRule rule) {
  if (stopping_) return;
  if (!reading_.busy() && !candidate_) return begin_reload(rule);
  // A signal must not be lost because a strict request shares its reload.
  if (queued_rule_ != ReloadRule::tolerant) queued_rule_ = rule;
  log_.info("Reload requested while one is in progress: queued");
}

void Supervisor::begin_reload(ReloadRule rule) {
  rule_ = rule;
  const auto begun = reading_.begin(longest_reading);
  log_.info(messages::reloading);
  manager_.reloading();
  note_reload_begin();
  if (begun) return;
  log_.error(messages::reload_failed, begun.error().message());
  welcome_next(false);
}

void Supervisor::welcome_next(bool taken) {
  manager_.ready();
  note_reload_end(taken);
  if (const auto rule = std::exchange(queued_rule_, std::nullopt)) begin_reload(*rule);
}

void Supervisor::take_reading(ConfigReading::Result loaded) {
  if (!loaded) log_.error(messages::reload_failed, loaded.error());
  if (loaded)
    for (const auto &line : loaded->lines) log_.write(line.severity, "{}", line.text);
  if (!loaded || !acceptable(*loaded)) return welcome_next(false);
  candidate_ = std::move(loaded->configuration);
  distribute();
}

bool Supervisor::acceptable(const LoadedConfiguration &loaded) {
  const auto reason = reason_to_refuse(running(), loaded, rule_);
  if (!reason.empty()) log_.error("{}", reason);
  return reason.empty();
}

/// Has all children take the candidate.
void Supervisor::distribute() {
  course_.begin();
  auto &configuration = *candidate_;
  configuration.names.learn(names_.known(configuration.config.global));
  warn_if_idle();
  for (const auto &child : children_) {
    bring(*child);
    if (role_ || stopping_) return;
  }
  // It forks, and the children need not wait for that.
  names_.follow(configuration.config.global);
  conclude();
}

void Supervisor::bring(Child &child) {
  if (!needs(child.kind)) return retire(child);
  if (child.running() && child.configuration == candidate_) return;
  course_.ask(child.kind);
  // One that is about to end is started anew when it has ended.
  if (child.retired && child.running()) return;
  if (child.running()) return tell(child);
  child.timer.cancel();
  spawn(child);
}

void Supervisor::tell(Child &child) {
  const auto &configuration = *candidate_;
  auto file = memory_file("keepalived.conf", configuration.snapshot);
  auto names = names_.known(configuration.config.global).serialise();
  if (file && child.channel->send({ControlMessage::Kind::reload, std::move(names), std::move(*file)}))
    return expect_answer(child, answer_rounds);
  const int error = file ? errno : file.error().code;
  // It has died, and we are about to hear of it.
  if (error == EPIPE || error == ECONNRESET) return;
  log_.error(messages::reload_failed, fmt::format("the {} child process cannot be told: {}", child.facts().name,
                                                  std::generic_category().message(error)));
  course_.answer(child.kind, false);
}

void Supervisor::expect_answer(Child &child, int rounds) {
  lifeline_.call_after(child.timer, answer_round, [this, &child, rounds] {
    if (!child.running()) return;
    if (rounds > 1) return expect_answer(child, rounds - 1);
    log_.error(messages::child_hangs, child.facts().name, child.pid, (answer_rounds * answer_round).count());
    kill(child.pid, SIGKILL);
  });
}

void Supervisor::retire(Child &child) {
  child.timer.cancel();
  if (!child.running() || std::exchange(child.retired, true)) return;
  kill(child.pid, SIGTERM);
  lifeline_.call_after(child.timer, child_wait(), [this, &child] {
    if (child.running()) end_by_force(child);
  });
}

/// A child has taken the candidate, or says why not.
void Supervisor::answer(Child &child, const std::string &failure) {
  if (!candidate_) return;
  if (!child.retired) child.timer.cancel();
  if (failure.empty()) child.configuration = candidate_;
  if (!failure.empty()) log_.error(messages::reload_failed, failure);
  course_.answer(child.kind, failure.empty());
  conclude();
}

/// Whether the death of a child was a matter of the reload.
bool Supervisor::restart_in_reload(Child &child, pid_t died, bool permanent) {
  if (!candidate_) return false;
  if (going_back_) {
    course_.answer(child.kind, false);
    conclude();
    return false;
  }
  if (course_.survives(child.kind, permanent)) {
    log_.error(messages::child_respawning, child.facts().name, died);
    spawn(child);
    return true;
  }
  log_.error(messages::reload_failed,
             fmt::format("the {} child process ends with the new configuration", child.facts().name));
  conclude();
  return true;
}

void Supervisor::conclude() {
  if (stopping_) return;
  switch (course_.verdict()) {
    case ReloadCourse::Verdict::open: return;
    case ReloadCourse::Verdict::taken: return end_reload();
    case ReloadCourse::Verdict::refused: return going_back_ ? end_reload() : go_back();
  }
}

/// Who has taken the candidate takes the accepted configuration again.
void Supervisor::go_back() {
  going_back_ = true;
  candidate_ = accepted_;
  distribute();
}

void Supervisor::end_reload() {
  accepted_ = std::exchange(candidate_, nullptr);
  accepted_->proven = true;
  drop_server_orders();
  trim_heap_later();
  const bool taken = !std::exchange(going_back_, false);
  reloads_.skipped_errors = new_mistakes(first_mistakes_, running().mistakes);
  if (taken) log_.info(messages::reload_complete);
  reload_clock_.follow(running().config.global.files);
  take_names();
  welcome_next(taken);
}

/// Name servers have told something new.
void Supervisor::take_names() {
  auto &configuration = *upcoming();
  const auto known = names_.known(configuration.config.global);
  configuration.names.learn(known);
  for (const auto &child : children_)
    if (child->running()) child->channel->send({ControlMessage::Kind::names, known.serialise()});
}

void Supervisor::preview(const HttpRequest &request, HttpServer::Respond respond) {
  const auto body = read_json(request.body);
  const std::string file{text_of(as_object(body), "file")};
  auto answer = [respond = std::move(respond)](std::optional<std::string> told) {
    if (!told) return respond({503, "the file could not be read in time\n"});
    respond({200, std::move(*told), "application/json"});
  };
  const auto number = ++last_preview_;
  auto begun = SideProcess::begin(
      io_, [this, file, rule = reload_rule(request)] { return preview_(running(), file, rule); }, longest_preview,
      [this, number, answer](std::optional<std::string> told) {
        previews_.erase(number);
        answer(std::move(told));
      });
  if (!begun) return answer(std::nullopt);
  previews_.emplace(number, std::move(*begun));
}

}  // namespace sempervivum::daemon
