// What was up stays up until a check says otherwise.
#include <random>

#include "catch.hpp"
#include "checkers/virtual_servers.hpp"

namespace virtual_server_reload_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;

namespace {

const std::string head = "virtual_server 10.0.0.1 80 {\n lb_algo rr\n protocol TCP\n";

/// A service with two servers of these lines.
std::shared_ptr<const ServicePlan> service(const std::string &service_lines, const std::string &server_lines) {
  return only_service(head + service_lines + " real_server 127.0.0.1 1 {\n" + server_lines +
                      " }\n real_server 127.0.0.1 2 {\n" + server_lines + " }\n}\n");
}

std::string tcp(int port, const std::string &more = "") {
  return base::format(" TCP_CHECK {{\n connect_port {}\n{} }}\n", port, more);
}

Lines succeed(VirtualServer &next, const VirtualServer &before) {
  return after([&](Effects &to) { next.succeed(before, base::Instant{}, to); });
}

const Lines both{service_line, " -a 127.0.0.1:1 -m -w 1", " -a 127.0.0.1:2 -m -w 1"};
const Lines only_first{service_line, " -a 127.0.0.1:1 -m -w 1"};

}  // namespace

TEST_CASE("a reload keeps the state of unchanged checks, and reports removed servers") {
  const auto server = [](int port) {
    return base::format(" real_server 127.0.0.1 {} {{\n TCP_CHECK {{\n }}\n }}\n", port);
  };
  VirtualServer before{only_service(head + server(1) + server(2) + server(3) + "}\n"), {}};
  start(before);
  set_check_state(before, 1, false);
  VirtualServer after_reload{only_service(head + server(2) + server(3) + server(4) + "}\n"), {}};
  const auto told = after([&](Effects &to) { after_reload.succeed(before, base::Instant{}, to); });
  CHECK(told == Lines{"service [127.0.0.1]:tcp:1 no longer exist",
                      "Removing service [127.0.0.1]:tcp:1 from VS [10.0.0.1]:tcp:80",
                      "> RS [127.0.0.1]:tcp:1 [10.0.0.1]:tcp:80 DOWN"});
  CHECK(table_of(after_reload) == Lines{service_line, " -a 127.0.0.1:3 -m -w 1", " -a 127.0.0.1:4 -m -w 1"});
}

TEST_CASE("a server that a reload removes does not drain if the scheduler would refuse its clients") {
  const std::string fallback = GENERATE("", " sh-fallback\n");
  const auto kept = head + " lb_algo sh\n drain_timeout 30\n" + fallback + " real_server 127.0.0.1 1 {\n }\n";
  VirtualServer first{only_service(kept + " real_server 127.0.0.1 2 {\n }\n}\n"), {}};
  start(first);
  VirtualServer second{only_service(kept + "}\n"), {}};
  succeed(second, first);
  CHECK(second.next_drain_expiry().has_value() == !fallback.empty());
}

TEST_CASE("a server that a reload removes drains for its time, unless it returns or was down") {
  const auto servers = [&](std::initializer_list<int> ports) {
    auto text = head + " drain_timeout 30\n";
    for (const int port : ports) text += base::format(" real_server 127.0.0.1 {} {{\n TCP_CHECK {{\n }}\n }}\n", port);
    return only_service(text + "}\n");
  };
  const auto begin = base::Instant{} + std::chrono::hours{1};
  const auto succeed = [](VirtualServer &next, const VirtualServer &before, base::Instant now) {
    return after([&](Effects &to) { next.succeed(before, now, to); });
  };
  VirtualServer first{servers({1, 2, 3}), {}};
  start(first);
  set_check_state(first, 2, false);
  VirtualServer second{servers({1}), {}};
  CHECK(succeed(second, first, begin)[3] == "Draining service [127.0.0.1]:tcp:2 of VS [10.0.0.1]:tcp:80");
  const Lines draining{service_line, " -a 127.0.0.1:1 -m -w 1", " -a 127.0.0.1:2 -m -w 0"};
  CHECK(table_of(second) == draining);
  CHECK(second.next_drain_expiry() == begin + std::chrono::seconds{30});

  VirtualServer third{servers({1}), {}};
  CHECK(succeed(third, second, begin + std::chrono::seconds{10}).empty());
  CHECK(table_of(third) == draining);
  VirtualServer returned{servers({1, 2}), {}};
  succeed(returned, third, begin + std::chrono::seconds{20});
  CHECK(table_of(returned) == Lines{service_line, " -a 127.0.0.1:1 -m -w 1", " -a 127.0.0.1:2 -m -w 1"});
  CHECK_FALSE(returned.next_drain_expiry());

  const auto forget = [&](base::Duration later) {
    return after([&](Effects &to) { third.forget(begin + later, to); });
  };
  CHECK(forget(std::chrono::seconds{29}).empty());
  CHECK(forget(std::chrono::seconds{30}) == Lines{"Service [127.0.0.1]:tcp:2 of VS [10.0.0.1]:tcp:80 is drained"});
  CHECK(table_of(third) == Lines{service_line, " -a 127.0.0.1:1 -m -w 1"});
}

TEST_CASE("a reload of the same configuration reports and changes nothing") {
  std::mt19937 random{3};
  for (int round = 0; round < 200; ++round) {
    VirtualServer before{only_service(with_sorry), {}};
    start(before);
    for (int step = 0; step < 5; ++step) set_check_state(before, random() % 2, random() % 2 == 0);
    VirtualServer again{only_service(with_sorry), {}};
    CHECK(after([&](Effects &to) { again.succeed(before, base::Instant{}, to); }).empty());
    CHECK(table_of(again) == table_of(before));
  }
}

TEST_CASE("a server that only a removed check kept down is reported up") {
  VirtualServer before{service("", tcp(7) + tcp(8)), {}};
  start(before);
  after([&](Effects &to) { before.set_check_state({0, 1}, false, to); });
  CHECK_FALSE(before.alive(0));
  VirtualServer next{service("", tcp(7)), {}};
  CHECK(succeed(next, before) == Lines{"Adding service [127.0.0.1]:tcp:1 to VS [10.0.0.1]:tcp:80",
                                       "> RS [127.0.0.1]:tcp:1 [10.0.0.1]:tcp:80 UP"});
  CHECK(table_of(next) == both);
}

TEST_CASE("a reload that changes or adds checks leaves every server as it was") {
  const std::string alpha = " alpha\n quorum_down \"/n qdown\"\n";
  const std::string edits[] = {tcp(8),
                               tcp(7, " connect_timeout 3\n"),
                               tcp(7) + tcp(8),
                               " MISC_CHECK {\n misc_path \"/n x\"\n }\n",
                               " inhibit_on_failure\n" + tcp(8),
                               ""};
  for (const auto &edit : edits) {
    CAPTURE(edit);
    VirtualServer before{service(alpha, tcp(7)), {}};
    start(before);
    set_check_state(before, 0, true);
    set_check_state(before, 1, true);
    VirtualServer next{service(alpha, edit), {}};
    CHECK(succeed(next, before).empty());
    CHECK(table_of(next) == both);
  }
}

TEST_CASE("a changed check inherits its predecessor's result") {
  for (const std::string alpha : {"", " alpha\n"}) {
    CAPTURE(alpha);
    VirtualServer before{service(alpha, tcp(7)), {}};
    start(before);
    set_check_state(before, 0, true);
    set_check_state(before, 1, false);
    VirtualServer next{service(alpha, tcp(8)), {}};
    CHECK(succeed(next, before).empty());
    CHECK(table_of(next) == only_first);
    CHECK(next.assumption({0, 0}) == Assumption{true, true});
    CHECK(next.assumption({1, 0}) == Assumption{false, true});
  }
}

TEST_CASE("a server is up once its failed check is removed") {
  VirtualServer before{service("", tcp(7)), {}};
  start(before);
  set_check_state(before, 1, false);
  VirtualServer next{service("", ""), {}};
  succeed(next, before);
  CHECK(table_of(next) == both);
}

TEST_CASE("a weight that a check script has set survives a reload") {
  const auto with_weight = [](int weight, int timeout) {
    return service(
        "", base::format(" weight {}\n MISC_CHECK {{\n misc_path \"/n x\"\n misc_dynamic\n misc_timeout {}\n }}\n",
                         weight, timeout));
  };
  VirtualServer before{with_weight(1, 5), {}};
  start(before);
  after([&](Effects &to) { before.set_contribution({0, 0}, {10, true}, to); });
  after([&](Effects &to) { before.set_contribution({1, 0}, {}, to); });
  for (const int timeout : {5, 6}) {
    VirtualServer next{with_weight(100, timeout), {}};
    succeed(next, before);
    CHECK(table_of(next) == Lines{service_line, " -a 127.0.0.1:1 -m -w 10", " -a 127.0.0.1:2 -m -w 100"});
  }
}

TEST_CASE("two servers with the same kernel key stay distinct across a reload") {
  const auto plan = service(" lb_kind DR\n", tcp(7));
  VirtualServer before{plan, {}};
  start(before);
  VirtualServer next{plan, {}};
  CHECK(succeed(next, before).empty());
}

TEST_CASE("a new process adopts the existing IPVS table") {
  const auto plan = service(" alpha\n quorum_up \"/n qup\"\n", tcp(7));
  VirtualServer before{plan, {}};
  set_check_state(before, 0, true);
  netlink::IpvsTableState table;
  before.fill(table);
  VirtualServer next{plan, {}};
  next.init_from_table(table);
  CHECK(table_of(next) == only_first);
  CHECK(start(next).at(1) == "run qup");
  VirtualServer fresh{plan, {}};
  fresh.init_from_table({});
  CHECK(table_of(fresh) == Lines{service_line});
}

TEST_CASE("a new process does not restore a server that had failed") {
  const auto plan = service(" sorry_server 127.0.0.1 9\n", tcp(7));
  VirtualServer before{plan, {}};
  start(before);
  set_check_state(before, 0, false);
  set_check_state(before, 1, false);
  netlink::IpvsTableState table;
  before.fill(table);
  VirtualServer next{plan, {}};
  next.init_from_table(table);
  start(next);
  CHECK(table_of(next) == Lines{service_line, " -a 127.0.0.1:9 -m -w 1"});
}

TEST_CASE("weight 0 means a failed server only with inhibit_on_failure") {
  const std::string idle = " weight 0\n" + tcp(7);
  for (const bool inhibit : {false, true}) {
    const auto plan = service(" alpha\n", inhibit ? " inhibit_on_failure\n" + tcp(7) : idle);
    VirtualServer before{plan, {}};
    set_check_state(before, 0, !inhibit);
    set_check_state(before, 1, !inhibit);
    netlink::IpvsTableState table;
    before.fill(table);
    VirtualServer next{plan, {}};
    next.init_from_table(table);
    CHECK(next.alive(0) == !inhibit);
    CHECK(table_of(next) == table_of(before));
  }
}

TEST_CASE("weight 0 does not mean a failed server if its configured weight is 0") {
  const auto plan = service("", " weight 0\n inhibit_on_failure\n" + tcp(7));
  VirtualServer before{plan, {}};
  netlink::IpvsTableState table;
  before.fill(table);
  VirtualServer next{plan, {}};
  next.init_from_table(table);
  CHECK(next.alive(0));
}

TEST_CASE("a weight that a check script has set survives a restart of the process") {
  const auto plan = service("", " MISC_CHECK {\n misc_path \"/n x\"\n misc_dynamic\n }\n");
  VirtualServer before{plan, {}};
  after([&](Effects &to) { before.set_contribution({0, 0}, {10, true}, to); });
  netlink::IpvsTableState table;
  before.fill(table);
  VirtualServer next{plan, {}};
  next.init_from_table(table);
  CHECK(table_of(next) == table_of(before));
}

TEST_CASE("the weight from a script ends at the reload that removes misc_dynamic") {
  const std::string check = " MISC_CHECK {\n misc_path /bin/true\n";
  VirtualServer before{service("", check + " misc_dynamic\n }\n"), {}};
  start(before);
  after([&](Effects &to) { before.set_contribution({0, 0}, {7, true}, to); });
  REQUIRE(table_of(before) != both);
  VirtualServer next{service("", check + " }\n"), {}};
  succeed(next, before);
  CHECK(table_of(next) == both);
}

}  // namespace virtual_server_reload_test
