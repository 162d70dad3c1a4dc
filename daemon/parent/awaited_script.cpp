#include "daemon/parent/awaited_script.hpp"

#include <signal.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <functional>
#include <stdexcept>
#include <string>

#include "base/descriptor.hpp"
#include "base/format.hpp"
#include "base/retry.hpp"
#include "daemon/host/stop_signal.hpp"
#include "daemon/scripts/script_runner.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {
namespace {

std::string describe_script_end(const base::RunResult &result) {
  using Kind = base::RunResult::Kind;
  switch (result.kind) {
    case Kind::exited: return base::format("exited with status {}", result.code);
    case Kind::signalled: return base::format("was ended by signal {}", result.code);
    case Kind::timed_out: return base::format("timed out and ended with signal {}", result.code);
    case Kind::not_started:
    case Kind::excused:
    case Kind::shell_failed: return "could not be run: " + base::why_not_run(result);
  }
  return {};
}

}  // namespace

Shortage run_and_wait(std::string_view what, const parser::OptionalCommand &script,
                      const std::optional<base::Duration> &timeout, const Configuration &configuration,
                      base::Log log) try {
  const auto command = script ? configuration.commands.find(*script, std::nullopt) : std::nullopt;
  if (!command) return std::nullopt;
  boost::asio::io_context io{1};
  if (const auto prepared = base::prepare_loop(io); !prepared) return prepared.error().message();
  ScriptRunner runner{io};
  runner.starter().configure(configuration.config.global.enable_script_security);
  const auto limit = timeout.value_or(default_script_timeout);
  const auto last_start = base::Clock::now() + limit;
  std::function<void()> start;
  base::Retry retry{io, [&start] { start(); }};
  start = [&] {
    runner.run(*command, limit, [&](const base::RunResult &result) {
      if (result.lacked_resources() && base::Clock::now() < last_start) return retry.schedule();
      if (!result.ok()) log.warning("{} {} {}", what, command->path, describe_script_end(result));
      io.stop();
    });
  };
  const auto on_sigterm = [&io, log](const signalfd_siginfo &info) {
    log_stop_signal(log, SIGTERM, static_cast<pid_t>(info.ssi_pid), info.ssi_uid);
    io.stop();
    kill(getpid(), SIGTERM);  // stays pending for the next watcher
  };
  constexpr std::array end{SIGTERM};
  const event::SignalWatcher sigterm_watcher{io, end, on_sigterm};
  start();
  io.run();
  return std::nullopt;
} catch (const std::runtime_error &error) {
  return error.what();
}

}  // namespace sempervivum::daemon
