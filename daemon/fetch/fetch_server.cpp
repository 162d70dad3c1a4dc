#include "daemon/fetch/fetch_server.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <exception>
#include <limits>
#include <memory>
#include <utility>

#include "checkers/probes/http_fetch.hpp"
#include "daemon/fetch/fetch_channel.hpp"
#include "daemon/host/daemonise.hpp"
#include "daemon/host/process_tuning.hpp"
#include "daemon/options/exit_code.hpp"

namespace sempervivum::daemon {
namespace {

/// A probe in progress.
class PageCheck final : private checkers::ProbeTrace {
 public:
  explicit PageCheck(FetchRequest request)
      : request_{std::move(request)}, reply_{request_.plan.pages.front(), false, request_.is_traced ? this : nullptr} {}
  PageCheck(const PageCheck &) = delete;
  PageCheck &operator=(const PageCheck &) = delete;

  checkers::PageExchange exchange(checkers::TlsContext &tls) {
    return {request_.plan, request_.plan.pages.front(), reply_, tls, request_.end};
  }

  FetchAnswer answer(std::optional<checkers::Outcome> failed) try {
    return {request_.id, failed ? std::move(*failed) : reply_.evaluate(), std::move(received_)};
  } catch (const std::exception &) {
    return {request_.id, checkers::local_failure(std::current_exception())};
  }

 private:
  void on_sent(std::string_view) override {}
  void on_received(std::string_view bytes) override { received_ += bytes.substr(0, max_bytes - received_.size()); }

  FetchRequest request_;
  checkers::HttpReply reply_;
  std::string received_;
};

class FetchServer {
 public:
  FetchServer(boost::asio::io_context &io, base::UniqueFd socket, FetchOrigin origin)
      : io_{io},
        origin_{origin},
        channel_{io,
                 std::move(socket),
                 {.max_message_size = std::numeric_limits<std::size_t>::max(), .accepts_files = true},
                 {[this](std::string_view message, base::UniqueFd file) { on_message(message, std::move(file)); },
                  [](FetchChannel::End) { exit_confined(exit_ok); }}} {}

 private:
  void on_message(std::string_view message, base::UniqueFd socket) {
    auto command = decode_fetch_command(message);
    if (!command || std::holds_alternative<checkers::FetchSetup>(*command) == is_confined_)
      exit_confined(exit_internal);
    if (auto *request = std::get_if<FetchRequest>(&*command)) return begin(std::move(*request), std::move(socket));
    if (const auto *setup = std::get_if<checkers::FetchSetup>(&*command)) return set_up(*setup);
    channel_.send(encode(FetchPing{}));
  }

  // OpenSSL has accepted the keys in the checker process, so only a shortage can fail here.
  void set_up(const checkers::FetchSetup &setup) {
    if (setup.uses_tls && !tls_.configure(setup.keys)) exit_confined(exit_shortage);
    const auto confined = confine();
    if (!confined) exit_confined(exit_status_for(confined.error().code));
    is_confined_ = true;
    channel_.send(encode(FetchReady{*confined, origin_}));
  }

  void begin(FetchRequest request, base::UniqueFd socket) {
    const auto id = request.id;
    if (!socket) return channel_.send(encode(FetchAnswer{id, checkers::local_failure({EMFILE, "receive the socket"})}));
    try {
      const auto check = std::make_shared<PageCheck>(std::move(request));
      checkers::exchange_page(io_, std::move(socket), check->exchange(tls_),
                              [this, check](auto failed) { channel_.send(encode(check->answer(std::move(failed)))); });
    } catch (const std::exception &) {
      channel_.send(encode(FetchAnswer{id, checkers::local_failure(std::current_exception())}));
    }
  }

  boost::asio::io_context &io_;
  FetchOrigin origin_;
  bool is_confined_ = false;
  checkers::TlsContext tls_;
  FetchChannel channel_;
};

/// The other signals of the daemon stay blocked, because they are meant for its other processes.
void accept_sigterm() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigprocmask(SIG_UNBLOCK, &set, nullptr);
}

}  // namespace

bool is_fetch_server(std::span<char *const> argv) {
  return argv.size() == 1 && argv[0] == std::string_view{fetch_server_name};
}

// If the checker process has died before the parent-death signal is set, the channel has ended.
void run_fetch_server(FetchOrigin origin) try {
  prctl(PR_SET_NAME, fetch_server_name);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  accept_sigterm();
  allow_many_files();
  base::UniqueFd socket{fcntl(STDIN_FILENO, F_DUPFD, STDERR_FILENO + 1)};
  // An intruder must not reach the terminal or the journal. A sanitizer reports there, though.
  if (!has_sanitizers) detach_streams();
  boost::asio::io_context io{BOOST_ASIO_CONCURRENCY_HINT_UNSAFE_IO};
  if (!socket || !base::prepare_loop(io)) exit_confined(exit_shortage);
  FetchServer server{io, std::move(socket), origin};
  io.run();
  exit_confined(exit_internal);
} catch (const std::exception &) {
  exit_confined(exit_shortage);
}

}  // namespace sempervivum::daemon
