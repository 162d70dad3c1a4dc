#include "vrrp/orders.hpp"

#include <utility>

namespace sempervivum::vrrp {

Orders::Orders(boost::asio::io_context &io, event::Timers &timers, OrderExecutor::Site site)
    : executor_{std::move(site)},
      end_{timers, [this](base::Instant now) { expire(now); }},
      poll_soon_{io, [this] { poll(); }} {}

void Orders::recall(StandingOrders orders) {
  executor_.recall(std::move(orders), base::Clock::now());
  arm();
}

void Orders::obey(Order order, Done done) {
  executor_.execute(std::move(order), std::move(done), base::Clock::now());
  arm();
}

void Orders::retain() {
  executor_.retain(base::Clock::now());
  arm();
}

void Orders::call_off(base::Instant now) {
  executor_.call_off(now);
  arm();
}

void Orders::note_decision() {
  if (executor_.is_watching()) poll_soon_.ask();
}

void Orders::poll() {
  executor_.poll(base::Clock::now());
  arm();
}

void Orders::expire(base::Instant now) {
  executor_.expire(now);
  arm();
}

void Orders::arm() {
  if (const auto deadline = executor_.deadline())
    end_.arm(*deadline);
  else
    end_.cancel();
}

}  // namespace sempervivum::vrrp
