/// What root has a child process do: from the control socket to it, and the answer back.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "daemon/host/control_channel.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

struct ControlOrder {
  /// As the control socket has it: "/v1/failover".
  std::string path;
  /// JSON, as it came; empty: nothing more to say.
  std::string body;
  /// Who gave it: "root (login anna)".
  std::string by;
};

struct OrderAnswer {
  /// As HTTP has it: 200 done, 400 not understood, 404 nothing is called so, 409 refused.
  unsigned status = 200;
  /// JSON.
  std::string body;
};
/// HTTP's Insufficient Storage: done, and it will be forgotten at a restart.
inline constexpr unsigned not_written = 507;
/// To be called once, at any time.
using AnswerTo = std::function<void(const OrderAnswer &answer)>;

/// Both carry the number by which the parent knows its answer; nothing if a message is damaged.
struct NumberedOrder {
  std::uint32_t number = 0;
  ControlOrder order;
};
struct NumberedAnswer {
  std::uint32_t number = 0;
  OrderAnswer answer;
};

ControlMessage to_message(const NumberedOrder &order);
std::optional<NumberedOrder> order_of(const ControlMessage &message);
ControlMessage to_message(const NumberedAnswer &answer);
std::optional<NumberedAnswer> answer_of(const ControlMessage &message);

/// In the parent: orders that child processes are carrying out.
///
/// Thread: that of the io_context.
class PendingOrders {
 public:
  /// `channel`: null if the process does not run, which is an answer as well.
  void give(ChildKind kind, ControlChannel *channel, ControlOrder order, AnswerTo answer);
  void take(const ControlMessage &message);
  /// The process has ended: whoever waits for it is told.
  void end(ChildKind kind);

 private:
  struct Pending {
    ChildKind kind;
    AnswerTo answer;
  };

  std::uint32_t last_ = 0;
  std::map<std::uint32_t, Pending> pending_;
};

}  // namespace sempervivum::daemon
