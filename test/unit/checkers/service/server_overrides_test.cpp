#include "checkers/service/server_overrides.hpp"

#include "catch.hpp"
#include "checkers/plan/server_choice.hpp"
#include "checkers/plans.hpp"

namespace server_overrides_test {

using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;

namespace {

std::string block(const std::string &name, const std::string &servers, const std::string &protocol = "TCP") {
  return "virtual_server " + name + " {\n protocol " + protocol + "\n" + servers + "}\n";
}

const std::string server = " real_server 10.0.1.1 80 {\n }\n";
const std::string other = " real_server 10.0.1.2 80 {\n }\n";

const Plan &several() {
  static const auto plan =
      plan_of("virtual_server_group G {\n 10.0.0.7 80\n 10.0.0.8 80\n}\n" + block("10.0.0.1 80", server + other) +
              block("10.0.0.1 443", server) + block("2001:db8::1 80", " real_server 2001:db8::2 80 {\n }\n") +
              block("group G", server) + block("10.0.0.2 53", server) + block("10.0.0.2 53", other, "UDP"));
  return plan;
}

std::string found(const std::string &service, const std::string &name) {
  const auto location = find_server(several(), service, name);
  if (!location) return location.error();
  const auto &plan = several().services[location->service];
  return plan.name + ' ' + plan.servers[location->server].name();
}

}  // namespace

TEST_CASE("servers are found by their log names and by short names") {
  CHECK(found("10.0.0.1:80", "10.0.1.2:80") == "[10.0.0.1]:tcp:80 [10.0.1.2]:tcp:80");
  CHECK(found("[10.0.0.1]:tcp:443", "10.0.1.1") == "[10.0.0.1]:tcp:443 [10.0.1.1]:tcp:80");
  CHECK(found("[2001:DB8::1]:80", "2001:db8::2") == "[2001:db8::1]:tcp:80 [2001:db8::2]:tcp:80");
  CHECK(found("G", "10.0.1.1") == "[G]:0 [10.0.1.1]:tcp:80");
  CHECK(found("10.0.0.8:80", "10.0.1.1") == "[G]:0 [10.0.1.1]:tcp:80");
}

TEST_CASE("the servers of a group with two protocols are told apart by their full names") {
  const auto plan = plan_of("virtual_server_group G {\n 10.0.0.7 53\n}\n" + block("group G", server) +
                            block("group G", server, "UDP"));
  CHECK(find_server(plan, "G", "10.0.1.1").error() ==
        "2 real servers of G match 10.0.1.1: [10.0.1.1]:tcp:80, [10.0.1.1]:udp:80");
  CHECK(find_server(plan, "G", "[10.0.1.1]:udp:80")->service == 1);
}

TEST_CASE("an unknown or ambiguous server name is an error") {
  CHECK(found("10.0.0.1:81", "10.0.1.1") == "no virtual server matches 10.0.0.1:81: did you mean 10.0.0.1:80?");
  CHECK(found("10.0.0.1", "10.0.1.1") == "2 virtual servers match 10.0.0.1: [10.0.0.1]:tcp:80, [10.0.0.1]:tcp:443");
  CHECK(found("10.0.0.2:53", "10.0.1.1") ==
        "2 virtual servers match 10.0.0.2:53: [10.0.0.2]:tcp:53, [10.0.0.2]:udp:53");
  CHECK(found("10.0.0.1:80", "web") == "no real server of 10.0.0.1:80 matches web: there are 10.0.1.1:80, 10.0.1.2:80");
  CHECK(find_server({}, "x", "y").error() == "no virtual server matches x: none is configured");
}

TEST_CASE("overrides survive serialization, and damaged lines are ignored") {
  RealServerOverrides overrides;
  overrides.take({"[10.0.0.1]:tcp:80", "[10.0.1.1]:tcp:80", AdminState::drain, "root (login anna)", 12.5});
  overrides.take({"FWM 7", "[10.0.1.1]:none:0", AdminState::off, "root", 13});
  const auto text = overrides.text();
  CHECK(RealServerOverrides{text}.all() == overrides.all());
  CHECK(RealServerOverrides{"x\n\ndrain\ta\ndrain\ta\tb\tnow\tanna\n" + text.substr(0, text.find('\n'))}.all().size() ==
        1);
  overrides.take({"FWM 7", "[10.0.1.1]:none:0", AdminState::ready, "root", 14});
  CHECK(overrides.find("FWM 7", "[10.0.1.1]:none:0") == nullptr);
  CHECK(overrides.all().size() == 1);
}

TEST_CASE("a server that is no longer configured loses its override") {
  RealServerOverrides overrides;
  overrides.take({"[10.0.0.1]:tcp:80", "[10.0.1.1]:tcp:80", AdminState::drain, "root", 1});
  overrides.take({"[10.0.0.1]:tcp:80", "[10.0.1.9]:tcp:80", AdminState::drain, "root", 1});
  overrides.keep_only(several());
  REQUIRE(overrides.all().size() == 1);
  CHECK(overrides.all().front().server == "[10.0.1.1]:tcp:80");
}

}  // namespace server_overrides_test
