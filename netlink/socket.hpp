/// Sends batches of requests to the kernel without blocking.
///
/// rtnetlink executes requests before sendmsg(2) returns, so a batch that fits the time budget is complete when send()
/// returns. A longer one continues in later iterations of the event loop, so that thousands of addresses do not delay
/// an advert. Batches are never interleaved.
///
/// Each request ends in success or in one RequestError, matched by sequence number. Only the last request of a slice
/// asks for an acknowledgement. The kernel always reports failures, and in order, so a request without an error before
/// that acknowledgement has succeeded. If replies are lost (a receive overrun or a timeout), the affected requests fail
/// with ENOBUFS or ETIMEDOUT, although they may have been executed.
///
/// If sendmsg(2) fails for a shortage, nothing was executed. The socket then keeps that slice and all behind it, and
/// sends them in order when the shortage has ended. It does not repeat a request that the kernel has answered with
/// ENOMEM, because that would reorder requests or hold up the others. The caller does that (transient.hpp).
///
/// The socket runs on the thread of its io_context. Destroying it drops unsent requests and calls no callback.
#pragma once

#include <linux/netlink.h>

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "base/clock.hpp"
#include "base/system_error.hpp"
#include "netlink/batch.hpp"
#include "netlink/transient.hpp"

namespace sempervivum::netlink {

/// How one request of a batch failed.
struct RequestError {
  /// Position in the batch, from 0.
  std::size_t index = 0;
  /// errno
  int code = 0;
  /// The kernel's error text; often empty.
  std::string text;

  bool operator==(const RequestError &) const = default;
  /// "File exists" or "Numerical result out of range: Cannot assign …"
  std::string message() const;
};

class Socket {
 public:
  struct Options {
    /// The time for requests in one iteration of the event loop. 2 ms suffice for about 100 IPv4 addresses. For IPv6
    /// the kernel slows down with each address that already exists.
    base::Duration budget = std::chrono::milliseconds{2};
    /// The maximum bytes per sendmsg; slices shrink while the kernel is slow. A longer request is sent alone.
    std::size_t slice = 4096;
    base::Duration timeout = std::chrono::seconds{2};
    int receive_buffer = 1 << 20;
    /// The netlink family: NETLINK_ROUTE or NETLINK_GENERIC.
    int bus = NETLINK_ROUTE;
    /// If false, a shortage in sendmsg fails the requests. That is for a caller that blocks until they are answered.
    bool keeps_unsent = true;
  };
  /// Receives the failures in batch order, at most one per request. The span is valid during the call. It is called
  /// from the event loop, never from inside send().
  using Done = std::function<void(std::span<const RequestError>)>;

  static base::SystemResult<Socket> open(boost::asio::io_context &loop, const Options &options);
  static base::SystemResult<Socket> open(boost::asio::io_context &loop) { return open(loop, Options{}); }
  Socket(Socket &&) noexcept;
  Socket &operator=(Socket &&) noexcept;
  Socket(const Socket &) = delete;
  Socket &operator=(const Socket &) = delete;
  ~Socket();

  /// Queues the batch behind earlier ones, and returns whether the kernel has already executed it. `done` gets the
  /// result in a later iteration of the event loop. An error of sendmsg other than a shortage is reported for each
  /// affected request.
  bool send(Batch batch, Done done);

  /// Whether all requests have been sent and answered.
  bool idle() const;
  /// Returns why requests cannot be sent, or their replies not be received, at present.
  std::optional<base::SystemError> stall() const;
  /// Sets the callback for the beginning of each stall. It must not use the socket.
  void on_stall(std::function<void(const base::SystemError &)> report);

 private:
  class Impl;
  explicit Socket(std::shared_ptr<Impl> impl);

  std::shared_ptr<Impl> impl_;
};

}  // namespace sempervivum::netlink
