#include "vrrp/guard/lease_holder.hpp"

#include <utility>

namespace sempervivum::vrrp {
namespace {

/// By then a removal that the parent had begun is complete, and the kernel has reported it.
constexpr base::Duration delay_after_expiry = std::chrono::milliseconds{200};

}  // namespace

LeaseHolder::LeaseHolder(boost::asio::io_context &io, event::Timers &timers, Lease lease, Callbacks callbacks)
    : lease_{lease},
      callbacks_{std::move(callbacks)},
      after_expiry_{timers, [this](base::Instant) { callbacks_.after_expiry(); }},
      update_later_{io, [this] { update(); }} {}

// A backup has a lower priority than its master as a rule, and so waits longer than the master's own down interval.
void LeaseHolder::update() {
  const auto before = std::exchange(terms_, std::nullopt);
  for (const auto *instance : callbacks_.instances()) {
    const auto &router = instance->router();
    if (router.state() != State::master) continue;
    const Terms own{instance->plan().router.advert_interval, router.master_down_interval()};
    if (!terms_ || own.length < terms_->length) terms_ = own;
  }
  if (!terms_)
    lease_.give_up();
  else if (!before || before->length != terms_->length)
    renew();
}

void LeaseHolder::renew_if_due() {
  if (base::Clock::now() - renewed_at_ >= terms_->interval / 2) renew();
}

void LeaseHolder::renew() {
  renewed_at_ = base::Clock::now();
  if (lease_.renew(terms_->length) == Lease::State::expired) after_expiry_.arm(renewed_at_ + delay_after_expiry);
}

}  // namespace sempervivum::vrrp
