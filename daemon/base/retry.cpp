#include "base/retry.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

namespace sempervivum::base {

struct Retry::Failure {
  explicit Failure(boost::asio::io_context &io) : timer{io} {}

  boost::asio::steady_timer timer;
  Duration delay = first_delay;
  bool pending = false;
};

Retry::Retry(boost::asio::io_context &io, std::function<void()> work, Duration max_delay)
    : io_{io}, work_{std::move(work)}, max_delay_{max_delay} {}

bool Retry::is_pending() const { return failure_ && failure_->pending; }

void Retry::schedule() {
  if (!failure_) failure_ = std::make_shared<Failure>(io_);
  if (failure_->pending) return;
  failure_->timer.expires_after(failure_->delay);
  failure_->timer.async_wait([weak = std::weak_ptr{failure_}, work = work_](const boost::system::error_code &) {
    const auto failure = weak.lock();
    if (!failure) return;
    failure->pending = false;
    work();
  });
  failure_->pending = true;
  failure_->delay = std::min(failure_->delay * 2, max_delay_);
}

}  // namespace sempervivum::base
