/// What happened, from the child that saw it to the parent, which keeps it: plain values first, words later.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/lifeline.hpp"
#include "daemon/api/event.hpp"
#include "vrrp/protocol/effect.hpp"

namespace sempervivum::daemon {

struct ChildEvent {
  base::Instant at{};
  EventKind kind = EventKind::decision;
  /// Whom it is about.
  std::string name{};
  std::string text{};
  /// Of a decision; has its words.
  std::optional<vrrp::Explain> decision{};
};
BOOST_DESCRIBE_STRUCT(ChildEvent, (), (at, kind, name, text, decision))

/// The events of a message from EventSender, up to the first that is cut off.
std::vector<ChildEvent> read_events(std::string_view bytes);

/// In a child: what happened, on its way to the parent, which keeps it.
///
/// note() writes it down and does nothing else. It leaves a moment later, at most 100 events a
/// second. Of those that find a thousand others waiting only the number is told.
///
/// Thread: that of the io_context.
class EventSender {
 public:
  /// Sends one message of events; returns false if the parent is busy.
  using Send = std::function<bool(const std::string &bytes)>;

  explicit EventSender(boost::asio::io_context &io) : timer_{io} {}

  /// Without it nothing is written down.
  void send_with(Send send) { send_ = std::move(send); }
  void note(ChildEvent event);

 private:
  static constexpr std::size_t most_waiting = 1000;

  void send_later(base::Duration pause);
  void send();

  Send send_;
  std::deque<ChildEvent> waiting_;
  std::size_t lost_ = 0;
  bool due_ = false;
  boost::asio::steady_timer timer_;
  base::Lifeline lifeline_;
};

/// In the parent: the last thousand things that happened, for whoever asks why. They outlive
/// the process that told them, and reloads.
///
/// Pure but for the clocks.
class EventHistory {
 public:
  /// Microseconds since 1970, and always higher than the last: it goes on over a restart.
  using Id = std::uint64_t;
  static constexpr std::size_t most = 1000;

  void add(ChildEvent event);
  /// 0: there is none.
  Id last() const { return entries_.empty() ? 0 : entries_.back().id; }
  /// The events with an id above `known`.
  std::vector<EventRecord> after(Id known) const;

 private:
  /// Put into words when somebody asks: mostly nobody does.
  struct Entry {
    Id id;
    /// Seconds since 1970.
    double at;
    ChildEvent event;
  };
  std::deque<Entry> entries_;
};

}  // namespace sempervivum::daemon
