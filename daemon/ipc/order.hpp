/// What root has a child process do: from the control socket to it, and the answer back.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "base/describe.hpp"
#include "base/lifeline.hpp"
#include "daemon/ipc/control_channel.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

struct ControlOrder {
  /// As the control socket has it: "/v1/failover".
  std::string path;
  /// JSON, as it came; empty: nothing more to say.
  std::string body;
  /// Who gave it: "root (login anna)".
  std::string by;
  /// The client's process; 0: it is not known.
  pid_t client = 0;
};
BOOST_DESCRIBE_STRUCT(ControlOrder, (), (path, body, by, client))

struct OrderAnswer {
  /// As HTTP has it: 200 done, 400 not understood, 404 nothing is called so, 409 refused.
  unsigned status = 200;
  /// JSON.
  std::string body;
};
BOOST_DESCRIBE_STRUCT(OrderAnswer, (), (status, body))
/// HTTP's Insufficient Storage: done, and it will be forgotten at a restart.
inline constexpr unsigned not_written = 507;
/// HTTP's Processing: the child has begun, and its answer follows.
inline constexpr unsigned order_begun = 102;
/// To be called once, at any time.
using AnswerTo = std::function<void(const OrderAnswer &answer)>;

/// Both carry the number by which the parent knows its answer; nothing if a message is damaged.
struct NumberedOrder {
  std::uint32_t number = 0;
  ControlOrder order;
  /// After this the parent no longer expects the child to begin.
  base::Instant begin_by{};
};
BOOST_DESCRIBE_STRUCT(NumberedOrder, (), (number, order, begin_by))
struct NumberedAnswer {
  std::uint32_t number = 0;
  OrderAnswer answer;
};
BOOST_DESCRIBE_STRUCT(NumberedAnswer, (), (number, answer))

ControlMessage to_message(const NumberedOrder &order);
std::optional<NumberedOrder> order_of(const ControlMessage &message);
ControlMessage to_message(const NumberedAnswer &answer);

/// In a child that gets to an order: whether it is too late for it, or its client has gone. Such an order is dropped.
bool is_abandoned(const NumberedOrder &order, base::Instant now);

/// In the parent: orders that child processes are carrying out. A child that does not begin one within two seconds
/// never does, and the client is told so.
///
/// Thread: that of the io_context.
class PendingOrders {
 public:
  explicit PendingOrders(boost::asio::io_context &io) : io_{io} {}

  /// `channel`: null if the process does not run, which is an answer as well.
  void give(ChildKind kind, ControlChannel *channel, ControlOrder order, AnswerTo answer);
  void take(const ControlMessage &message);
  /// The process has ended: whoever waits for it is told.
  void end(ChildKind kind);

 private:
  struct Pending {
    ChildKind kind;
    AnswerTo answer;
    /// Runs until the child has begun.
    boost::asio::steady_timer limit;
    bool begun = false;
  };

  void finish(std::uint32_t number, const OrderAnswer &answer);

  boost::asio::io_context &io_;
  std::uint32_t last_ = 0;
  std::map<std::uint32_t, Pending> pending_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
