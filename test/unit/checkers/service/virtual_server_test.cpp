#include "checkers/service/virtual_server.hpp"

#include <random>

#include "catch.hpp"
#include "checkers/virtual_servers.hpp"

namespace virtual_server_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;

TEST_CASE("a service with a sorry server behaves as in keepalived") {
  VirtualServer service{only_service(with_sorry), {}};
  CHECK(start(service) == Lines{"Starting with quorum down 2-1=3 > 0 for VS [10.0.0.1]:tcp:80",
                                "Enabling sorry server [10.0.0.9]:tcp:81 to VS [10.0.0.1]:tcp:80",
                                "Removing alive servers from the pool for VS [10.0.0.1]:tcp:80", "run qdown",
                                "> VS [10.0.0.1]:tcp:80 DOWN"});
  CHECK(set_check_state(service, 1, true) == Lines{"Enabling service [127.0.0.1]:tcp:8082 of VS [10.0.0.1]:tcp:80",
                                                   "run up2", "> RS [127.0.0.1]:tcp:8082 [10.0.0.1]:tcp:80 UP"});
  CHECK(set_check_state(service, 0, true) ==
        Lines{"Adding service [127.0.0.1]:tcp:8081 to VS [10.0.0.1]:tcp:80", "run up1",
              "> RS [127.0.0.1]:tcp:8081 [10.0.0.1]:tcp:80 UP", "Gained quorum 2+1=3 <= 3 for VS [10.0.0.1]:tcp:80",
              "Disabling sorry server [10.0.0.9]:tcp:81 from VS [10.0.0.1]:tcp:80",
              "Adding alive servers to the pool for VS [10.0.0.1]:tcp:80", "run qup", "> VS [10.0.0.1]:tcp:80 UP"});
  CHECK(table_of(service) ==
        Lines{service_line, " -a 10.0.0.9:81 -m -w 0", " -a 127.0.0.1:8081 -m -w 1", " -a 127.0.0.1:8082 -m -w 2"});
}

TEST_CASE("with alpha the first failure is reported and changes nothing") {
  VirtualServer service{only_service(with_sorry), {}};
  start(service);
  const auto before = table_of(service);
  Effects effects;
  service.confirm({0, 0}, effects);
  CHECK(text_of(effects) == Lines{"run down1", "> RS [127.0.0.1]:tcp:8081 [10.0.0.1]:tcp:80 DOWN"});
  CHECK(traps_of(effects) == Lines{"trap [127.0.0.1]:tcp:8081 down 0"});
  CHECK(table_of(service) == before);
}

TEST_CASE("quorum honours hysteresis, and losing it activates the sorry server") {
  VirtualServer service{only_service(with_sorry), {}};
  start(service);
  set_check_state(service, 0, true);
  set_check_state(service, 1, true);
  CHECK(set_check_state(service, 1, false).front() == "Disabling service [127.0.0.1]:tcp:8082 of VS [10.0.0.1]:tcp:80");
  CHECK(service.has_quorum());
  CHECK(table_of(service) ==
        Lines{service_line, " -a 10.0.0.9:81 -m -w 0", " -a 127.0.0.1:8081 -m -w 1", " -a 127.0.0.1:8082 -m -w 0"});
  CHECK(set_check_state(service, 0, false).at(3) == "Lost quorum 2-1=1 > 0 for VS [10.0.0.1]:tcp:80");
  CHECK(table_of(service) == Lines{service_line, " -a 10.0.0.9:81 -m -w 1", " -a 127.0.0.1:8082 -m -w 0"});
  set_check_state(service, 0, true);
  CHECK_FALSE(service.has_quorum());
  CHECK(table_of(service) == Lines{service_line, " -a 10.0.0.9:81 -m -w 1", " -a 127.0.0.1:8082 -m -w 0"});
}

TEST_CASE("without a sorry server the live servers stay in the table when quorum is lost") {
  VirtualServer service{only_service("virtual_server 10.0.0.1 80 {\n lb_algo rr\n protocol TCP\n quorum 2\n"
                                     " real_server 127.0.0.1 1 {\n TCP_CHECK {\n }\n }\n real_server 127.0.0.1 2 {\n"
                                     " TCP_CHECK {\n }\n }\n}\n"),
                        {}};
  start(service);
  set_check_state(service, 0, false);
  CHECK_FALSE(service.has_quorum());
  CHECK(table_of(service) == Lines{service_line, " -a 127.0.0.1:2 -m -w 1"});
}

TEST_CASE("a dynamic weight changes in place and counts for quorum") {
  VirtualServer service{only_service(with_sorry), {}};
  start(service);
  set_check_state(service, 0, true);
  CHECK(after([&](Effects &to) { service.set_contribution({0, 0}, {4}, to); }).front() ==
        "Changing weight from 1 to 5 for active service [127.0.0.1]:tcp:8081 of VS [10.0.0.1]:tcp:80");
  CHECK(service.has_quorum());
}

TEST_CASE("a start without a sorry server sends no down notification") {
  VirtualServer service{
      only_service("virtual_server 10.0.0.1 80 {\n protocol TCP\n alpha\n smtp_alert\n quorum_up \"/n qup\"\n"
                   " quorum_down \"/n qdown\"\n real_server 127.0.0.1 1 {\n TCP_CHECK {\n }\n }\n}\n"),
      {}};
  Effects effects;
  service.start(effects);
  CHECK(effects.empty());
  CHECK_FALSE(service.has_quorum());
  CHECK(set_check_state(service, 0, true).at(2) == "Gained quorum 1+0=1 <= 1 for VS [10.0.0.1]:tcp:80");
}

TEST_CASE("a real server may be the sorry server too") {
  const auto both = [](const std::string &inhibit) {
    return "virtual_server 10.0.0.1 80 {\n lb_algo rr\n protocol TCP\n sorry_server 127.0.0.1 2\n" + inhibit +
           " real_server 127.0.0.1 1 {\n weight 5\n TCP_CHECK {\n }\n }\n real_server 127.0.0.1 2 {\n weight 5\n"
           " TCP_CHECK {\n }\n }\n}\n";
  };
  for (const std::string inhibit : {"", " inhibit_on_failure\n"}) {
    CAPTURE(inhibit);
    VirtualServer service{only_service(both(inhibit)), {}};
    start(service);
    CHECK(table_of(service) == Lines{service_line, " -a 127.0.0.1:1 -m -w 5", " -a 127.0.0.1:2 -m -w 5"});
    set_check_state(service, 0, false);
    set_check_state(service, 1, false);
    CHECK(table_of(service).back() == " -a 127.0.0.1:2 -m -w 1");
  }
}

TEST_CASE("the first of two services with the same address takes precedence") {
  const auto block = [](const std::string &algorithm, int second, int weight) {
    return base::format(
        "virtual_server 10.0.0.1 80 {{\n lb_algo {0}\n protocol TCP\n real_server 127.0.0.1 1 {{\n"
        " weight {2}\n }}\n real_server 127.0.0.1 {1} {{\n weight {2}\n }}\n}}\n",
        algorithm, second, weight);
  };
  const auto plan = std::make_shared<const Plan>(plan_of(block("rr", 2, 1) + block("wrr", 3, 5)));
  netlink::IpvsTableState ipvs_table;
  for (const auto &service : plan->services) VirtualServer{{plan, &service}, {}}.fill(ipvs_table);
  CHECK(to_text(ipvs_table) ==
        Lines{service_line, " -a 127.0.0.1:1 -m -w 1", " -a 127.0.0.1:2 -m -w 1", " -a 127.0.0.1:3 -m -w 5"});
}

TEST_CASE("mails report changes of checks and of quorum") {
  VirtualServer service{
      only_service("virtual_server 10.0.0.1 80 {\n protocol TCP\n smtp_alert\n real_server 127.0.0.1 1 {\n"
                   " TCP_CHECK {\n }\n }\n}\n"),
      {}};
  Effects effects;
  service.set_check_state({0, 0}, false, effects);
  const auto &server = std::get<SendMail>(effects.front()).mail;
  CHECK(server.subject == "Realserver [127.0.0.1]:tcp:1 of virtual server [10.0.0.1]:tcp:80 - DOWN");
  CHECK(server.body == "=> TCP CHECK failed on service <=");
  const auto &quorum = std::get<SendMail>(effects[effects.size() - 2]).mail;
  CHECK(quorum.subject == "Virtualserver [10.0.0.1]:tcp:80 - DOWN");
  CHECK(quorum.body == "=> Lost quorum 1+0=1 <= 0 <=");
}

TEST_CASE("the quorum mails at the start and at the shutdown have keepalived's text") {
  const auto bodies = [](const std::string &settings) {
    VirtualServer service{only_service("virtual_server 10.0.0.1 80 {\n protocol TCP\n smtp_alert\n omega\n" + settings +
                                       " real_server 127.0.0.1 1 {\n weight 5\n TCP_CHECK {\n }\n }\n}\n"),
                          {}};
    Effects effects;
    service.start(effects);
    service.stop(false, effects);
    Lines all;
    for (const auto &effect : effects)
      if (const auto *sent = std::get_if<SendMail>(&effect)) all.push_back(sent->mail.body);
    return all;
  };
  CHECK(bodies("") == Lines{"=> Starting with quorum up 1+0=1 <= 5 <=", "=> Shutting down <="});
  CHECK(bodies(" alpha\n quorum 2\n hysteresis 1\n sorry_server 10.0.0.9 80\n") ==
        Lines{"=> Starting with quorum down 2+1=3 <= 0 <="});
}

TEST_CASE("SNMP managers are notified of every change and of the shutdown") {
  VirtualServer service{
      only_service("virtual_server 10.0.0.1 80 {\n protocol TCP\n"
                   " real_server 127.0.0.1 1 {\n TCP_CHECK {\n }\n }\n real_server 127.0.0.1 2 {\n }\n}\n"),
      {}};
  const std::string one = "trap [127.0.0.1]:tcp:1 ", two = "trap [127.0.0.1]:tcp:2 ";
  const auto told = [&](auto &&change) {
    Effects effects;
    change(effects);
    return traps_of(effects);
  };
  CHECK(told([&](Effects &to) { service.start(to); }) == Lines{"trap quorum up 2"});
  CHECK(told([&](Effects &to) { service.set_check_state({0, 0}, false, to); }) == Lines{one + "down 1"});
  CHECK(told([&](Effects &to) { service.set_check_state({0, 0}, true, to); }) == Lines{one + "up 2"});
  CHECK(told([&](Effects &to) { service.stop(false, to); }) ==
        Lines{one + "down 1 stopping", two + "down 0 stopping", "trap quorum down 0 stopping"});
}

TEST_CASE("a weight that was set at run time lasts until the next reload") {
  const auto plan = only_service("virtual_server 10.0.0.1 80 {\n protocol TCP\n real_server 127.0.0.1 1 {\n }\n}\n");
  VirtualServer service{plan, {}};
  CHECK(after([&](Effects &to) { service.set_weight(0, 9, to); }) ==
        Lines{"Changing weight from 1 to 9 for active service [127.0.0.1]:tcp:1 of VS [10.0.0.1]:tcp:80"});
  CHECK(table_of(service).back() == " -a 127.0.0.1:1 -m -w 9");
  CHECK(service.status().servers.front().weight == 9);
  VirtualServer next{plan, {}};
  after([&](Effects &to) { next.succeed(service, base::Instant{}, to); });
  CHECK(table_of(next).back() == " -a 127.0.0.1:1 -m -w 1");
}

TEST_CASE("with omega the shutdown sends notifications") {
  const std::string head = "virtual_server 10.0.0.1 80 {\n protocol TCP\n quorum_down \"/n qdown\"\n";
  const std::string tail = " real_server 127.0.0.1 1 {\n notify_down \"/n down\"\n }\n}\n";
  const std::string line = "Shutting down service [127.0.0.1]:tcp:1 from VS [10.0.0.1]:tcp:80";
  VirtualServer silent{only_service(head + tail), {}};
  CHECK(after([&](Effects &to) { silent.stop(false, to); }) == Lines{line});
  VirtualServer loud{only_service(head + " omega\n" + tail), {}};
  CHECK(after([&](Effects &to) { loud.stop(false, to); }) == Lines{line, "run down",
                                                                   "> RS [127.0.0.1]:tcp:1 [10.0.0.1]:tcp:80 DOWN",
                                                                   "run qdown", "> VS [10.0.0.1]:tcp:80 DOWN"});
}

TEST_CASE("the scripts of a firewall mark have one queue for each family") {
  const auto subject_of = [](const std::string &service, const std::string &server) {
    VirtualServer started{only_service("virtual_server " + service + " {\n protocol TCP\n quorum_up \"/n qup\"\n" +
                                       " real_server " + server + " 80 {\n }\n}\n"),
                          {}};
    Effects effects;
    started.start(effects);
    const auto script =
        std::ranges::find_if(effects, [](const auto &effect) { return std::holds_alternative<RunScript>(effect); });
    REQUIRE(script != effects.end());
    return std::get<RunScript>(*script).subject;
  };
  CHECK(subject_of("fwmark 7", "192.0.2.10") == "FWM 7");
  CHECK(subject_of("fwmark 7", "2001:db8::10") == "FWM 7 inet6");
  CHECK(subject_of("2001:db8::1 80", "2001:db8::10") == "[2001:db8::1]:tcp:80");
}

TEST_CASE("the table matches the quorum after any sequence of server changes") {
  std::mt19937 random{11};
  VirtualServer service{only_service(with_sorry), {}};
  start(service);
  for (int step = 0; step < 5000; ++step) {
    const bool had = service.has_quorum();
    const bool first = random() % 2 == 0;
    const auto told = set_check_state(service, first ? 0 : 1, random() % 2 == 0);
    const auto weight = service.live_weight();
    REQUIRE(service.has_quorum() == (weight >= 3 || (had && weight >= 1)));
    REQUIRE((had != service.has_quorum()) ==
            (std::ranges::count_if(told, [](const auto &line) { return line.starts_with("> VS"); }) == 1));
    const auto table = table_of(service);
    const auto live = std::ranges::count_if(
        table, [](const auto &line) { return line.find("127.0.0.1") != std::string::npos && !line.ends_with("-w 0"); });
    REQUIRE(live == (service.has_quorum() ? (service.alive(0) ? 1 : 0) + (service.alive(1) ? 1 : 0) : 0));
  }
}

}  // namespace virtual_server_test
