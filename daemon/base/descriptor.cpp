#include "base/descriptor.hpp"

#include <poll.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <optional>
#include <utility>

#include "base/clock.hpp"
#include "base/shortage.hpp"

namespace sempervivum::base {
namespace {

constexpr Duration poll_interval = std::chrono::milliseconds{10};
/// How long a descriptor is polled before epoll is tried again.
constexpr Duration polling_time = std::chrono::seconds{1};

}  // namespace

class Descriptor::State : public std::enable_shared_from_this<State> {
 public:
  enum Direction : std::size_t { reading, writing };

  State(boost::asio::io_context &io, Fd its_fd) : fd{its_fd}, watcher_{io} {}
  State(const State &) = delete;
  State &operator=(const State &) = delete;
  ~State() { watcher_.release(); }

  void wait(Direction direction, Callback callback) {
    if (std::exchange(callbacks_[direction], std::move(callback))) return;
    if (polling_ || !watch(direction)) poll_after(Duration::zero());
  }

  void cancel() {
    callbacks_ = {};
    cancel_watches();
  }

  const Fd fd;
  UniqueFd owned;

 private:
  /// Uses the concrete executor, because a type-erased one doubles the cost of a wake-up.
  using Watcher = boost::asio::posix::basic_stream_descriptor<boost::asio::io_context::executor_type>;

  struct Polling {
    boost::asio::steady_timer timer;
    Instant until;
  };

  /// Returns whether epoll watches the descriptor.
  bool watch(Direction direction) {
    boost::system::error_code error;
    if (!watcher_.is_open()) watcher_.assign(fd.number(), error);
    if (error) return false;
    // Asio calls epoll_ctl for each wait, so that a descriptor that is ready already is reported. It ignores the
    // result, which leaves only errno to show a failure.
    errno = 0;
    watcher_.async_wait(direction == reading ? Watcher::wait_read : Watcher::wait_write,
                        [weak = weak_from_this(), direction](const boost::system::error_code &cancelled) {
                          if (!cancelled) end_wait(weak, direction);
                        });
    return !is_shortage(errno);
  }

  void cancel_watches() {
    if (watcher_.is_open()) watcher_.cancel();
  }

  /// Holds no reference during the call, so that close() in the callback takes effect at once.
  static void end_wait(const std::weak_ptr<State> &weak, Direction direction) {
    Callback callback;
    if (const auto self = weak.lock()) callback = std::exchange(self->callbacks_[direction], nullptr);
    if (callback) callback();
  }

  void poll_after(Duration delay) {
    if (!polling_) {
      cancel_watches();
      polling_ = std::make_unique<Polling>(
          Polling{boost::asio::steady_timer{watcher_.get_executor()}, Clock::now() + polling_time});
    }
    polling_->timer.expires_after(delay);
    polling_->timer.async_wait([weak = weak_from_this()](const boost::system::error_code &cancelled) {
      if (cancelled) return;
      for (const auto direction : {reading, writing})
        if (is_ready(weak, direction)) end_wait(weak, direction);
      if (const auto self = weak.lock()) self->continue_polling();
    });
  }

  static bool is_ready(const std::weak_ptr<State> &weak, Direction direction) {
    const auto self = weak.lock();
    if (!self || !self->callbacks_[direction]) return false;
    pollfd asked{self->fd.number(), static_cast<short>(direction == reading ? POLLIN : POLLOUT), 0};
    return poll(&asked, 1, 0) > 0;
  }

  void continue_polling() {
    if (!polling_) return;
    const auto now = Clock::now();
    if (now < polling_->until) {
      const bool has_more = is_ready(weak_from_this(), reading) || is_ready(weak_from_this(), writing);
      if (callbacks_[reading] || callbacks_[writing]) poll_after(has_more ? Duration::zero() : poll_interval);
      return;
    }
    polling_.reset();
    for (const auto direction : {reading, writing})
      if (callbacks_[direction] && !polling_ && !watch(direction)) poll_after(poll_interval);
  }

  Watcher watcher_;
  std::array<Callback, 2> callbacks_;
  /// Set while the timer replaces epoll.
  std::unique_ptr<Polling> polling_;
};

void Descriptor::assign(Fd borrowed) {
  close();
  if (borrowed.is_open()) state_ = std::make_shared<State>(*io_, borrowed);
}

void Descriptor::assign(UniqueFd owned) {
  assign(owned.borrow());
  if (state_) state_->owned = std::move(owned);
}

void Descriptor::close() { state_.reset(); }

void Descriptor::cancel() {
  if (state_) state_->cancel();
}

Fd Descriptor::borrow() const { return state_ ? state_->fd : Fd{}; }

void Descriptor::when_readable(Callback callback) {
  if (state_) state_->wait(State::reading, std::move(callback));
}

void Descriptor::when_writable(Callback callback) {
  if (state_) state_->wait(State::writing, std::move(callback));
}

SystemResult<void> prepare_loop(boost::asio::io_context &io) try {
  errno = 0;
  const boost::asio::steady_timer first_timer{io};
  if (is_shortage(errno)) return std::unexpected(SystemError{errno, "create an event loop"});
  return {};
} catch (const boost::system::system_error &error) {
  return std::unexpected(SystemError{error.code().value(), "create an event loop"});
}

}  // namespace sempervivum::base
