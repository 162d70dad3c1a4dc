#include "checkers/probes/smtp_probe.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "base/format.hpp"
#include "checkers/probes/endpoint.hpp"

namespace sempervivum::checkers {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::size_t digits = 3;

bool has_code(std::string_view line) { return line.size() >= digits && line.find_first_not_of("0123456789") >= digits; }

/// Whether the reply has another line after this one.
bool is_continuation(std::string_view line) { return has_code(line) && line.size() > digits && line[digits] == '-'; }

constexpr int greeting_code = 220;
constexpr int helo_code = 250;

Outcome in_dialogue(Outcome outcome) {
  outcome.in_dialogue = true;
  return outcome;
}

Outcome dialogue_failure(std::string why) { return in_dialogue(bad(std::move(why))); }

class Dialogue {
 public:
  Dialogue(asio::ip::tcp::socket &socket, base::Duration timeout, Watchdog &watchdog, ProbeTrace *trace)
      : socket_{socket}, timeout_{timeout}, watchdog_{watchdog}, trace_{trace} {}

  /// Sends a command. Returns an outcome only on failure.
  asio::awaitable<std::optional<Outcome>> send_command(std::string line) {
    error_code error;
    if (trace_ != nullptr) trace_->on_sent(line);
    watchdog_.allow(timeout_);
    co_await asio::async_write(socket_, asio::buffer(line), asio::redirect_error(asio::use_awaitable, error));
    if (watchdog_.expired()) co_return in_dialogue(watchdog_.timeout("Write timeout to server"));
    if (error) co_return socket_failure(error, dialogue_failure("Write failure to server"));
    co_return std::nullopt;
  }

  /// Reads a reply, which must have `code` unless that is 0. Returns an outcome only on failure.
  asio::awaitable<std::optional<Outcome>> expect(int code, std::string_view what) {
    SmtpReply reply;
    auto state = SmtpReply::State::incomplete;
    while (state == SmtpReply::State::incomplete) {
      std::array<char, 512> bytes{};
      error_code error;
      watchdog_.allow(timeout_);
      const auto size =
          co_await socket_.async_read_some(asio::buffer(bytes), asio::redirect_error(asio::use_awaitable, error));
      if (watchdog_.expired()) co_return in_dialogue(watchdog_.timeout("Read timeout from server"));
      if (error) co_return socket_failure(error, dialogue_failure("Read failure from server"));
      if (trace_ != nullptr) trace_->on_received({bytes.data(), size});
      state = reply.feed({bytes.data(), size});
    }
    if (state == SmtpReply::State::wrong) co_return dialogue_failure(base::format("Oversized {} from server", what));
    if (code != 0 && reply.code() != code) co_return dialogue_failure(base::format("Bad {} from server", what));
    co_return std::nullopt;
  }

 private:
  asio::ip::tcp::socket &socket_;
  base::Duration timeout_;
  Watchdog &watchdog_;
  ProbeTrace *trace_;
};

}  // namespace

SmtpReply::State SmtpReply::feed(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto end = bytes.find('\n');
    line_ += bytes.substr(0, end);
    size_ += std::min(end, bytes.size());
    if (size_ > max_size) return State::wrong;
    if (end == std::string_view::npos) return State::incomplete;
    if (!is_continuation(line_)) return State::complete;
    line_.clear();
    bytes.remove_prefix(end + 1);
  }
  return State::incomplete;
}

std::optional<int> SmtpReply::code() const {
  if (!has_code(line_) || is_continuation(line_)) return std::nullopt;
  return (line_[0] - '0') * 100 + (line_[1] - '0') * 10 + (line_[2] - '0');
}

Probing probe(const SmtpProbe &plan, ProbeTools tools, base::Instant end) {
  asio::ip::tcp::socket socket{tools.loop};
  Watchdog watchdog{socket, end};
  if (auto failed = co_await connect(socket, plan.target, watchdog)) co_return *failed;
  Dialogue dialogue{socket, plan.target.timeout, watchdog, tools.trace};
  if (auto failed = co_await dialogue.expect(greeting_code, "greeting banner")) co_return *failed;
  if (auto failed = co_await dialogue.send_command("HELO " + plan.helo_name + "\r\n")) co_return *failed;
  if (auto failed = co_await dialogue.expect(helo_code, "HELO response")) co_return *failed;
  if (auto failed = co_await dialogue.send_command("QUIT\r\n")) co_return *failed;
  if (auto failed = co_await dialogue.expect(0, "QUIT response")) co_return *failed;
  co_return good();
}

}  // namespace sempervivum::checkers
