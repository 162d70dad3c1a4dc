/// An AgentX subagent (RFC 2741) through net-snmp (keywords enable_snmp_*, snmp_socket,
/// enable_traps; option -A).
///
/// A separate thread does all communication with the master agent. To answer requests it asks the event loop for a
/// snapshot of the status (`SnmpSnapshot`), from which it fills the tables. It asks at most once a second, and again
/// after a trap or a SET. If the master agent is unavailable, it retries every 5 seconds.
///
/// net-snmp has global state, so a process can run only one agent at a time.
///
/// Thread: the event loop. Only the destructor blocks, briefly, so that the last traps are sent.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "base/problem.hpp"
#include "daemon/snmp/snmp_value.hpp"
#include "event/message_queue.hpp"
#include "event/service_thread.hpp"

namespace sempervivum::daemon {

/// The static layout of the OID tree that is served.
struct SnmpTree {
  /// The subtrees to register with the master agent.
  std::vector<Oid> roots;
  /// The roots of the tables, in OID order. No table is nested in another.
  std::vector<Oid> tables;
  /// The columns that managers may set, to a non-negative integer.
  std::vector<Oid> writable;
  /// The roots that another process may serve too. They get a lower AgentX priority, so the master agent accepts both
  /// registrations, and asks this process only while the other one is missing.
  std::vector<Oid> shared_roots{};

  bool operator==(const SnmpTree &) const = default;
};

struct SnmpSettings {
  /// unix:PATH, tcp:HOST:PORT or udp:HOST:PORT
  std::string socket;
  SnmpTree tree;

  bool operator==(const SnmpSettings &) const = default;
};

/// A snapshot of the status: fills the table with this index. The SNMP thread may call it any number of times.
using SnmpSnapshot = std::function<void(std::size_t table, SnmpRows &rows)>;

/// A notification: its OID and its variable bindings.
struct SnmpTrap {
  Oid kind;
  std::vector<std::pair<Oid, SnmpValue>> values;
};

/// Applies a SET request. The row existed when the request was validated, but may be gone by now.
using SnmpSet = std::function<void(const Oid &name, std::int32_t value)>;

/// Builds traps. It is called in the SNMP thread.
using SnmpTraps = std::function<std::vector<SnmpTrap>()>;

/// Stops the SNMP thread.
struct SnmpClose {};
using SnmpMessage = std::variant<SnmpSnapshot, SnmpTraps, SnmpClose>;

/// State shared by the event loop and the SNMP thread.
struct SnmpChannel {
  explicit SnmpChannel(SnmpSettings what) : settings{std::move(what)} {}

  /// Called by the event loop. The message waits if the thread has not started yet.
  void post_message(SnmpMessage message) {
    if (!closed) message_queue.put(std::move(message));
  }

  const SnmpSettings settings;
  event::MessageQueue<SnmpMessage> message_queue{event::OpenLater{}};
  /// The service is ending or has failed for good, so further messages are dropped.
  std::atomic<bool> closed = false;
  std::atomic<bool> lacks_library = false;
  // The thread calls these functions, which post their work to the event loop.
  /// Requests a snapshot, which arrives through the message queue.
  std::function<void()> request_snapshot;
  std::function<void(base::Severity severity, const std::string &line)> log_line;
  SnmpSet set;
};

/// The thread's main function. Returns when it receives SnmpClose.
void serve_snmp(SnmpChannel &channel);

class SnmpAgent {
 public:
  /// Callbacks that run on the event loop.
  struct Callbacks {
    /// Takes a snapshot of the status.
    std::function<SnmpSnapshot()> take;
    /// May be empty if nothing is writable.
    SnmpSet set;
  };

  /// `predecessor` is a process that hands over to this one, or 0. The agent registers when that has exited.
  SnmpAgent(boost::asio::io_context &io, base::Log log, SnmpSettings settings, pid_t predecessor, Callbacks callbacks);
  ~SnmpAgent();

  const SnmpSettings &settings() const { return channel_->settings; }
  void add_problems(base::Problems &problems) const {
    if (channel_->lacks_library)
      problems.warn(base::ProblemKind::feature_missing, "the library for SNMP cannot be loaded; the log names it");
  }
  void send(SnmpTraps traps) { channel_->post_message(std::move(traps)); }

 private:
  base::Lifeline lifeline_;
  std::shared_ptr<SnmpChannel> channel_;
  /// Empty in a build without this service.
  std::optional<event::ServiceThread> thread_;
};

}  // namespace sempervivum::daemon
