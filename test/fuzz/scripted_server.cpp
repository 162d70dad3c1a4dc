#include "scripted_server.hpp"

#include <sys/socket.h>

#include <array>
#include <boost/asio/co_spawn.hpp>
#include <cstdlib>
#include <optional>
#include <utility>

#include "base/fd.hpp"
#include "checkers/probes/page_fetcher.hpp"

namespace sempervivum::fuzz {
namespace {

using checkers::Outcome;

/// The other end of the socket that was opened last.
base::UniqueFd &server_end() {
  static base::UniqueFd end;
  return end;
}

/// The probes that open a socket themselves use neither scripts nor web pages.
struct UnusedTools final : base::ScriptRunner, checkers::PageFetcher {
  void run(const base::Command &, base::Duration, base::ScriptRunner::Done) override { std::abort(); }
  void configure(std::optional<checkers::FetchSetup>) override { std::abort(); }
  void fetch(checkers::PageOrder, checkers::PageFetcher::Done) override { std::abort(); }
};

/// A probe must not trace bytes that the server has not sent.
struct CountingTrace final : checkers::ProbeTrace {
  void on_sent(std::string_view) override {}
  void on_received(std::string_view bytes) override { received += bytes.size(); }

  std::size_t received = 0;
};

}  // namespace

Outcome play(const ServerScript &script, const std::function<checkers::Probing(checkers::ProbeTools)> &probe) {
  boost::asio::io_context loop;
  UnusedTools unused;
  CountingTrace trace;
  std::optional<Outcome> outcome;
  boost::asio::co_spawn(loop, probe({loop, unused, unused, &trace}),
                        [&outcome](const std::exception_ptr &thrown, Outcome result) {
                          if (thrown) std::rethrow_exception(thrown);
                          outcome = std::move(result);
                        });
  loop.poll();
  std::size_t sent = 0;
  const bool repeats = script.end == ServerScript::End::repeats;
  do {
    for (const auto piece : script.pieces) {
      if (outcome) break;
      if (send(server_end().number(), piece.data(), piece.size(), MSG_NOSIGNAL) < 0) break;
      sent += piece.size();
      loop.poll();
    }
  } while (repeats && !outcome && sent != 0 && sent < ServerScript::max_repeated);
  if (script.end != ServerScript::End::stays_silent) server_end() = {};
  while (!outcome)
    if (loop.run_one() == 0) std::abort();
  if (trace.received > sent) std::abort();
  return *outcome;
}

}  // namespace sempervivum::fuzz

extern "C" int socket(int, int type, int) noexcept {
  // Unlike datagrams, sequenced packets tell the reader that the other end has gone.
  const bool is_stream = (type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) == SOCK_STREAM;
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, (is_stream ? SOCK_STREAM : SOCK_SEQPACKET) | SOCK_NONBLOCK, 0, ends.data()) != 0)
    std::abort();
  sempervivum::fuzz::server_end() = sempervivum::base::UniqueFd{ends[1]};
  return ends[0];
}

extern "C" int connect(int, const sockaddr *, socklen_t) { return 0; }
