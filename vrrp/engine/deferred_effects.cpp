#include "vrrp/engine/deferred_effects.hpp"

#include <utility>

namespace sempervivum::vrrp {
namespace {

bool is_for_clients(const Effect &effect) {
  return std::holds_alternative<AddAddresses>(effect) || std::holds_alternative<RemoveAddresses>(effect) ||
         std::holds_alternative<Announce>(effect);
}

}  // namespace

DeferredEffects::DeferredEffects(boost::asio::io_context &io, std::function<void()> before)
    : before_{std::move(before)}, run_later_{io, [this] { run(); }} {}

void DeferredEffects::enqueue(Executor &executor, const Effect &effect, base::Priority priority) {
  auto &queue = is_for_clients(effect) ? for_clients_ : afterwards_;
  queue.waiting.push_back({&executor, effect, priority});
  run_later_.ask();
}

void DeferredEffects::run() { run_until(base::Clock::now() + budget); }

void DeferredEffects::finish() { run_until(base::Instant::max()); }

/// An effect may queue further effects, or call finish().
void DeferredEffects::run_until(base::Instant end) {
  if (idle() || running_) return;
  running_ = true;
  before_();
  do {
    auto &queue = for_clients_.idle() ? afterwards_ : for_clients_;
    const auto deferred = queue.waiting[queue.next++];
    if (deferred.executor != nullptr) deferred.executor->execute(deferred.effect, deferred.priority);
  } while (!idle() && base::Clock::now() < end);
  running_ = false;
  if (!idle()) return run_later_.ask();
  for_clients_.clear();
  afterwards_.clear();
  if (done_) std::exchange(done_, nullptr)();
}

void DeferredEffects::Queue::clear() {
  waiting.clear();
  next = 0;
}

void DeferredEffects::forget(const Executor &executor) {
  for (auto *queue : {&for_clients_, &afterwards_})
    for (auto &deferred : queue->waiting)
      if (deferred.executor == &executor) deferred.executor = nullptr;
}

void DeferredEffects::then(std::function<void()> done) {
  done_ = std::move(done);
  if (idle() && !running_) std::exchange(done_, nullptr)();
}

}  // namespace sempervivum::vrrp
