#include "catch.hpp"
#include "daemon/children/server_commands.hpp"
#include "daemon/ctl/commands.hpp"
#include "daemon/ctl/common/client.hpp"
#include "daemon/ctl/control/drain.hpp"
#include "pages.hpp"

namespace server_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using ctl::Drain;

namespace {

Drain drain(const std::string &server, const std::string &process = R"("started":true)") {
  const auto page = test::status_with(R"("processes":[{"name":"checkers",)" + process +
                                      R"(}],"services":[{"service":"S","servers":[)" + server + "]}]");
  return ctl::drain_of(page, "S", "A");
}

std::string mistake(const std::string &body) {
  const auto request = daemon::parse_server_command({"/v1/server", body, "root"}, 100);
  return request ? "" : request.error();
}

}  // namespace

TEST_CASE("a drain ends with the last connection or when it is interrupted") {
  const std::string drain_override = R"("order":{"state":"drain"})";
  CHECK(drain(R"({"server":"A","active":17,)" + drain_override + "}") == Drain{Drain::Kind::busy, 17});
  CHECK(drain(R"({"server":"A","active":0,)" + drain_override + "}") == Drain{Drain::Kind::empty, 0});
  CHECK(drain(R"({"server":"A",)" + drain_override + "}").kind == Drain::Kind::uncounted);
  CHECK(drain(R"({"server":"A","active":0})").kind == Drain::Kind::ready_again);
  CHECK(drain(R"({"server":"B","active":0})").kind == Drain::Kind::gone);
  CHECK(drain(R"({"server":"A","active":0})", R"("started":false)").kind == Drain::Kind::unknown);
  CHECK(drain(R"({"server":"A","active":0})", R"("started":true,"silent_for":2)").kind == Drain::Kind::unknown);
}

TEST_CASE("a server is not free while persistence or UDP flows lead to it") {
  const std::string drained = R"({"server":"A","order":{"state":"drain"},"active":0,)";
  CHECK(drain(drained + R"("persistent":2})") == Drain{Drain::Kind::busy, 0, 2});
  CHECK(drain(drained + R"("inactive":3})").kind == Drain::Kind::empty);
  CHECK(drain(drained + R"("state":"down","in_table":true})").kind == Drain::Kind::empty);
  CHECK(drain(drained + R"("state":"down","in_table":false})").kind == Drain::Kind::failed);
  const auto group = test::status_with(R"("processes":[{"name":"checkers","started":true}],"services":[)"
                                       R"({"service":"S","protocol":"tcp","servers":[{"server":"B"}]},)"
                                       R"({"service":"S","protocol":"udp","servers":[)" +
                                       drained + R"("inactive":3}]}])");
  CHECK(ctl::drain_of(group, "S", "A") == Drain{Drain::Kind::busy, 3});
}

TEST_CASE("durations are parsed with their units") {
  CHECK(ctl::parse_time_span("5m") == 5min);
  CHECK(ctl::parse_time_span("1h30m") == 90min);
  CHECK(ctl::parse_time_span("90") == 90s);
  CHECK(ctl::parse_time_span("2d") == 48h);
  for (const auto *wrong : {"", "m", "5x", "-5s", "5m ", "99999999999999999999s", "400d"})
    CHECK_FALSE(ctl::parse_time_span(wrong));
}

TEST_CASE("either socket path of a daemon can be derived from the other") {
  CHECK(ctl::control_socket("/run/x/status.sock") == "/run/x/control.sock");
  CHECK(ctl::control_socket("/run/other.sock") == "/run/other.control.sock");
  CHECK(ctl::control_socket("/run/other.control.sock") == "/run/other.control.sock");
  CHECK(ctl::status_socket("/run/other.control.sock") == "/run/other.sock");
  CHECK(ctl::status_socket("/run/x/control.sock") == "/run/x/status.sock");
  CHECK(ctl::status_socket("/run/other.sock") == "/run/other.sock");
}

TEST_CASE("a server command must be complete and not expired") {
  const std::string whole = R"({"state":"drain","service":"S","server":"A")";
  CHECK(mistake(whole + "}").empty());
  CHECK(mistake(whole + R"(,"until":101})").empty());
  CHECK(mistake(whole + R"(,"until":99})") == "the command expired before it was received");
  CHECK(mistake(R"({"state":"drain","service":"S"})") == "'service' and 'server' are required");
  CHECK(mistake(R"({"state":7})") == "a server can be ready, drain or off, not ''");
  CHECK(mistake("no JSON") == "a server can be ready, drain or off, not ''");
}

}  // namespace server_test
