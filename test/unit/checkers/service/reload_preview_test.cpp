#include "checkers/service/reload_preview.hpp"

#include "catch.hpp"
#include "checkers/plans.hpp"

namespace reload_preview_test {

using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;

namespace {

std::string service(const std::string &lines, const std::string &address = "10.0.0.1") {
  return "virtual_server " + address + " 80 {\n lb_algo rr\n protocol TCP\n quorum_down \"/n qdown\"\n" + lines + "}\n";
}

std::string server(int number, const std::string &lines = "") {
  return " real_server 10.0.1." + std::to_string(number) + " 80 {\n notify_down \"/n down\"\n" + lines +
         "  TCP_CHECK {\n  }\n }\n";
}

std::vector<ServiceChange> preview(const std::string &before, const std::string &after) {
  return preview_reload(plan_of(before), plan_of(after));
}

}  // namespace

TEST_CASE("unchanged or reordered entries are not listed") {
  const auto one = service(server(1));
  const auto other = service(server(2), "10.0.0.2");
  CHECK(preview(one + other, other + one).empty());
}

TEST_CASE("the preview lists added, removed, drained and reweighted servers") {
  const auto before = service(" alpha\n" + server(1) + server(2) + server(3));
  const auto changes = preview(before, service(" alpha\n" + server(2, "  weight 5\n") + server(3) + server(4)));
  REQUIRE(changes.size() == 1);
  using enum ServerChange::Kind;
  CHECK(changes[0].servers == std::vector<ServerChange>{{added, "[10.0.1.4]:tcp:80", 0, 1},
                                                        {changed, "[10.0.1.2]:tcp:80", 1, 5},
                                                        {removed, "[10.0.1.1]:tcp:80", 1, 0}});
  CHECK(changes[0].scripts == std::vector<std::string>{"/n"});
  CHECK_FALSE(changes[0].loses_quorum);
  const auto drains = preview(before, service(" alpha\n drain_timeout 60\n" + server(2) + server(3)));
  REQUIRE(drains.size() == 1);
  CHECK(drains[0].servers == std::vector<ServerChange>{{drained, "[10.0.1.1]:tcp:80", 1, 0}});
}

TEST_CASE("the preview names the servers with a new or edited check") {
  const auto edited = " real_server 10.0.1.2 80 {\n TCP_CHECK {\n connect_port 81\n }\n }\n";
  const auto changes = preview(service(server(1) + server(2)), service(server(1, "  weight 5\n") + edited + server(3)));
  CHECK(changes.at(0).rechecked == std::vector<std::string>{"[10.0.1.2]:tcp:80", "[10.0.1.3]:tcp:80"});
}

TEST_CASE("the preview reports a quorum that the reload would lose") {
  const auto changes = preview(service(server(1)), service(server(1, "  weight 0\n")));
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].loses_quorum);
}

TEST_CASE("services are added and removed as a whole, and edited checks do not affect clients") {
  const auto changes = preview(service(server(1)), service(server(1), "10.0.0.2"));
  REQUIRE(changes.size() == 2);
  CHECK(changes[0].kind == ServiceChange::Kind::removed);
  CHECK(changes[0].scripts == std::vector<std::string>{"/n", "/n"});
  CHECK(changes[1].kind == ServiceChange::Kind::added);
  const auto edited = preview(service(server(1)), service(server(1, "  delay_loop 9\n")));
  REQUIRE(edited.size() == 1);
  CHECK(edited[0].servers.empty());
  CHECK(edited[0].scripts.empty());
}

}  // namespace reload_preview_test
