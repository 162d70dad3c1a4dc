#include "daemon/status/status_server.hpp"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <string>
#include <string_view>

#include "base/descriptor.hpp"
#include "base/host_name.hpp"
#include "base/text.hpp"
#include "daemon/api/http_server.hpp"
#include "daemon/api/routes.hpp"
#include "daemon/host/privileges.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/status/collector.hpp"
#include "daemon/status/event_feed.hpp"
#include "daemon/status/status_page.hpp"
#include "event/signals.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::seconds status_idle_timeout{60};

base::UniqueFd descriptor(std::string_view number) { return base::UniqueFd{base::leading_number(number, -1)}; }

/// Ignores the reload and dump signals that are meant for the daemon, which would terminate this process.
void ignore_dump_signals() {
  for (const int number : {SIGHUP, SIGUSR1, SIGUSR2, SIGRTMIN + 2, SIGRTMAX - 1, SIGPIPE}) signal(number, SIG_IGN);
}

class StatusServer {
 public:
  StatusServer(boost::asio::io_context &io, base::UniqueFd listener, base::UniqueFd parent)
      : io_{io},
        idle_timer_{io_},
        collector_{io_, std::move(parent), [this] { io_.stop(); }},
        events_{io_, [this](const ReportRequest &request) { collector_.ask_parent(request); }},
        server_{io_, std::move(listener), HttpLimits{},
                [this](const HttpRequest &request, HttpServer::Respond respond) {
                  handle_request(request, std::move(respond));
                }} {
    collector_.on_events([this](std::string_view lines) { events_.take(lines); });
    restart_idle_timer();
  }

  void run() { io_.run(); }

 private:
  void restart_idle_timer() {
    idle_timer_.expires_after(status_idle_timeout);
    idle_timer_.async_wait([this](const boost::system::error_code &cancelled) {
      if (cancelled) return;
      if (server_.connections() > 0 || events_.has_followers()) return restart_idle_timer();
      io_.stop();
    });
  }

  void handle_request(const HttpRequest &request, HttpServer::Respond respond) {
    restart_idle_timer();
    if (request.method != "GET") return respond(method_not_allowed("GET, HEAD"));
    if (request.target == json_dump_path) return dump(std::move(respond));
    if (request.target.substr(0, request.target.find('?')) == events_path)
      return events_.answer(request, std::move(respond));
    if (find_route(request.target) == nullptr) return respond(answer({}, request.target));
    collector_.collect([this, target = request.target, respond = std::move(respond)](const Reports &reports) {
      if (target != cached_.target || collector_.generation() != cached_.generation)
        cached_ = {target, collector_.generation(), build_answer(reports, target)};
      respond(cached_.answer);
    });
  }

  static HttpAnswer build_answer(const Reports &reports, const std::string &target) {
    const PageContext site{base::short_host_name(), base::Clock::now(), base::seconds_since_1970()};
    return answer(status_page(reports, site), target);
  }

  void dump(HttpServer::Respond respond) {
    collector_.collect_dump([respond = std::move(respond)](const std::optional<std::string> &text) {
      if (!text) return respond({503, "the VRRP process does not answer\n"});
      respond({200, *text, "application/json"});
    });
  }

  /// The last answer, cached for further clients of the same target.
  struct CachedAnswer {
    std::string target;
    unsigned long generation = 0;
    HttpAnswer answer;
  };

  boost::asio::io_context &io_;
  CachedAnswer cached_;
  boost::asio::steady_timer idle_timer_;
  Collector collector_;
  EventFeed events_;
  HttpServer server_;
};

}  // namespace

bool is_status_server(std::span<char *const> argv) {
  return argv.size() == 3 && argv[0] == std::string_view{status_server_name};
}

int run_status_server(std::span<char *const> argv) {
  keep_privileges(0);
  // Other processes of the same user must not trace this one.
  prctl(PR_SET_DUMPABLE, 0);
  ignore_dump_signals();
  event::unblock_signals();
  prctl(PR_SET_NAME, status_server_name);
  boost::asio::io_context io{1};
  // The parent starts another process for the waiting client.
  if (!base::prepare_loop(io)) return exit_shortage;
  StatusServer{io, descriptor(argv[1]), descriptor(argv[2])}.run();
  return 0;
}

}  // namespace sempervivum::daemon
