#include "checkers/probes/datagram.hpp"

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "checkers/probes/deadline.hpp"
#include "checkers/probes/endpoint.hpp"

namespace sempervivum::checkers {

namespace asio = boost::asio;
using boost::system::error_code;

namespace {

std::string_view text_of(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char *>(bytes.data()), bytes.size()};
}

}  // namespace

std::optional<Outcome> Datagrams::send(std::span<const std::byte> payload, LocalConnectError local_error) {
  if (trace_ != nullptr) trace_->on_sent(text_of(payload));
  if (const auto ready = prepare(socket_, target_); !ready) return local_failure(ready.error());
  error_code error;
  socket_.connect({to_asio(target_.address, interface_of(target_)), target_.port}, error);
  if (error && local_error == LocalConnectError::untried) return connect_failure(error.value());
  if (!error) socket_.non_blocking(true, error);
  if (!error) socket_.send(asio::buffer(payload.data(), payload.size()), 0, error);
  answer_end_ = std::min(end_, base::Clock::now() + target_.timeout);
  if (error) return send_failure(error);
  return std::nullopt;
}

asio::awaitable<Datagrams::Reply> Datagrams::receive() {
  Reply reply;
  reply.timed_out = is_over(answer_end_);
  if (reply.timed_out) co_return reply;
  Watchdog watchdog{socket_, answer_end_};
  watchdog.allow(target_.timeout);
  const auto size = co_await socket_.async_receive(asio::buffer(buffer_.data(), buffer_.size()),
                                                   asio::redirect_error(asio::use_awaitable, reply.error));
  reply.timed_out = watchdog.expired();
  reply.bytes = std::span<const std::byte>{buffer_.data(), size};
  if (trace_ != nullptr && size != 0) trace_->on_received(text_of(reply.bytes));
  co_return reply;
}

}  // namespace sempervivum::checkers
