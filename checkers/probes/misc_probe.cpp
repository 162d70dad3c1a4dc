#include "checkers/probes/misc_probe.hpp"

#include <boost/asio/async_result.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/format.hpp"
#include "base/system_error.hpp"

namespace sempervivum::checkers {
namespace {

namespace asio = boost::asio;

constexpr int first_weight_status = 2;

Outcome weighed(Contribution contribution) { return {Outcome::Kind::good, {}, contribution}; }

Outcome unrunnable(const base::RunResult &result) {
  auto outcome = untried("the script cannot be run: " + base::why_not_run(result));
  outcome.is_unrunnable = true;
  return outcome;
}

asio::awaitable<base::RunResult> run(const MiscProbe &plan, ProbeTools tools) {
  const auto start = [&plan, tools](auto handler) {
    auto held = std::make_shared<decltype(handler)>(std::move(handler));
    tools.runner.run(*plan.command, plan.timeout, [held](const base::RunResult &result) { (*held)(result); });
  };
  co_return co_await asio::async_initiate<const asio::use_awaitable_t<>, void(base::RunResult)>(start,
                                                                                                asio::use_awaitable);
}

}  // namespace

Outcome evaluate_misc(const base::RunResult &result, bool dynamic) {
  if (result.lacked_resources()) return postponed("could not be started: " + base::errno_text(result.code));
  switch (result.kind) {
    case base::RunResult::Kind::exited: break;
    case base::RunResult::Kind::signalled:
      return bad(base::format("due to signal {}", result.code), FailureKind::signal, result.code);
    case base::RunResult::Kind::timed_out: return bad("timed out", FailureKind::timeout);
    case base::RunResult::Kind::not_started:
    case base::RunResult::Kind::excused:
    case base::RunResult::Kind::shell_failed: return unrunnable(result);
  }
  if (result.code == 0) return dynamic ? weighed({}) : good();
  if (dynamic && result.code >= first_weight_status) return weighed({result.code - first_weight_status, true});
  return bad(base::format("exited with status {}", result.code), FailureKind::exit_status, result.code);
}

Probing probe(const MiscProbe &plan, ProbeTools tools) {
  const auto began = base::seconds_since_1970();
  // NOLINTNEXTLINE(clang-analyzer-core.NullDereference): the analyzer misses the coroutine frame's set-up
  const auto result = co_await run(plan, tools);
  auto outcome = evaluate_misc(result, plan.dynamic);
  outcome.script.made() = {began, result.kind == base::RunResult::Kind::exited ? result.code : 0};
  co_return outcome;
}

}  // namespace sempervivum::checkers
