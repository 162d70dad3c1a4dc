/// A probe is one run of a check: connect, exchange data, return an outcome. A probe of a web check fetches one url.
///
/// RunningProbe starts a coroutine for each kind of probe, except that it gives web checks to a PageFetcher. Each step
/// that waits (connect, read, write) may take target.timeout. A server that is never late and never finishes has not
/// failed, so that probe ends as `untried` after probe_timeout(). Whatever the server does, memory is bounded. A probe
/// keeps its plan alive.
///
/// Thread: that of the io_context. Nothing blocks.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/system/error_code.hpp>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/check_failure.hpp"
#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "base/rare.hpp"
#include "base/script.hpp"
#include "base/system_error.hpp"
#include "checkers/plan/plan.hpp"

namespace sempervivum::checkers {

using base::FailureKind;

class PageFetcher;

/// The effect of a check on its server's weight.
struct Contribution {
  std::int64_t amount = 0;
  /// If true, `amount` replaces the configured weight; otherwise it is added.
  bool replaces = false;

  bool operator==(const Contribution &) const = default;
};

struct ScriptRun {
  /// Seconds since 1970.
  double began = 0;
  /// 0 if the script did not exit by itself.
  int exit_status = 0;

  bool operator==(const ScriptRun &) const = default;
};

struct Outcome {
  enum class Kind : std::uint8_t {
    good,
    bad,
    /// The probe could not run because of a local error, such as no socket or a missing source address, or
    /// it was given up. This says nothing about the server.
    untried,
  };
  Kind kind = Kind::good;
  /// Why the probe failed or could not run: "Connection refused", "HTTP status code 503".
  std::string why;
  /// Set if the check affects the weight.
  std::optional<Contribution> contribution;
  /// Only for a MISC_CHECK.
  base::Rare<ScriptRun> script{};
  /// The index of the page that failed in an HTTP check.
  std::size_t page = 0;
  /// An SMTP check failed after it had connected.
  bool in_dialogue = false;
  /// The probe is `untried` for lack of resources, so it is worth repeating soon.
  bool lacked_resources = false;
  /// The probe is `untried` because its script cannot be run.
  bool is_unrunnable = false;
  /// Where in `why` the text of explained() begins.
  std::size_t explanation = std::string::npos;
  /// The kind of `why`, for a bad outcome.
  base::CheckFailure failure{};

  /// `why` without its explanation, for the log lines whose wording is keepalived's.
  std::string_view bare_reason() const { return std::string_view{why}.substr(0, explanation); }
  bool operator==(const Outcome &) const = default;
};

inline Outcome good() { return {}; }
inline Outcome bad(std::string why, FailureKind kind = FailureKind::answer, int code = 0) {
  return {.kind = Outcome::Kind::bad, .why = std::move(why), .contribution = {}, .failure = {kind, code}};
}
inline Outcome untried(std::string why) { return {Outcome::Kind::untried, std::move(why), {}}; }
/// Returns the outcome with an explanation or a hint after its reason.
Outcome explained(Outcome outcome, std::string_view text);
/// Returns the failure of a step that was late, and names the limit.
Outcome timed_out(std::string why, base::Duration limit);
/// Returns the outcome of a probe that a shortage on this host has stopped.
Outcome postponed(std::string why);
/// Returns the outcome for a local error: postponed() for a shortage, and untried() otherwise.
Outcome local_failure(const base::SystemError &error);
/// Returns the outcome for an exception, such as out of memory, which says nothing about the server.
Outcome local_failure(const std::exception_ptr &thrown);
/// Whether the error of a socket or TLS operation is a shortage on this host.
bool is_shortage(const boost::system::error_code &error);
/// Classifies the error of a socket or TLS operation.
FailureKind failure_kind(const boost::system::error_code &error);
/// Returns the outcome for a failed socket operation: postponed() for a shortage, and `otherwise` for other errors.
Outcome socket_failure(const boost::system::error_code &error, Outcome otherwise);

/// Receives the unencrypted data that a probe sends and receives, for keepalivedctl try.
class ProbeTrace {
 public:
  /// It keeps at most this much of what one side sends in a row, because a page may be long.
  static constexpr std::size_t max_bytes = std::size_t{16} * 1024;

  virtual void on_sent(std::string_view bytes) = 0;
  virtual void on_received(std::string_view bytes) = 0;

 protected:
  ~ProbeTrace() = default;
};

struct ProbeTools {
  boost::asio::io_context &loop;
  base::ScriptRunner &runner;
  PageFetcher &pages;
  /// Usually null.
  ProbeTrace *trace = nullptr;
};

using Probing = boost::asio::awaitable<Outcome>;

// The caller must keep `plan` alive until the coroutine ends.
Probing probe(const TcpProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const PingProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const UdpProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const SmtpProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const DnsProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const MiscProbe &plan, ProbeTools tools);

/// Whether the check runs probes. File and BFD checks are driven by events instead.
bool is_probed(const Probe &probe);

Round round_of(const Probe &probe);

/// The time after which a probe is given up. It is a minute more than all steps of the longest protocol may take.
base::Duration probe_timeout(const CheckPlan &plan);

/// Receives the outcome of a probe.
class ProbeListener {
 public:
  /// Called once, from the event loop. It may destroy the RunningProbe.
  virtual void on_result(Outcome outcome, base::Instant now) = 0;

 protected:
  ~ProbeListener() = default;
};

/// Runs one probe and passes the outcome to the listener. If this object is destroyed first, the probe runs to its
/// end and the outcome is discarded.
class RunningProbe {
 public:
  /// `page` is the index of the url, for a web check.
  RunningProbe(std::shared_ptr<const CheckPlan> plan, ProbeTools tools, ProbeListener &asker, std::size_t page = 0);

 private:
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::checkers
