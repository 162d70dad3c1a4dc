#include "checkers/probes/socket_poller.hpp"

#include <array>
#include <cerrno>
#include <utility>

namespace sempervivum::checkers {
namespace {

/// How many get their turn before the loop's other work does.
constexpr std::size_t most_in_a_turn = 32;

/// In which near servers answer.
constexpr std::chrono::milliseconds moment{2};

/// So many do not wait for more, nor for a moment's end: all of them hold memory.
constexpr std::size_t most_in_a_round = 256;

constexpr unsigned number_shift = 32;

}  // namespace

Waiter::Waiter(boost::asio::execution_context &loop) : poller_{boost::asio::use_service<SocketPoller>(loop)} {}

Waiter::~Waiter() { unwatch(); }

void Waiter::begin(base::Fd socket, base::Instant now) {
  unwatch();
  socket_ = socket;
  auto &place = poller_.place_of(socket);
  place.waiter = this;
  ++place.number;
  poller_.next_.add(poller_.mark_of(socket));
  poller_.next_.expect(now);
}

base::SystemResult<void> Waiter::wait(std::uint32_t events) {
  const bool again = std::exchange(awaited_, events) == events;
  if (watched_) return again ? base::SystemResult<void>{} : poller_.watch(*this, EPOLL_CTL_MOD, events);
  if (again) {
    watched_ = true;
    return poller_.watch(*this, EPOLL_CTL_ADD, events);
  }
  poller_.soon_.add(poller_.mark_of(socket_));
  return {};
}

void Waiter::unwatch() {
  if (socket_.is_open()) poller_.place_of(socket_).waiter = nullptr;
  socket_ = {};
  awaited_ = 0;
  watched_ = false;
}

SocketPoller::SocketPoller(boost::asio::execution_context &context)
    : boost::asio::execution_context::service{context},
      loop_{static_cast<boost::asio::io_context &>(context)},
      next_{*this},
      soon_{*this} {}

/// What the kernel keeps for us.
std::uint64_t SocketPoller::mark_of(base::Fd socket) {
  return std::uint64_t{place_of(socket).number} << number_shift | static_cast<std::uint32_t>(socket.number());
}

SocketPoller::Place &SocketPoller::place_of(base::Fd socket) {
  const auto index = static_cast<std::size_t>(socket.number());
  if (index >= places_.size()) places_.resize(index + 1);
  return places_[index];
}

base::SystemResult<void> SocketPoller::open() {
  if (set_) return {};
  base::UniqueFd fd{epoll_create1(EPOLL_CLOEXEC)};
  if (!fd) return base::unexpected(base::SystemError{errno, "make an epoll set"});
  set_.emplace(loop_, fd.release());
  await();
  return {};
}

void SocketPoller::Round::expect(base::Instant when) {
  if (marks_.size() >= most_in_a_round) return arm({});
  if (!is_armed()) arm(when);
}

void SocketPoller::Round::pass(base::Instant now) {
  for (const auto mark : std::exchange(marks_, {})) owner_.tell(mark, now);
  owner_.finish_turn();
}

// Counted from the last of a turn's questions, not from its first.
void SocketPoller::finish_turn() {
  if (!soon_.is_empty()) soon_.expect(base::Clock::now() + moment);
}

base::SystemResult<void> SocketPoller::watch(Waiter &waiter, int action, std::uint32_t events) {
  if (auto opened = open(); !opened) return opened;
  epoll_event event{};
  event.events = events;
  event.data.u64 = mark_of(waiter.socket_);
  if (epoll_ctl(set_->native_handle(), action, waiter.socket_.number(), &event) != 0)
    return base::unexpected(base::SystemError{errno, "wait for a socket"});
  return {};
}

void SocketPoller::await() {
  set_->async_wait(boost::asio::posix::stream_descriptor::wait_read, [this](const boost::system::error_code &error) {
    if (!error) look();
  });
}

void SocketPoller::look() {
  std::array<epoll_event, most_in_a_turn> events;
  const int count = epoll_wait(set_->native_handle(), events.data(), static_cast<int>(events.size()), 0);
  const auto now = base::Clock::now();
  for (int index = 0; index < count; ++index) tell(events[static_cast<std::size_t>(index)].data.u64, now);
  finish_turn();
  await();
}

// An earlier one of the same turn may have ended this one, or used its descriptor again.
void SocketPoller::tell(std::uint64_t mark, base::Instant now) {
  const base::Fd socket{static_cast<int>(static_cast<std::uint32_t>(mark))};
  auto *waiter = place_of(socket).waiter;
  if (waiter != nullptr && mark_of(socket) == mark) waiter->ready(now);
}

}  // namespace sempervivum::checkers
