#include "daemon/ipc/command.hpp"

#include <signal.h>

#include <cerrno>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {
namespace {

constexpr unsigned unavailable = 503;
constexpr std::chrono::seconds begin_timeout{2};
/// Allows for the acknowledgement of a child that began at the last moment.
constexpr std::chrono::milliseconds begin_grace_period{500};

CommandReply unavailable_reply(ChildKind kind, std::string_view how) {
  return {unavailable, base::format("the {} process {}\n", traits(kind).name, how)};
}

}  // namespace

ControlMessage to_message(const NumberedCommand &numbered) {
  return {.kind = ControlMessage::Kind::command, .body = to_bytes(numbered)};
}

std::optional<NumberedCommand> decode_command(const ControlMessage &message) {
  return from_bytes<NumberedCommand>(message.body);
}

ControlMessage to_message(const NumberedReply &answer) {
  return {.kind = ControlMessage::Kind::command_reply, .body = to_bytes(answer)};
}

bool is_abandoned(const NumberedCommand &numbered, base::Instant now) {
  const auto client = numbered.command.client;
  return now > numbered.begin_by || (client > 0 && kill(client, 0) != 0 && errno == ESRCH);
}

void PendingCommands::submit(ChildKind kind, ControlChannel *channel, ControlCommand command, ReplyCallback answer) {
  const NumberedCommand numbered{++last_, std::move(command), base::Clock::now() + begin_timeout};
  if (channel == nullptr) return answer(unavailable_reply(kind, "is not running"));
  channel->send(to_message(numbered));
  const auto number = numbered.number;
  auto &pending =
      pending_.emplace(number, Pending{kind, std::move(answer), boost::asio::steady_timer{io_}}).first->second;
  lifeline_.call_after(pending.limit, begin_timeout + begin_grace_period, [this, kind, number] {
    const auto found = pending_.find(number);
    if (found != pending_.end() && !found->second.begun)
      finish(number, unavailable_reply(kind, "does not answer, so the command is cancelled"));
  });
}

void PendingCommands::on_reply(const ControlMessage &message) {
  const auto reply = from_bytes<NumberedReply>(message.body);
  const auto found = reply ? pending_.find(reply->number) : pending_.end();
  if (found == pending_.end()) return;
  if (reply->answer.status != command_begun) return finish(reply->number, reply->answer);
  found->second.begun = true;
  found->second.limit.cancel();
}

void PendingCommands::finish(std::uint32_t number, const CommandReply &answer) {
  pending_.extract(number).mapped().answer(answer);
}

void PendingCommands::end(ChildKind kind) {
  std::vector<ReplyCallback> waiting;
  for (const auto &[number, one] : pending_)
    if (one.kind == kind) waiting.push_back(one.answer);
  std::erase_if(pending_, [kind](const auto &one) { return one.second.kind == kind; });
  for (const auto &answer : waiting) answer(unavailable_reply(kind, "exited before the command was complete"));
}

}  // namespace sempervivum::daemon
