/// Sockets that wait to be ready, for what lives no longer than one answer.
///
/// Near servers answer within a moment. So a socket is first looked at after that, with
/// all that began when it did: neither we nor the other side are woken for each of them.
/// Who has to wait longer is in an epoll set of ours, which is one descriptor to Asio's
/// loop: a socket costs one system call to add and none to take away, because closing it
/// does that. (A process that is just being forked may have it open a little longer:
/// what is heard of it then is known by its number to be of the past.)
///
/// Thread: that of the io_context.
#pragma once

#include <sys/epoll.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/expected.hpp"
#include "base/fd.hpp"
#include "checkers/probes/deadline.hpp"

namespace sempervivum::checkers {

class SocketPoller;

/// Whoever waits. Gone, it is not called any more; its socket is to be closed then.
class Waiter {
 public:
  explicit Waiter(boost::asio::execution_context &loop);
  Waiter(const Waiter &) = delete;
  Waiter &operator=(const Waiter &) = delete;

 protected:
  virtual ~Waiter();

  /// Has ready() called once all that begins now has begun.
  void begin(base::Fd socket, base::Instant now);
  /// Has ready() called when the socket can be read (EPOLLIN) or written (EPOLLOUT), or
  /// has failed; instead of what was waited for before. It may be called too early:
  /// then wait again.
  base::SystemResult<void> wait(std::uint32_t events);
  /// Before the socket is closed.
  void unwatch();

 private:
  friend class SocketPoller;

  /// May end the waiter.
  virtual void ready(base::Instant now) = 0;

  SocketPoller &poller_;
  base::Fd socket_;
  std::uint32_t awaited_ = 0;
  bool watched_ = false;
};

/// All waiters of a loop.
class SocketPoller : public boost::asio::execution_context::service {
 public:
  using key_type = SocketPoller;
  static inline boost::asio::execution_context::id id;

  explicit SocketPoller(boost::asio::execution_context &context);

 private:
  friend class Waiter;

  /// Those that are looked at together.
  class Round final : public event::Deadline {
   public:
    explicit Round(SocketPoller &owner) : Deadline{timers_of(owner.context())}, owner_{owner} {}

    bool is_empty() const { return marks_.empty(); }
    void add(std::uint64_t mark) { marks_.push_back(mark); }
    /// At `when`, or at once if there are many.
    void expect(base::Instant when);

   private:
    void pass(base::Instant now) override;

    SocketPoller &owner_;
    std::vector<std::uint64_t> marks_;
  };

  struct Place {
    Waiter *waiter = nullptr;
    /// Which of those that have had this descriptor it is.
    std::uint32_t number = 0;
  };

  void shutdown() override { set_.reset(); }
  base::SystemResult<void> open();
  base::SystemResult<void> watch(Waiter &waiter, int action, std::uint32_t events);
  void await();
  void look();
  void tell(std::uint64_t mark, base::Instant now);
  void finish_turn();
  std::uint64_t mark_of(base::Fd socket);
  Place &place_of(base::Fd socket);

  boost::asio::io_context &loop_;
  /// Made for the first waiter.
  std::optional<boost::asio::posix::stream_descriptor> set_;
  Round next_;
  Round soon_;
  /// By descriptor.
  std::vector<Place> places_;
};

}  // namespace sempervivum::checkers
