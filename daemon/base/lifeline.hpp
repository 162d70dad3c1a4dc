/// Prevents callbacks from using a destroyed object.
///
/// Declare a member `Lifeline lifeline_;` last, so that it is destroyed first, and wrap every handler that captures
/// `this`: `socket_.async_connect(server, lifeline_.guard(...))`. After the object is destroyed, the wrapped handler
/// does nothing. A handler that must still clean up uses watch() instead. A class with a Lifeline can be neither copied
/// nor moved.
///
/// Not thread-safe.
#pragma once

#include <memory>
#include <utility>

namespace sempervivum::base {

class Lifeline {
 public:
  Lifeline() = default;
  Lifeline(const Lifeline &) = delete;
  Lifeline &operator=(const Lifeline &) = delete;

  template <class Handler>
  auto guard(Handler handler) const {
    return [alive = std::weak_ptr<const char>{token_}, handler = std::move(handler)](auto &&...args) mutable {
      if (!alive.expired()) handler(std::forward<decltype(args)>(args)...);
    };
  }

  /// Calls `work` after `delay`, unless the Asio timer is cancelled or set again first.
  template <class Timer, class Work>
  void call_after(Timer &timer, typename Timer::duration delay, Work work) const {
    timer.expires_after(delay);
    timer.async_wait(guard([work = std::move(work)](const auto &cancelled) mutable {
      if (!cancelled) work();
    }));
  }

  /// Returns a function that reports whether the object still exists.
  auto watch() const {
    return [alive = std::weak_ptr<const char>{token_}] { return !alive.expired(); };
  }

 private:
  std::shared_ptr<const char> token_ = std::make_shared<const char>();
};

}  // namespace sempervivum::base
