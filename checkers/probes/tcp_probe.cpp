#include "checkers/probes/tcp_probe.hpp"

#include <sys/epoll.h>

#include <utility>

#include "checkers/probes/endpoint.hpp"

namespace sempervivum::checkers {

TcpAttempt::TcpAttempt(boost::asio::io_context &loop, Asker &asker)
    : Waiter{loop}, Deadline{timers_of(loop)}, asker_{asker} {}

std::optional<Outcome> TcpAttempt::begin(const Target &target, base::Instant now) {
  auto attempt = request_connection(target);
  if (attempt.ended) return std::move(attempt.ended);
  socket_ = std::move(attempt.fd);
  arm(now + target.timeout);
  Waiter::begin(socket_.borrow(), now);
  return std::nullopt;
}

void TcpAttempt::ready(base::Instant now) {
  if (auto outcome = glance(socket_.borrow())) return end(std::move(*outcome), now);
  const auto waiting = wait(EPOLLOUT);
  if (!waiting) end(untried(waiting.error().message()), now);
}

void TcpAttempt::pass(base::Instant now) { end(bad("connection timeout"), now); }

void TcpAttempt::end(Outcome outcome, base::Instant now) {
  cancel();
  unwatch();
  socket_.close();
  asker_.hear(std::move(outcome), now);
}

}  // namespace sempervivum::checkers
