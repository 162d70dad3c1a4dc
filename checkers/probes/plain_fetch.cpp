#include "checkers/probes/plain_fetch.hpp"

#include <fmt/format.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "base/expected.hpp"
#include "checkers/probes/endpoint.hpp"

namespace sempervivum::checkers {
namespace {

constexpr std::size_t answer_room = std::size_t{4} * 1024;
constexpr unsigned reads_in_a_turn = 16;

}  // namespace

std::string http_request(const HttpPage &page, parser::HttpProtocol protocol) {
  return fmt::format("GET {} HTTP/1.{}\r\nUser-Agent: KeepAliveClient\r\n{}Host: {}\r\n\r\n", page.path,
                     protocol == parser::HttpProtocol::http_1_1 ? 1 : 0,
                     protocol == parser::HttpProtocol::http_1_0 ? "" : "Connection: close\r\n", page.host);
}

PlainFetch::PlainFetch(boost::asio::io_context &loop, const HttpProbe &plan, const HttpPage &page, HttpReply &reply,
                       base::Instant end, Done done)
    : Waiter{loop},
      Deadline{timers_of(loop)},
      plan_{plan},
      page_{page},
      reply_{reply},
      done_{std::move(done)},
      end_{end} {}

std::optional<Outcome> PlainFetch::begin(base::Instant now) {
  auto attempt = request_connection(plan_.target, FirstWord::ours);
  if (attempt.ended && attempt.ended->kind != Outcome::Kind::good) return std::move(attempt.ended);
  socket_ = std::move(attempt.fd);
  arm(std::min(now + plan_.target.timeout, end_));
  Waiter::begin(socket_.borrow(), now);
  return std::nullopt;
}

// A connection still under way says EAGAIN, one that has failed why.
std::optional<Outcome> PlainFetch::ask(base::Instant now) {
  if (request_.empty()) request_ = http_request(page_, plan_.protocol);
  const auto sent = ::send(socket_.number(), request_.data(), request_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent < 0 && errno == EAGAIN) return await(step_, now);
  if (sent < 0 && step_ == Step::connect) return bad(base::errno_text(errno));
  if (sent < 0) return bad("Cannot send get request: " + base::errno_text(errno));
  request_.erase(0, static_cast<std::size_t>(sent));
  if (!request_.empty()) return await(Step::ask, now);
  request_.shrink_to_fit();
  return await(Step::hear, now);
}

std::optional<Outcome> PlainFetch::await(Step step, base::Instant now) {
  step_ = step;
  arm(std::min(now + plan_.target.timeout, end_));
  const auto waiting = wait(step == Step::hear ? EPOLLIN : EPOLLOUT);
  if (!waiting) return untried(waiting.error().message());
  return std::nullopt;
}

// The answer_room is on the stack of this call: there are as many fetches as there are
// servers that let us wait. An endless page gets one turn.
std::optional<Outcome> PlainFetch::hear(base::Instant now) {
  std::array<char, answer_room> bytes;
  for (unsigned reads = 0; reads < reads_in_a_turn && !complete_; ++reads) {
    const auto size = ::recv(socket_.number(), bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (size < 0 && errno == EAGAIN) break;
    if (size < 0) return bad("Read error: " + base::errno_text(errno));
    complete_ = size == 0 || reply_.feed({bytes.data(), static_cast<std::size_t>(size)}) != HttpReply::State::more;
  }
  if (complete_) return std::nullopt;
  // What always has something to read would never let a timer have its turn.
  if (now >= end_) return bad("Timeout WEB read");
  return await(Step::hear, now);
}

void PlainFetch::ready(base::Instant now) {
  std::optional<Outcome> failed;
  try {
    failed = step_ == Step::hear ? hear(now) : ask(now);
  } catch (const std::exception &error) {
    // Memory gone is not the server's fault.
    failed = untried(error.what());
  }
  if (failed || complete_) end(std::move(failed), now);
}

void PlainFetch::pass(base::Instant now) {
  switch (step_) {
    case Step::connect: return end(bad("connection timeout"), now);
    case Step::ask: return end(bad("Timeout WEB write"), now);
    case Step::hear: return end(bad("Timeout WEB read"), now);
  }
}

void PlainFetch::end(std::optional<Outcome> failed, base::Instant now) {
  cancel();
  unwatch();
  socket_.close();
  const auto done = std::move(done_);
  done(std::move(failed), now);
}

}  // namespace sempervivum::checkers
