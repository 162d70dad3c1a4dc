#include "daemon/process/order.hpp"

#include <fmt/format.h>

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

OrderAnswer absence(ChildKind kind, std::string_view how) {
  return {unavailable, fmt::format("the {} process {}\n", traits(kind).name, how)};
}

}  // namespace

ControlMessage to_message(const NumberedOrder &order) {
  auto text = ByteWriter{}.put(order.number, order.order.path, order.order.by).take();
  return {ControlMessage::Kind::order, std::move(text), as_file(order.order.body)};
}

std::optional<NumberedOrder> order_of(const ControlMessage &message) {
  NumberedOrder read;
  auto &[path, body, by] = read.order;
  if (!ByteReader{message.text}.read(read.number, path, by) || !read_body(message, body)) return std::nullopt;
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

void PendingOrders::give(ChildKind kind, ControlChannel *channel, ControlOrder order, AnswerTo answer) {
  const auto number = ++last_;
  const bool given = channel != nullptr && channel->send(to_message(NumberedOrder{number, std::move(order)}));
  if (!given) return answer(absence(kind, "does not run"));
  pending_.emplace(number, Pending{kind, std::move(answer)});
}

void PendingOrders::take(const ControlMessage &message) {
  const auto told = answer_of(message);
  const auto found = told ? pending_.find(told->number) : pending_.end();
  if (found == pending_.end()) return;
  const auto answer = std::move(found->second.answer);
  pending_.erase(found);
  answer(told->answer);
}

void PendingOrders::end(ChildKind kind) {
  std::vector<AnswerTo> waiting;
  for (const auto &[number, one] : pending_)
    if (one.kind == kind) waiting.push_back(one.answer);
  std::erase_if(pending_, [kind](const auto &one) { return one.second.kind == kind; });
  for (const auto &answer : waiting) answer(absence(kind, "has ended before it was done"));
}

}  // namespace sempervivum::daemon
