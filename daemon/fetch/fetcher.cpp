#include "daemon/fetch/fetcher.hpp"

#include <string.h>

#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/process.hpp"
#include "checkers/probes/http_fetch.hpp"

namespace sempervivum::daemon {
namespace {

using checkers::Outcome;
using Loss = FetchProcess::Loss;

/// After so many failed starts the program is taken to be unloadable, as when a library has been removed.
constexpr unsigned failures_until_no_exec = 3;

/// Identifies the probes that ask the same server for the same page.
std::string subject_of(const checkers::PageOrder &order) {
  const auto &target = order.plan->target;
  return base::format("{} {} {} {}", target.address.to_string(), target.port, order.page().host, order.page().path);
}

std::string_view loss_text(Loss loss) {
  if (loss == Loss::died) return "has died";
  return loss == Loss::hangs ? "has stopped answering" : "has sent an invalid message";
}

/// A costly pattern may take that long for the page of a healthy server too.
Outcome outcome_of_cause(const checkers::PageOrder &order, Loss loss) {
  if (loss != Loss::hangs) return checkers::bad("the answer crashes the fetch process");
  if (order.page().regex) return checkers::untried("the answer, or the search for `regex`, hangs the fetch process");
  return checkers::bad("the answer hangs the fetch process");
}

std::string end_text(const base::RunResult &result) {
  if (result.kind == base::RunResult::Kind::exited) return base::format("has exited with status {}", result.code);
  return base::format("was killed by signal {} ({})", result.code, strsignal(result.code));
}

}  // namespace

void Fetcher::configure(std::optional<checkers::FetchSetup> setup) {
  causes_.clear();
  if (setup == setup_) return;
  setup_ = std::move(setup);
  std::vector<FetchId> interrupted;
  for (auto *slot : {&shared_, &isolated_})
    if (const auto process = std::move(*slot)) interrupted.append_range(process->in_flight());
  restart_.reset();
  if (!setup_) {
    cannot_start_ = false;
    jobs_.clear();
    suspects_ = {};
    failure_.reset();
    return;
  }
  start(shared_);
  for (const auto id : interrupted) connect(id);
}

void Fetcher::fetch(checkers::PageOrder order, Done done) {
  const bool is_known_cause = !causes_.empty() && causes_.contains(subject_of(order));
  const auto id = ++last_id_;
  auto &job = jobs_.emplace(id, Job{std::move(order), std::move(done)}).first->second;
  if (!is_known_cause) return connect(id);
  job.suspicion = known_cause;
  suspects_.add(id, known_cause);
  admit_suspects();
}

void Fetcher::add_problems(base::Problems &problems) const {
  if (shared_ && shared_->is_silent())
    problems.warn(base::ProblemKind::fetch_failed, "the fetch process does not answer, so web checks wait");
  else if (failure_ && base::Clock::now() - failure_->at < failure_memory)
    problems.warn(base::ProblemKind::fetch_failed, failure_->text);
}

// The way of a probe.

void Fetcher::connect(FetchId id) {
  checkers::connect_for_page(io_, jobs_.at(id).order.plan->target,
                             lifeline_.guard([this, id](checkers::Connection connection) {
                               if (!jobs_.contains(id)) return;
                               if (!connection) return finish(id, std::move(connection.error()));
                               submit(id, std::move(*connection));
                             }));
}

void Fetcher::submit(FetchId id, base::UniqueFd socket) {
  const auto &job = jobs_.at(id);
  if (job.order.plan->tls && !setup_->uses_tls) return finish(id, checkers::untried("a reload has removed the check"));
  auto &slot = job.suspicion ? isolated_ : shared_;
  if (!cannot_start_ || !restart_.is_pending()) start(slot);
  if (!slot) return finish(id, checkers::postponed(failure_->text));
  slot->submit(id, job.order, std::move(socket));
}

void Fetcher::finish(FetchId id, Outcome outcome) {
  const auto job = jobs_.extract(id);
  if (job.mapped().suspicion) {
    suspects_.release(id);
    admit_suspects();
  }
  job.mapped().done(std::move(outcome));
}

void Fetcher::admit_suspects() {
  if (!suspects_.is_any_running()) isolated_.reset();
  while (const auto id = suspects_.admit()) connect(*id);
}

void Fetcher::on_answer(FetchAnswer answer, bool was_delayed) {
  if (shared_) restart_.reset();
  auto &job = jobs_.at(answer.id);
  if (was_delayed && answer.outcome.kind == Outcome::Kind::bad && !std::exchange(job.is_repeated_for_delay, true))
    return connect(answer.id);
  if (job.suspicion) causes_.erase(subject_of(job.order));
  if (job.order.trace != nullptr && !answer.received.empty()) job.order.trace->on_received(answer.received);
  // A server may refuse a client without the right certificate in any way: by an alert, a status or another page.
  if (setup_->lacks_file && job.order.plan->tls && answer.outcome.kind == Outcome::Kind::bad)
    return finish(answer.id,
                  checkers::untried("a file of the SSL block is not loaded, which may cause: " + answer.outcome.why));
  finish(answer.id, std::move(answer.outcome));
}

// The processes.

void Fetcher::start(Slot &slot) {
  if (slot) return;
  const auto origin = unexplained_failures_ < failures_until_no_exec ? FetchOrigin::executed : FetchOrigin::forked;
  auto started = FetchProcess::start(
      io_, *setup_, origin, reaper_,
      {.ready = [this](const FetchReady &ready) { on_ready(ready); },
       .answered = [this](FetchAnswer answer, bool was_delayed) { on_answer(std::move(answer), was_delayed); },
       .lost = [this, &slot](Loss loss) { on_loss(slot, loss); }});
  if (started)
    slot = std::move(*started);
  else
    on_failed_start(started.error().message());
}

void Fetcher::on_ready(const FetchReady &ready) {
  if (std::exchange(cannot_start_, false)) failure_->text = "the fetch process could not start within the last minute";
  unexplained_failures_ = 0;
  const auto log_once = [this](base::Severity severity, std::string_view text) {
    if (logged_once_.insert(text).second) log_.write(severity, "The fetch process {}", text);
  };
  if (!ready.confinement.has_filter)
    log_once(base::Severity::warning, "runs without a seccomp filter, because this kernel or architecture has none");
  if (ready.confinement.is_root) log_once(base::Severity::info, "may not change its user, so it runs as root");
  if (ready.origin == FetchOrigin::denied)
    log_once(base::Severity::warning,
             "cannot execute /proc/self/exe (permission denied), so it has a copy of the configuration's secrets");
  if (ready.origin == FetchOrigin::forked)
    log_once(base::Severity::warning, "cannot execute /proc/self/exe, so it has a copy of the configuration's secrets");
}

void Fetcher::on_failed_start(const std::string &cause) {
  if (!std::exchange(cannot_start_, true)) log_.error("Cannot start the fetch process for web checks: {}", cause);
  failure_ = {"the fetch process cannot start: " + cause, base::Clock::now()};
  restart_.schedule();
}

void Fetcher::on_loss(Slot &slot, Loss loss) {
  const auto lost = std::move(slot);
  const auto in_flight = lost->in_flight();
  const bool is_shared = &slot == &shared_;
  // The check of a server that is known to be the cause has logged its own failure.
  if ((is_shared || !lost->is_ready()) && !cannot_start_) log_loss(*lost, loss);
  if (lost->is_ready())
    failure_ = {base::format("the fetch process {} within the last minute", loss_text(loss)), base::Clock::now()};
  else
    on_failed_start(base::format("it {}", loss_text(loss)));
  if (is_shared) restart_.schedule();
  const auto postponed = checkers::postponed(failure_->text);
  const bool has_resources = base::probe_for_loading().has_value();
  if (has_resources && !lost->is_ready()) ++unexplained_failures_;
  for (const auto id : in_flight)
    if (has_resources && lost->is_ready())
      suspect(id, in_flight.size(), loss);
    else
      finish(id, postponed);
  admit_suspects();
}

void Fetcher::suspect(FetchId id, std::size_t in_flight, Loss loss) {
  auto &job = jobs_.at(id);
  job.suspicion = after_crash(job.suspicion, in_flight);
  if (!job.suspicion->is_proven()) {
    suspects_.release(id);
    return suspects_.add(id, *job.suspicion);
  }
  causes_.insert(subject_of(job.order));
  finish(id, outcome_of_cause(job.order, loss));
}

void Fetcher::log_loss(FetchProcess &process, Loss loss) {
  const auto write = [log = log_, pid = process.pid()](std::string_view what) {
    log.warning("The fetch process({}) {}: replacing it", pid, what);
  };
  if (loss == Loss::died)
    process.when_collected([write](const base::RunResult &result) { write(end_text(result)); });
  else
    write(loss_text(loss));
}

}  // namespace sempervivum::daemon
