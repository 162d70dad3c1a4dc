#include "checkers/engine/checker.hpp"

#include <vector>

#include "servers.hpp"
#include "without_descriptors.hpp"

namespace checker_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;
using namespace std::chrono_literals;

namespace {

asio::awaitable<void> hang(tcp::socket &socket) {
  for (;;) co_await on_result(socket);
}

std::shared_ptr<const CheckPlan> plan_for(std::uint16_t port, unsigned retry) {
  auto plan = std::make_shared<CheckPlan>();
  plan->probe = TcpProbe{target(port)};
  plan->verdict = {.retry = retry, .alpha = false, .delay_before_retry = 1ms, .delay_loop = 2ms};
  return plan;
}

struct ReportListener final : CheckListener {
  explicit ReportListener(std::function<void(const ProbeReport &)> taken) : take{std::move(taken)} {}
  void on_result(CheckId, const ProbeReport &report) override { take(report); }
  std::function<void(const ProbeReport &)> take;
};

}  // namespace

TEST_CASE("a check runs repeatedly and reports when its verdict changes") {
  IN_NETWORK_NAMESPACE
  sempervivum::test::ip("link set lo up");
  ProbeFixture fixture;
  std::vector<bool> changes;
  int reports = 0;
  auto server = std::make_unique<Server>(fixture.loop, hang);
  const auto port = server->port();
  ReportListener listener{[&](const ProbeReport &report) {
    ++reports;
    if (report.changed) changes.push_back(report.up);
  }};
  Checker checker{fixture.tools, plan_for(port, 2), {}, listener, {}};
  checker.start(0ms);
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return reports == 3; }));
  CHECK(changes.empty());
  server.reset();
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return !changes.empty(); }));
  CHECK(changes == std::vector{false});
  CHECK(reports == 6);
}

TEST_CASE("a check keeps the reason of its failure until all its urls have passed") {
  IN_NETWORK_NAMESPACE
  sempervivum::test::ip("link set lo up");
  ProbeFixture fixture;
  std::string asked;
  const Server server{fixture.loop, [&asked](tcp::socket &socket) -> asio::awaitable<void> {
                        const auto request = co_await on_result(socket);
                        asked += request.at(std::string_view{"GET /"}.size());
                        const std::string status = asked.size() == 2 ? "503" : "200";
                        co_await send_text(socket, "HTTP/1.0 " + status + " -\r\n\r\n");
                      }};
  HttpProbe probe;
  probe.target = target(server.port());
  for (const auto *path : {"/a", "/b"}) {
    probe.pages.emplace_back().path = path;
    probe.pages.back().statuses = {{200, 200}};
  }
  auto plan = std::make_shared<CheckPlan>(*plan_for(server.port(), 1));
  plan->probe = probe;
  std::vector<std::string> reasons;
  std::string actions;
  std::optional<Checker> checker;
  ReportListener listener{[&](const ProbeReport &report) {
    reasons.emplace_back(checker->failure());
    actions += report.is_repeated_success() ? '.' : report.up ? 'U' : 'D';
    if (reasons.size() == 5) checker->suspend();
  }};
  checker.emplace(fixture.tools, plan, Assumption{false}, listener, CheckId{});
  checker->start(0ms);
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return reasons.size() == 5; }));
  const std::string why = "HTTP status code 503 (url /b)";
  CHECK(asked == "abbab");
  CHECK(actions == ".D..U");
  CHECK(reasons == std::vector<std::string>{"", why, why, why, ""});
}

TEST_CASE("a suspended or destroyed check reports nothing more") {
  IN_NETWORK_NAMESPACE
  sempervivum::test::ip("link set lo up");
  ProbeFixture fixture;
  int reports = 0;
  const Server server{fixture.loop, hang};
  ReportListener listener{[&](const ProbeReport &) { ++reports; }};
  auto checker = std::make_unique<Checker>(fixture.tools, plan_for(server.port(), 0),
                                           sempervivum::checkers::Assumption{}, listener, CheckId{});
  checker->start(0ms);
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return server.served() == 1; }));
  checker->suspend();
  const int before = reports;
  fixture.loop.restart();
  fixture.loop.run_for(20ms);
  CHECK(reports == before);
  checker->start(0ms);
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return server.served() > 1; }));
  const int last = reports;
  checker.reset();
  fixture.loop.restart();
  fixture.loop.run_for(20ms);
  CHECK(reports <= last + 1);
}

TEST_CASE("a probe that lacks resources changes nothing, and is repeated before the interval ends") {
  IN_NETWORK_NAMESPACE
  sempervivum::test::ip("link set lo up");
  ProbeFixture fixture;
  int reports = 0;
  ReportListener listener{[&](const ProbeReport &) { ++reports; }};
  auto plan = std::make_shared<CheckPlan>();
  plan->probe = TcpProbe{target(1)};
  plan->verdict.delay_loop = 1h;
  Checker checker{fixture.tools, plan, {}, listener, {}};
  checker.start(0ms);
  {
    const sempervivum::test::WithoutDescriptors shortage;
    REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return reports == 2; }));
  }
  CHECK(checker.verdict().up());
  CHECK(checker.shortage() == "open a socket: Too many open files");
  REQUIRE(sempervivum::test::run_until(fixture.loop, [&] { return !checker.verdict().up(); }));
  CHECK(checker.shortage().empty());
}

}  // namespace checker_test
