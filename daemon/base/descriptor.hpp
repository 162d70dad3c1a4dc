/// Waits in the event loop until a file descriptor is readable or writable.
///
/// Unlike Asio's own descriptors it cannot fail. While the kernel refuses to add the descriptor to epoll, for lack of
/// memory or watches, a timer polls it every 10 ms.
///
/// Each wait ends once. A callback may destroy the Descriptor, and none is called after close() or destruction. The
/// descriptor must be non-blocking, because it may no longer be ready when the callback runs.
///
/// Thread: that of the io_context.
#pragma once

#include <functional>
#include <memory>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace boost::asio {
class io_context;
}

namespace sempervivum::base {

class Descriptor {
 public:
  using Callback = std::function<void()>;

  explicit Descriptor(boost::asio::io_context &io) : io_{&io} {}
  Descriptor(boost::asio::io_context &io, UniqueFd owned) : io_{&io} { assign(std::move(owned)); }
  /// `borrowed` must stay open for as long as this object has it.
  Descriptor(boost::asio::io_context &io, Fd borrowed) : io_{&io} { assign(borrowed); }
  Descriptor(Descriptor &&) noexcept = default;
  Descriptor &operator=(Descriptor &&) noexcept = default;

  /// Each replaces the current descriptor, as close() does.
  void assign(UniqueFd owned);
  void assign(Fd borrowed);
  /// Cancels the waits, removes the descriptor from epoll, and closes it if it is owned.
  void close();
  /// Cancels the waits.
  void cancel();

  bool is_open() const { return state_ != nullptr; }
  Fd borrow() const;
  int number() const { return borrow().number(); }

  /// Each replaces the callback of a pending wait of its kind. An error or the end of the file ends a wait too. Without
  /// a descriptor they do nothing.
  void when_readable(Callback callback);
  void when_writable(Callback callback);

 private:
  class State;

  boost::asio::io_context *io_;
  std::shared_ptr<State> state_;
};

/// Creates the epoll instance and the timer of a new event loop. Call it before any other use of the loop: Asio would
/// create them later, and ignore a failure that leaves the loop without timers.
SystemResult<void> prepare_loop(boost::asio::io_context &io);

}  // namespace sempervivum::base
