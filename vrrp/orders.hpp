/// Runs the OrderExecutor (driver/order_executor.hpp) on the event loop: supplies its clocks and its timer, and polls
/// it after the routers' decisions.
///
/// Thread: the protocol thread only.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "event/once_per_turn.hpp"
#include "event/timers.hpp"
#include "vrrp/driver/order_executor.hpp"

namespace sempervivum::vrrp {

class Orders {
 public:
  using Done = OrderExecutor::Done;

  Orders(boost::asio::io_context &io, event::Timers &timers, OrderExecutor::Site site);

  // See OrderExecutor.
  const StandingOrders &standing() const { return executor_.standing(); }
  std::optional<std::string> unknown(const Order &order) const { return executor_.unknown(order); }
  void recall(StandingOrders orders);
  void recall_reserves() { executor_.recall_reserves(base::Clock::now()); }
  void obey(Order order, Done done);
  void forget(std::string_view instance) { executor_.forget(instance); }
  void retain();
  void call_off(base::Instant now);

  /// A router has made a decision. The executor is polled when the current turn of the loop has ended.
  void note_decision();

 private:
  void poll();
  void expire(base::Instant now);
  void arm();

  OrderExecutor executor_;
  event::Alarm end_;
  event::OncePerTurn poll_soon_;
};

}  // namespace sempervivum::vrrp
