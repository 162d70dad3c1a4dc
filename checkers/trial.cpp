#include "checkers/trial.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <optional>
#include <utility>

#include "checkers/probes/ping_probe.hpp"
#include "checkers/real_server_weight.hpp"
#include "event/file_watch.hpp"
#include "event/messages.hpp"

namespace sempervivum::checkers {
namespace {

/// Of each side's word in a turn; a page may be long.
constexpr std::size_t longest_line = std::size_t{16} * 1024;

class Recorder final : public Witness {
 public:
  explicit Recorder(Trial &trial) : trial_{trial} {}

  void note_sent(std::string_view bytes) override { note(true, bytes); }
  void note_received(std::string_view bytes) override { note(false, bytes); }

 private:
  void note(bool ours, std::string_view bytes) {
    auto &lines = trial_.dialogue;
    if (lines.empty() || lines.back().ours != ours) lines.push_back({ours, {}});
    auto &said = lines.back().bytes;
    said += bytes.substr(0, longest_line - std::min(longest_line, said.size()));
  }

  Trial &trial_;
};

class Listener final : public Asker {
 public:
  explicit Listener(boost::asio::io_context &loop) : loop_{loop} {}

  void hear(Outcome outcome, base::Instant) override {
    heard = std::move(outcome);
    loop_.stop();
  }

  std::optional<Outcome> heard;

 private:
  boost::asio::io_context &loop_;
};

Outcome run(const CheckPlan &plan, const ProbeTools &tools) {
  Listener listener{tools.loop};
  const std::shared_ptr<const CheckPlan> borrowed{std::shared_ptr<void>{}, &plan};
  const RunningProbe running{borrowed, tools, listener};
  tools.loop.run();
  return listener.heard.value_or(untried("no answer"));
}

/// What the file says now; like the daemon, this reads its beginning and takes an absent file for 0.
Outcome read_file(const FileProbe &plan, Witness &witness) {
  if (access(plan.path.c_str(), R_OK) != 0 && errno != ENOENT) return untried("cannot read " + plan.path);
  // The daemon does not track a file whose directory is missing.
  if (access(plan.path.substr(0, plan.path.rfind('/') + 1).c_str(), F_OK) != 0) return good();
  const auto content = event::beginning_of(plan.path);
  witness.note_received(content);
  const auto number = event::file_number(content);
  if (!number) return untried(fmt::format(event::messages::file_bad_number, event::printable(content), plan.path));
  const auto effect = file_effect(*number, plan.weight);
  if (!effect.up) return bad(fmt::format("{} says so", plan.name));
  return {Outcome::Kind::good, {}, Contribution{effect.contribution}};
}

}  // namespace

Trial try_check(const CheckPlan &plan, base::ScriptRunner &runner, boost::asio::io_context &loop, TlsContext &tls) {
  Trial trial;
  Recorder recorder{trial};
  const auto begin = base::Clock::now();
  const bool pings = std::holds_alternative<PingProbe>(plan.probe);
  const auto permission = pings ? std::optional{PingPermission::get()} : std::nullopt;
  if (const auto *file = std::get_if<FileProbe>(&plan.probe))
    trial.outcome = read_file(*file, recorder);
  else if (std::holds_alternative<BfdProbe>(plan.probe))
    trial.outcome = untried("BFD's session is the daemon's, which is told when it ends: see keepalivedctl servers");
  else
    trial.outcome = run(plan, {loop, runner, tls, &recorder});
  loop.restart();
  trial.taken = base::Clock::now() - begin;
  return trial;
}

}  // namespace sempervivum::checkers
