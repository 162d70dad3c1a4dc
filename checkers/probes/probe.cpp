#include "checkers/probes/probe.hpp"

#include <openssl/err.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <cerrno>
#include <exception>
#include <utility>
#include <variant>

#include "base/format.hpp"
#include "base/shortage.hpp"
#include "checkers/probes/page_fetcher.hpp"

namespace sempervivum::checkers {
namespace {

/// Returns the timeout of a network probe, or 0 for the other kinds.
base::Duration timeout_of(const Probe &probe) {
  return std::visit(
      [](const auto &plan) {
        if constexpr (requires { plan.target; })
          return plan.target.timeout;
        else
          return base::Duration{0};
      },
      probe);
}

/// SMTP_CHECK connects, writes twice and reads three replies.
constexpr int max_protocol_steps = 6;
/// For an answer that arrives in many pieces.
constexpr base::Duration slow_answer_allowance = std::chrono::minutes{1};

}  // namespace

Outcome explained(Outcome outcome, std::string_view text) {
  outcome.explanation = std::min(outcome.explanation, outcome.why.size());
  outcome.why += outcome.why.ends_with('.') ? " " : "; ";
  outcome.why += text;
  return outcome;
}

Outcome timed_out(std::string why, base::Duration limit) {
  return explained(bad(std::move(why), FailureKind::timeout),
                   base::format("connect_timeout allows {:g} s for each step", base::in_seconds(limit)));
}

Outcome postponed(std::string why) {
  auto outcome = untried(std::move(why));
  outcome.lacked_resources = true;
  return outcome;
}

Outcome local_failure(const base::SystemError &error) {
  return base::is_shortage(error.code) ? postponed(error.message()) : untried(error.message());
}

Outcome local_failure(const std::exception_ptr &thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception &error) {
    return postponed(error.what());
  }
}

bool is_shortage(const boost::system::error_code &error) {
  if (error.category() == boost::asio::error::get_ssl_category())
    return ERR_GET_REASON(static_cast<unsigned long>(error.value())) == ERR_R_MALLOC_FAILURE;
  return error.category() == boost::system::system_category() && base::is_shortage(error.value());
}

FailureKind failure_kind(const boost::system::error_code &error) {
  if (error == boost::asio::error::eof || error == boost::asio::ssl::error::stream_truncated)
    return FailureKind::closed;
  if (error.category() == boost::asio::error::get_ssl_category()) return FailureKind::tls;
  if (error.category() != boost::system::system_category()) return FailureKind::other;
  switch (error.value()) {
    case ECONNREFUSED: return FailureKind::refused;
    case ETIMEDOUT: return FailureKind::timeout;
    case ECONNRESET:
    case ECONNABORTED:
    case EPIPE: return FailureKind::closed;
    case ENETUNREACH:
    case EHOSTUNREACH:
    case ENETDOWN:
    case EHOSTDOWN: return FailureKind::unreachable;
    default: return FailureKind::other;
  }
}

Outcome socket_failure(const boost::system::error_code &error, Outcome otherwise) {
  if (is_shortage(error)) return postponed(error.message());
  otherwise.failure = {failure_kind(error)};
  return otherwise;
}

bool is_probed(const Probe &probe) {
  return !std::holds_alternative<FileProbe>(probe) && !std::holds_alternative<BfdProbe>(probe);
}

Round round_of(const Probe &probe) {
  const auto *http = std::get_if<HttpProbe>(&probe);
  return http != nullptr ? Round{http->pages.size(), http->fast_recovery} : Round{};
}

base::Duration probe_timeout(const CheckPlan &plan) {
  return timeout_of(plan.probe) * max_protocol_steps + slow_answer_allowance;
}

namespace {

// The coroutine keeps the plan alive until it ends.
Probing run(std::shared_ptr<const CheckPlan> plan, ProbeTools tools) {
  const auto end = base::Clock::now() + probe_timeout(*plan);
  const auto &probed = plan->probe;
  if (const auto *tcp = std::get_if<TcpProbe>(&probed)) co_return co_await probe(*tcp, tools, end);
  if (const auto *ping = std::get_if<PingProbe>(&probed)) co_return co_await probe(*ping, tools, end);
  if (const auto *udp = std::get_if<UdpProbe>(&probed)) co_return co_await probe(*udp, tools, end);
  if (const auto *smtp = std::get_if<SmtpProbe>(&probed)) co_return co_await probe(*smtp, tools, end);
  if (const auto *dns = std::get_if<DnsProbe>(&probed)) co_return co_await probe(*dns, tools, end);
  if (const auto *misc = std::get_if<MiscProbe>(&probed)) co_return co_await probe(*misc, tools);
  co_return good();
}

}  // namespace

RunningProbe::RunningProbe(std::shared_ptr<const CheckPlan> plan, ProbeTools tools, ProbeListener &asker,
                           std::size_t page) {
  auto report = lifeline_.guard([&asker](Outcome outcome) { asker.on_result(std::move(outcome), base::Clock::now()); });
  if (const auto *http = std::get_if<HttpProbe>(&plan->probe)) {
    probe_page({{plan, http}, page, probe_timeout(*plan), tools.trace}, tools, std::move(report));
    return;
  }
  boost::asio::co_spawn(tools.loop, run(std::move(plan), tools),
                        [report = std::move(report)](const std::exception_ptr &thrown, Outcome outcome) mutable {
                          report(thrown ? local_failure(thrown) : std::move(outcome));
                        });
}

}  // namespace sempervivum::checkers
