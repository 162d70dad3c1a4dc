#include "daemon/status/event_feed.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "base/clock.hpp"
#include "base/text.hpp"
#include "daemon/api/event.hpp"

namespace sempervivum::daemon {
namespace {

constexpr const char *lines_type = "application/x-ndjson";

std::uint64_t query_number(std::string_view text, std::string_view mark) {
  const auto at = text.find(mark);
  return at == std::string_view::npos ? 0 : base::leading_number<std::uint64_t>(text.substr(at + mark.size()));
}

bool wants_follow(std::string_view target) {
  return target.substr(std::min(target.find('?'), target.size())).contains("follow");
}

}  // namespace

bool Followers::has_room_for(uid_t user) const {
  const auto own = std::ranges::count(all_, user, &Follower::user);
  return all_.size() < max_count && static_cast<std::size_t>(own) < max_per_user;
}

void Followers::add(base::UniqueFd connection, uid_t user, std::uint64_t known, std::string_view first) {
  if (!has_room_for(user)) return;
  all_.push_back({base::Descriptor{io_, std::move(connection)}, user, known});
  const auto follower = std::prev(all_.end());
  if (send_to(*follower, first))
    await_end(follower);
  else
    all_.erase(follower);
}

/// A follower sends nothing after its request, so it is disconnected on EOF and on any data.
void Followers::await_end(Position follower) {
  follower->connection.when_readable([this, follower] { all_.erase(follower); });
}

void Followers::broadcast(const std::function<std::string(std::uint64_t known)> &text_after) {
  std::erase_if(all_, [&](Follower &follower) { return !send_to(follower, text_after(follower.known)); });
}

bool Followers::send_to(Follower &follower, std::string_view text) {
  if (text.empty()) return true;
  const auto sent = send(follower.connection.number(), text.data(), text.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  return sent == static_cast<ssize_t>(text.size());
}

void EventFeed::answer(const HttpRequest &request, HttpServer::Respond respond) {
  if (known_) return respond_now(request, respond);
  if (waiting_.size() >= max_waiting) return respond({503, "keepalived does not answer\n"});
  waiting_.push_back([this, request, respond = std::move(respond)] { respond_now(request, respond); });
  if (!std::exchange(asked_, true)) ask_({ReportKind::events});
}

void EventFeed::respond_now(const HttpRequest &request, const HttpServer::Respond &respond) {
  const auto known = query_number(request.target, "after=");
  if (!wants_follow(request.target)) return respond({200, after(known), lines_type, {}});
  if (!followers_.has_room_for(request.user)) return respond({503, "too many clients are following events\n"});
  // An id is a time of day, so one from before a restart lies in the future if the clock was set back.
  const auto sent = std::max(last(), std::min(known, static_cast<std::uint64_t>(base::seconds_since_1970() * 1e6)));
  respond({200, after(known), lines_type, [this, sent, user = request.user](base::UniqueFd connection) {
             followers_.add(std::move(connection), user, sent, after(sent));
           }});
}

std::string EventFeed::after(std::uint64_t known) const {
  std::string text;
  for (auto line = lines_.upper_bound(known); line != lines_.end(); ++line) text += line->second;
  return text;
}

void EventFeed::take(std::string_view lines) {
  const auto sent = last();
  while (!lines.empty()) {
    const auto line = lines.substr(0, lines.find('\n') + 1);
    if (line.empty()) break;
    lines_.try_emplace(record::from_json<EventRecord>(line).value_or(EventRecord{}).id.value_or(0), line);
    lines.remove_prefix(line.size());
  }
  followers_.broadcast([this, sent](std::uint64_t known) { return after(std::max(known, sent)); });
  while (lines_.size() > max_count) lines_.erase(lines_.begin());
  known_ = true;
  ask_({ReportKind::newer_events, last()});
  for (const auto &respond : std::exchange(waiting_, {})) respond();
}

}  // namespace sempervivum::daemon
