/// One check, once: connect, exchange, outcome.
///
/// Every kind of check is a coroutine, and RunningProbe runs them all.
/// Each step that waits (connect, each read, each write) may take target.timeout;
/// the whole may take `limit`. Whatever the other side does, an outcome follows
/// within that, and memory is bounded. A probe holds all it needs.
///
/// Thread: that of the io_context. Nothing blocks.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "base/rare.hpp"
#include "base/script.hpp"
#include "checkers/plan/plan.hpp"

namespace sempervivum::checkers {

class TlsContext;

/// What a check makes of its server's weight.
struct Contribution {
  std::int64_t amount = 0;
  /// It is the weight itself, whatever is configured; otherwise it is added to that.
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
    /// Could not be tried for a reason of our own (no socket, the source address
    /// is not there): says nothing of the server.
    untried,
  };
  Kind kind = Kind::good;
  /// Why it is bad or was not tried: "connection refused", "HTTP status 503".
  std::string why;
  /// If the check has a say in the weight.
  std::optional<Contribution> contribution;
  /// Of a MISC_CHECK.
  base::Rare<ScriptRun> script{};
  /// Which page of an HTTP check is bad.
  std::size_t page = 0;

  bool operator==(const Outcome &) const = default;
};

inline Outcome good() { return {}; }
inline Outcome bad(std::string why) { return {Outcome::Kind::bad, std::move(why), {}}; }
inline Outcome untried(std::string why) { return {Outcome::Kind::untried, std::move(why), {}}; }

/// Who looks on while a check is tried: what goes out and what comes back, without its encryption.
class Witness {
 public:
  virtual void note_sent(std::string_view bytes) = 0;
  virtual void note_received(std::string_view bytes) = 0;

 protected:
  ~Witness() = default;
};

struct ProbeTools {
  boost::asio::io_context &loop;
  base::ScriptRunner &runner;
  TlsContext &tls;
  /// Mostly nobody. Of HTTP the reply knows it (http_reply.hpp).
  Witness *witness = nullptr;
};

using Probing = boost::asio::awaitable<Outcome>;

// What each needs lives in the plan, which the caller keeps until the end.
Probing probe(const TcpProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const PingProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const UdpProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const SmtpProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const DnsProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const HttpProbe &plan, ProbeTools tools, base::Instant end);
Probing probe(const MiscProbe &plan, ProbeTools tools);

/// Whether the check is probed at all; the others (files, BFD) are told.
bool is_probed(const Probe &probe);

/// How long a whole check may take.
base::Duration limit_of(const CheckPlan &plan);

/// Who wants to know what comes of a probe.
class Asker {
 public:
  /// Once, from the loop; may end the probe.
  virtual void hear(Outcome outcome, base::Instant now) = 0;

 protected:
  ~Asker() = default;
};

/// Runs the check of a server once and gives `asker` the outcome. If it is destroyed before, the coroutine
/// goes on to its own end and nobody is called.
class RunningProbe {
 public:
  RunningProbe(std::shared_ptr<const CheckPlan> plan, ProbeTools tools, Asker &asker);

 private:
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::checkers
