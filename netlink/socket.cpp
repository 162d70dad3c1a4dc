#include "netlink/socket.hpp"

#include <linux/netlink.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <deque>
#include <expected>
#include <system_error>
#include <utility>
#include <vector>

#include "base/descriptor.hpp"
#include "base/retry.hpp"
#include "base/system_error.hpp"
#include "netlink/channel.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {
namespace {

/// The initial buffer size. A reply has only an error code, the request's header and a short text.
constexpr std::size_t initial_buffer_size = 4096;

/// A VIP may be waiting for its removal, so the end of a shortage must be noticed soon.
constexpr base::Duration max_resend_delay = std::chrono::milliseconds{200};

struct Job {
  Batch batch;
  Socket::Done done;
  std::uint32_t first_sequence = 0;
  std::size_t bytes_sent = 0;
  std::size_t requests_sent = 0;
  std::vector<RequestError> errors;

  bool sent() const { return bytes_sent == batch.bytes().size(); }
};

}  // namespace

std::string RequestError::message() const {
  auto reason = base::errno_text(code);
  return text.empty() ? reason : reason + ": " + text;
}

class Socket::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(boost::asio::io_context &loop, Channel channel, const Options &options)
      : loop_{loop},
        channel_{std::move(channel)},
        options_{options},
        slice_{options.slice},
        waiter_{loop, channel_.fd()},
        timer_{loop},
        resend_{loop, [this] { send_pending(); }, max_resend_delay},
        receive_retry_{loop, [this] { on_readable(); }, max_resend_delay} {}
  Impl(const Impl &) = delete;
  Impl &operator=(const Impl &) = delete;

  bool send(Batch batch, Done done);
  void wait();
  bool idle() const { return jobs_.empty() && finished_.empty(); }
  std::optional<base::SystemError> stall() const;

  std::function<void(const base::SystemError &)> report_stall;

 private:
  void on_readable();
  void begin_stall(base::Retry &retry, base::SystemError error);
  void send_pending();
  std::size_t send_slice(Job &job);
  void adapt_slice_size(std::size_t bytes, base::Duration taken);
  void post_turn();
  void receive_replies();
  void handle(Bytes datagram);
  void handle(const Ack &ack);
  void fail_in_flight(int code);
  void end_slice();
  void start_timer();
  void finish_first();
  void post_delivery();
  static void deliver(const std::weak_ptr<Impl> &weak);

  boost::asio::io_context &loop_;
  Channel channel_;
  Options options_;
  std::size_t slice_;
  base::Descriptor waiter_;
  boost::asio::steady_timer timer_;
  ReceiveBuffer buffer_ = ReceiveBuffer(initial_buffer_size);
  base::Retry resend_;
  base::Retry receive_retry_;
  /// Why one of the two retries is failing.
  base::SystemError stall_error_;
  std::deque<Job> jobs_;
  std::deque<Job> finished_;
  std::uint32_t sequence_ = 0;
  /// The number of requests of the first job that await their reply.
  std::size_t in_flight_ = 0;
  /// Counts completed slices, so that an expired timer can see whether its slice is still in flight.
  std::uint64_t slices_ = 0;
  std::uint64_t timed_ = ~std::uint64_t{0};
  /// The kernel has dropped replies. Those that it has kept are read before the rest is given up.
  bool overrun_ = false;
  bool turn_posted_ = false;
  bool delivery_posted_ = false;
};

bool Socket::Impl::send(Batch batch, Done done) {
  const auto first = sequence_ + 1;
  sequence_ += static_cast<std::uint32_t>(batch.size());
  batch.number(first);
  jobs_.push_back(Job{std::move(batch), std::move(done), first, 0, 0, {}});
  if (!turn_posted_) send_pending();
  return jobs_.empty();
}

// The reply is ready as soon as the request is sent, so this loop rarely waits for the reactor. A slice is deferred to
// the next loop iteration if it would exceed the budget, judging by the duration of the previous one.
void Socket::Impl::send_pending() {
  const auto until = base::Clock::now() + options_.budget;
  base::Duration taken{0};
  while (!jobs_.empty() && !resend_.is_pending()) {
    if (in_flight_ != 0) receive_replies();
    if (in_flight_ != 0) return start_timer();
    if (jobs_.empty()) return;
    const auto now = base::Clock::now();
    if (now + taken >= until) return post_turn();
    const auto bytes = send_slice(jobs_.front());
    taken = base::Clock::now() - now;
    adapt_slice_size(bytes, taken);
  }
}

/// Returns the number of bytes sent.
std::size_t Socket::Impl::send_slice(Job &job) {
  const auto slice = job.batch.slice(job.bytes_sent, slice_);
  const auto sent = slice.requests == 0 ? base::SystemResult<void>{} : channel_.send(slice.bytes);
  if (options_.keeps_unsent && failed_transiently(sent)) {
    begin_stall(resend_, sent.error());
    return 0;
  }
  resend_.reset();
  job.bytes_sent += slice.bytes.size();
  job.requests_sent += slice.requests;
  in_flight_ = slice.requests;
  if (slice.requests == 0) {
    end_slice();
    return 0;
  }
  if (!sent) fail_in_flight(sent.error().code);
  return slice.bytes.size();
}

void Socket::Impl::begin_stall(base::Retry &retry, base::SystemError error) {
  if (report_stall && !stall()) report_stall(error);
  stall_error_ = std::move(error);
  retry.schedule();
}

std::optional<base::SystemError> Socket::Impl::stall() const {
  if (!resend_.is_failing() && !receive_retry_.is_failing()) return std::nullopt;
  return stall_error_;
}

/// Sizes slices to take three quarters of the budget, so that most loop iterations send only one. In each pause between
/// two slices, kernel workers take the locks that the next one needs.
void Socket::Impl::adapt_slice_size(std::size_t bytes, base::Duration taken) {
  if (bytes == 0) return;
  const auto aim = options_.budget * 3 / 4 * static_cast<base::Duration::rep>(bytes);
  const auto fitting = static_cast<std::size_t>(aim / std::max(taken, base::Duration{1}));
  slice_ = std::clamp<std::size_t>(fitting, 1, std::min(slice_ * 2, options_.slice));
}

void Socket::Impl::post_turn() {
  turn_posted_ = true;
  boost::asio::post(loop_, [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self) return;
    self->turn_posted_ = false;
    self->send_pending();
  });
}

// Stops at the reply that ends the slice, because reading until EAGAIN would cost another system call per batch. The
// reactor reports any unexpected message.
void Socket::Impl::receive_replies() {
  if (receive_retry_.is_pending()) return;
  const bool awaited = in_flight_ != 0;
  while (!awaited || in_flight_ != 0) {
    const auto received = channel_.receive(buffer_);
    if (received.arrival == Channel::Arrival::failed)
      return begin_stall(receive_retry_, {received.error, "receive netlink replies"});
    if (received.arrival == Channel::Arrival::nothing) break;
    if (received.arrival == Channel::Arrival::datagram)
      handle(received.datagram);
    else
      overrun_ = overrun_ || received.arrival != Channel::Arrival::foreign;
  }
  receive_retry_.reset();
  if (std::exchange(overrun_, false)) fail_in_flight(ENOBUFS);
}

void Socket::Impl::handle(Bytes datagram) {
  while (!datagram.empty()) {
    const auto message = take_message(datagram);
    if (!message) return fail_in_flight(EBADMSG);
    if (message->type != NLMSG_ERROR) continue;
    if (const auto ack = parse_ack(*message)) handle(*ack);
  }
}

// The subtraction is unsigned, so a stale reply gets an index far beyond the slice.
void Socket::Impl::handle(const Ack &ack) {
  if (in_flight_ == 0) return;
  auto &job = jobs_.front();
  const auto index = std::size_t{ack.sequence - job.first_sequence};
  if (index >= job.requests_sent || index < job.requests_sent - in_flight_) return;
  if (ack.code != 0) job.errors.push_back({index, ack.code, std::string{ack.text}});
  if (index + 1 == job.requests_sent) end_slice();
}

/// Fails the requests in flight with `code`, because it is unknown whether they were executed. Requests that already
/// have an error keep it.
void Socket::Impl::fail_in_flight(int code) {
  if (in_flight_ == 0) return;
  auto &job = jobs_.front();
  const auto known = job.errors.size();
  for (auto index = job.requests_sent - in_flight_; index < job.requests_sent; ++index) {
    const auto end = job.errors.begin() + static_cast<std::ptrdiff_t>(known);
    if (std::find_if(job.errors.begin(), end, [index](const auto &error) { return error.index == index; }) == end)
      job.errors.push_back({index, code, {}});
  }
  std::ranges::sort(job.errors, {}, &RequestError::index);
  end_slice();
}

void Socket::Impl::end_slice() {
  in_flight_ = 0;
  ++slices_;
  if (jobs_.front().sent()) finish_first();
}

void Socket::Impl::start_timer() {
  if (std::exchange(timed_, slices_) == slices_) return;
  timer_.expires_after(options_.timeout);
  timer_.async_wait([weak = weak_from_this(), slice = slices_](const boost::system::error_code &error) {
    const auto self = weak.lock();
    if (!self || error || slice != self->slices_) return;
    self->fail_in_flight(ETIMEDOUT);
    if (!self->turn_posted_) self->send_pending();
  });
}

void Socket::Impl::finish_first() {
  finished_.push_back(std::move(jobs_.front()));
  jobs_.pop_front();
  post_delivery();
}

void Socket::Impl::post_delivery() {
  if (std::exchange(delivery_posted_, true)) return;
  boost::asio::post(loop_, [weak = weak_from_this()] { deliver(weak); });
}

// Holds no reference during the call: the callback may destroy the socket.
void Socket::Impl::deliver(const std::weak_ptr<Impl> &weak) {
  if (const auto self = weak.lock()) self->delivery_posted_ = false;
  for (;;) {
    auto self = weak.lock();
    if (!self || self->finished_.empty()) return;
    const auto job = std::move(self->finished_.front());
    self->finished_.pop_front();
    self.reset();
    if (job.done) job.done(job.errors);
  }
}

void Socket::Impl::wait() {
  waiter_.when_readable([this] { on_readable(); });
}

// After a failed receive the socket stays readable, so waiting for it would be a busy loop.
void Socket::Impl::on_readable() {
  receive_replies();
  if (!turn_posted_) send_pending();
  if (!receive_retry_.is_pending()) wait();
}

Socket::Socket(std::shared_ptr<Impl> impl) : impl_{std::move(impl)} {}
Socket::Socket(Socket &&) noexcept = default;
Socket &Socket::operator=(Socket &&) noexcept = default;
Socket::~Socket() = default;

base::SystemResult<Socket> Socket::open(boost::asio::io_context &loop, const Options &options) {
  auto channel = Channel::open(options.bus, options.receive_buffer);
  if (!channel) return std::unexpected(channel.error());
  auto impl = std::make_shared<Impl>(loop, std::move(*channel), options);
  impl->wait();
  return Socket{std::move(impl)};
}

bool Socket::send(Batch batch, Done done) { return impl_->send(std::move(batch), std::move(done)); }

bool Socket::idle() const { return impl_->idle(); }

std::optional<base::SystemError> Socket::stall() const { return impl_->stall(); }

void Socket::on_stall(std::function<void(const base::SystemError &)> report) {
  impl_->report_stall = std::move(report);
}

}  // namespace sempervivum::netlink
