#include "daemon/api/control_records.hpp"

#include "catch.hpp"
#include "daemon/children/vrrp_commands.hpp"

namespace control_records_test {

using namespace sempervivum;
using vrrp::OperatorCommand;

namespace {

struct Bad {
  const char *path;
  const char *body;
  const char *why;
};

}  // namespace

TEST_CASE("a command is parsed to its fields") {
  const auto all = daemon::parse_vrrp_command({"/v1/failover", "", "root"});
  REQUIRE(all);
  CHECK(all->kind == OperatorCommand::Kind::failover);
  CHECK(all->names.empty());
  const auto some = daemon::parse_vrrp_command(
      {"/v1/maintenance", R"({"on":true,"names":["A","B"],"force":true,"until":7})", "anna"});
  REQUIRE(some);
  CHECK(some->kind == OperatorCommand::Kind::maintenance);
  CHECK(some->names == std::vector<std::string>{"A", "B"});
  CHECK(some->forced);
  CHECK(some->until == 7);
  CHECK(some->by == "anna");
}

TEST_CASE("an ambiguous command is rejected") {
  const auto bad =
      GENERATE(Bad{"/v1/failover", "VI_1", "the request body must be a JSON object"},
               Bad{"/v1/failover", R"({"name":"VI_1"})", "/v1/failover does not accept the key 'name'"},
               Bad{"/v1/failover", R"({"names":"VI_1"})", "'names' cannot be \"VI_1\""},
               Bad{"/v1/failover", R"({"on":true})", "/v1/failover does not accept the key 'on'"},
               Bad{"/v1/failover", R"({"names":["A",7]})", "'names' cannot be [\"A\",7]"},
               Bad{"/v1/maintenance", R"({"on":null})", "'on' cannot be null"},
               Bad{"/v1/maintenance", R"({"on":true,"back":true})", "/v1/maintenance does not accept the key 'back'"},
               Bad{"/v1/maintenance", R"({"names":["VI_1"]})", "'on' is missing"},
               Bad{"/v1/maintenance", R"({"on":"yes"})", "'on' cannot be \"yes\""});
  const auto read = daemon::parse_vrrp_command({bad.path, bad.body, "root"});
  REQUIRE_FALSE(read);
  CHECK(read.error() == bad.why);
}

TEST_CASE("a request has only the keys that earlier daemons accept") {
  using daemon::request_body;
  CHECK(request_body(daemon::FailoverRequest{.names = {"A"}}) == R"({"force":false,"names":["A"],"back":false})");
  CHECK(request_body(daemon::MaintenanceRequest{.on = false}) == R"({"force":false,"names":[],"on":false})");
}

TEST_CASE("a name that is not UTF-8 arrives unchanged") {
  const std::vector<std::string> names{"B\xfcro"};
  const auto body = daemon::request_body(daemon::FailoverRequest{.names = names});
  CHECK(daemon::parse_vrrp_command({"/v1/failover", body, "root"}).value().names == names);
}

TEST_CASE("a reply has the optional keys only where they apply") {
  const auto reply =
      daemon::to_reply({{.instance = "A", .done = true, .text = "moved", .ended = vrrp::EndedConnections{}},
                        {.instance = "B", .done = false, .text = "kept", .no_successor = true}});
  CHECK(reply.status == 409);
  CHECK(reply.is_json);
  CHECK(record::to_json(read_json(reply.body)) ==
        R"({"ok":false,"outcomes":[{"instance":"A","done":true,"text":"moved","reset":0},)"
        R"({"instance":"B","done":false,"text":"kept","no_successor":true}]})"
        "\n");
}

}  // namespace control_records_test
