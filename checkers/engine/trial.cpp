#include "checkers/engine/trial.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <optional>
#include <thread>
#include <utility>

#include "base/format.hpp"
#include "checkers/probes/ping_probe.hpp"
#include "checkers/service/real_server_weight.hpp"
#include "event/file_watch.hpp"
#include "event/messages.hpp"

namespace sempervivum::checkers {
namespace {

/// The pause between two urls, which a server's rate limit may need. The daemon's own is too long for an operator.
constexpr base::Duration max_pause_between_pages = std::chrono::seconds{1};

class Recorder final : public ProbeTrace {
 public:
  explicit Recorder(Trial &trial) : trial_{trial} {}

  void on_sent(std::string_view bytes) override { record(true, bytes); }
  void on_received(std::string_view bytes) override { record(false, bytes); }

 private:
  void record(bool ours, std::string_view bytes) {
    auto &lines = trial_.dialogue;
    if (lines.empty() || lines.back().ours != ours) lines.push_back({ours, {}});
    auto &recorded = lines.back().bytes;
    recorded += bytes.substr(0, max_bytes - std::min(max_bytes, recorded.size()));
  }

  Trial &trial_;
};

class Listener final : public ProbeListener {
 public:
  explicit Listener(boost::asio::io_context &loop) : loop_{loop} {}

  void on_result(Outcome outcome, base::Instant) override {
    result = std::move(outcome);
    loop_.stop();
  }

  std::optional<Outcome> result;

 private:
  boost::asio::io_context &loop_;
};

Outcome run_probe(const CheckPlan &plan, const ProbeTools &tools, std::size_t page) {
  Listener listener{tools.loop};
  const std::shared_ptr<const CheckPlan> borrowed{std::shared_ptr<void>{}, &plan};
  const RunningProbe running{borrowed, tools, listener, page};
  tools.loop.run();
  tools.loop.restart();
  return listener.result.value_or(untried("no answer"));
}

/// Runs the probes of one round until one does not pass, and adds the pauses between them to `paused`.
Outcome run_round(const CheckPlan &plan, const ProbeTools &tools, base::Duration &paused) {
  const auto pause = std::min(plan.verdict.delay_loop, max_pause_between_pages);
  auto outcome = run_probe(plan, tools, 0);
  for (std::size_t page = 1; page < round_of(plan.probe).size && outcome.kind == Outcome::Kind::good; ++page) {
    std::this_thread::sleep_for(pause);
    paused += pause;
    outcome = run_probe(plan, tools, page);
  }
  return outcome;
}

/// Evaluates the tracked file. Like the daemon, it reads only the beginning and treats a missing file as 0.
Outcome read_file(const FileProbe &plan, ProbeTrace &trace) {
  if (access(plan.path.c_str(), R_OK) != 0 && errno != ENOENT) return untried("cannot read " + plan.path);
  // The daemon does not track a file whose directory is missing.
  if (access(plan.path.substr(0, plan.path.rfind('/') + 1).c_str(), F_OK) != 0) return good();
  const auto content = event::read_file_start(plan.path);
  trace.on_received(content);
  const auto number = event::file_number(content);
  if (!number) return untried(base::format(event::messages::file_bad_number, event::printable(content), plan.path));
  const auto effect = file_effect(*number, plan.weight);
  if (!effect.up) return bad(base::format("the value of tracked file {} marks the server down", plan.name));
  return {Outcome::Kind::good, {}, Contribution{effect.contribution}};
}

}  // namespace

Trial try_check(const CheckPlan &plan, base::ScriptRunner &runner, boost::asio::io_context &loop, PageFetcher &pages) {
  Trial trial;
  Recorder recorder{trial};
  const auto begin = base::Clock::now();
  base::Duration paused{0};
  const bool pings = std::holds_alternative<PingProbe>(plan.probe);
  const auto permission = pings ? std::optional{PingPermission::get()} : std::nullopt;
  if (const auto *file = std::get_if<FileProbe>(&plan.probe))
    trial.outcome = read_file(*file, recorder);
  else if (std::holds_alternative<BfdProbe>(plan.probe))
    trial.outcome = untried("only the daemon runs the BFD session; see keepalivedctl servers for its result");
  else
    trial.outcome = run_round(plan, {loop, runner, pages, &recorder}, paused);
  trial.taken = base::Clock::now() - begin - paused;
  return trial;
}

}  // namespace sempervivum::checkers
