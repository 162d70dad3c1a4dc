/// Carries events from a child to the parent, which keeps their history.
///
/// In a handover the history goes from the old parent through each child and its successor to the new parent. Its
/// format is that of GET /v1/events, one EventRecord on each line. The events that the old child could not send any
/// more follow without an id.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "daemon/api/event.hpp"
#include "vrrp/router/effect.hpp"

namespace sempervivum::daemon {

struct ChildEvent {
  base::Instant at{};
  EventKind kind = EventKind::decision;
  /// The instance, server or other object that the event concerns.
  std::string name{};
  std::string text{};
  /// Set for a decision, whose text is generated from it. `text` then is only its cause.
  std::optional<vrrp::Explain> decision{};
  /// The text of an event of the kind `fault` is generated from these.
  vrrp::FaultSet faults{};
};
BOOST_DESCRIBE_STRUCT(ChildEvent, (), (at, kind, name, text, decision, faults))

/// Decodes a message from EventSender. It stops at a truncated event.
std::vector<ChildEvent> read_events(std::string_view bytes);

/// Sends a child's events to the parent.
///
/// add() only queues an event. Events are sent shortly afterwards, at most 100 per second. While 1000 are queued,
/// further events are dropped and only their number is reported.
///
/// Thread: that of the io_context.
class EventSender {
 public:
  /// Sends one message of events; returns false if the parent is busy.
  using Send = std::function<bool(const std::string &bytes)>;

  explicit EventSender(boost::asio::io_context &io) : timer_{io} {}

  /// Events are discarded until this has been called.
  void send_with(Send send) { send_ = std::move(send); }
  void add(ChildEvent event);
  /// Returns the events that are still queued, as lines for EventHistory::inherit().
  std::string unsent_lines() const;

 private:
  static constexpr std::size_t max_queued = 1000;

  void send_later(base::Duration pause);
  void send();

  Send send_;
  std::deque<ChildEvent> waiting_;
  std::size_t lost_ = 0;
  bool due_ = false;
  boost::asio::steady_timer timer_;
  base::Lifeline lifeline_;
};

/// The last 1000 events, kept in the parent so that they survive reloads, restarts of children and handovers.
/// parent/event_store.hpp carries them across other restarts.
///
/// Pure, except that it reads the clocks.
class EventHistory {
 public:
  /// Microseconds since 1970, made strictly increasing. Ids therefore keep rising across a restart of the daemon.
  using Id = std::uint64_t;
  static constexpr std::size_t max_events = 1000;

  void add(const ChildEvent &event);
  /// The event keeps its id, or gets a new one if it has none.
  void insert(EventRecord event);
  /// Merges the lines of a predecessor. Known events and lines that cannot be read are skipped.
  void inherit(std::string_view lines);
  /// Returns 0 if there are no events.
  Id last() const { return entries_.empty() ? 0 : entries_.rbegin()->first; }
  /// Returns the events with an id above `known`.
  std::vector<EventRecord> after(Id known) const;
  /// The same, with one JSON object on each line.
  std::string lines_after(Id known) const;

 private:
  std::map<Id, EventRecord> entries_;
};

}  // namespace sempervivum::daemon
