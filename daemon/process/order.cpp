#include "daemon/process/order.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <cerrno>
#include <charconv>
#include <utility>
#include <vector>

#include "daemon/host/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

/// A body may be longer than a message.
base::UniqueFd as_file(const std::string &body) {
  auto file = memory_file("order", body);
  return file ? std::move(*file) : base::UniqueFd{};
}

/// False: there is none.
bool read_body(const ControlMessage &message, std::string &body) {
  auto read = message.file ? read_memory_file(message.file.borrow()) : base::unexpected(base::SystemError{});
  if (read) body = std::move(*read);
  return read.has_value();
}

constexpr unsigned unavailable = 503;
constexpr std::chrono::seconds time_to_begin{2};
/// For the message of a child that has begun at the last moment.
constexpr std::chrono::milliseconds time_to_tell{500};

OrderAnswer absence(ChildKind kind, std::string_view how) {
  return {unavailable, fmt::format("the {} process {}\n", traits(kind).name, how)};
}

}  // namespace

ControlMessage to_message(const NumberedOrder &order) {
  const auto client = static_cast<std::uint32_t>(order.order.client);
  const auto begin_by = std::to_string(order.begin_by.time_since_epoch().count());
  auto text = ByteWriter{}.put(order.number, order.order.path, order.order.by, client, begin_by).take();
  return {ControlMessage::Kind::order, std::move(text), as_file(order.order.body)};
}

std::optional<NumberedOrder> order_of(const ControlMessage &message) {
  NumberedOrder read;
  auto &order = read.order;
  std::uint32_t client = 0;
  std::string begin_by;
  if (!ByteReader{message.text}.read(read.number, order.path, order.by, client, begin_by) ||
      !read_body(message, order.body))
    return std::nullopt;
  order.client = static_cast<pid_t>(client);
  base::Instant::rep ticks = 0;
  std::from_chars(begin_by.data(), begin_by.data() + begin_by.size(), ticks);
  read.begin_by = base::Instant{base::Instant::duration{ticks}};
  return read;
}

ControlMessage to_message(const NumberedAnswer &answer) {
  auto text = ByteWriter{}.put(answer.number, answer.answer.status).take();
  return {ControlMessage::Kind::order_answer, std::move(text), as_file(answer.answer.body)};
}

std::optional<NumberedAnswer> answer_of(const ControlMessage &message) {
  NumberedAnswer read;
  auto &[status, body] = read.answer;
  if (!ByteReader{message.text}.read(read.number, status) || !read_body(message, body)) return std::nullopt;
  return read;
}

bool is_abandoned(const NumberedOrder &order, base::Instant now) {
  const auto client = order.order.client;
  return now > order.begin_by || (client > 0 && kill(client, 0) != 0 && errno == ESRCH);
}

void PendingOrders::give(ChildKind kind, ControlChannel *channel, ControlOrder order, AnswerTo answer) {
  const NumberedOrder numbered{++last_, std::move(order), base::Clock::now() + time_to_begin};
  if (channel == nullptr || !channel->send(to_message(numbered))) return answer(absence(kind, "does not run"));
  const auto number = numbered.number;
  auto &pending =
      pending_.emplace(number, Pending{kind, std::move(answer), boost::asio::steady_timer{io_}}).first->second;
  lifeline_.call_after(pending.limit, time_to_begin + time_to_tell, [this, kind, number] {
    const auto found = pending_.find(number);
    if (found != pending_.end() && !found->second.begun)
      finish(number, absence(kind, "does not answer, so the command is cancelled"));
  });
}

void PendingOrders::take(const ControlMessage &message) {
  const auto told = answer_of(message);
  const auto found = told ? pending_.find(told->number) : pending_.end();
  if (found == pending_.end()) return;
  if (told->answer.status != order_begun) return finish(told->number, told->answer);
  found->second.begun = true;
  found->second.limit.cancel();
}

void PendingOrders::finish(std::uint32_t number, const OrderAnswer &answer) {
  pending_.extract(number).mapped().answer(answer);
}

void PendingOrders::end(ChildKind kind) {
  std::vector<AnswerTo> waiting;
  for (const auto &[number, one] : pending_)
    if (one.kind == kind) waiting.push_back(one.answer);
  std::erase_if(pending_, [kind](const auto &one) { return one.second.kind == kind; });
  for (const auto &answer : waiting) answer(absence(kind, "has ended before it was done"));
}

}  // namespace sempervivum::daemon
