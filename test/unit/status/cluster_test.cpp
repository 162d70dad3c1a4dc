#include "daemon/ctl/hosts/cluster.hpp"

#include <algorithm>

#include "catch.hpp"
#include "status/pages.hpp"

namespace cluster_test {

using namespace sempervivum;
using ctl::NodeAnswer;
using daemon::HealthLevel;

namespace {

/// A node with one instance for 10.0.0.100.
NodeAnswer node(const std::string &name, const std::string &state, const std::string &members = "",
                const std::string &vrid = "51") {
  return {name, test::status_with(R"("time":2000000,"instances":[{"name":"VI_1","state":")" + state +
                                  R"(","since":1999959,"vrid":)" + vrid +
                                  R"(,"priority":{"effective":100},"addresses":[{"address":"10.0.0.100/24"}])" +
                                  (members.empty() ? "" : ",") + members + "}]")};
}

ctl::SharedAddress only_one(const std::vector<NodeAnswer> &nodes) {
  const auto all = ctl::join(nodes);
  REQUIRE(all.size() == 1);
  return all.front();
}

}  // namespace

TEST_CASE("one master and one backup are healthy") {
  const auto found = only_one({node("lb1", "MASTER"), node("lb2", "BACKUP")});
  CHECK(found.level == HealthLevel::ok);
  CHECK(found.verdict.empty());
  CHECK(found.vrid == "51");
}

TEST_CASE("a split brain is reported with the cause that one node gives") {
  const auto found = only_one(
      {node("lb1", "MASTER", R"("source":"10.0.0.7","heard":[{"address":"10.0.0.8","rejected":null}])"),
       node("lb2", "MASTER", R"("source":"10.0.0.8","heard":[{"address":"10.0.0.7","rejected":"wrong password"}])")});
  CHECK(found.level == HealthLevel::critical);
  CHECK(found.verdict == "two masters for 41s, lb2 drops lb1's adverts: wrong password");
}

TEST_CASE("a split brain is reported with the masters that do not receive each other's adverts") {
  const auto found = only_one({node("lb1", "MASTER", R"("source":"10.0.0.7","heard":[])"),
                               node("lb2", "MASTER", R"("source":"10.0.0.8","heard":[])")});
  CHECK(found.verdict == "two masters for 41s, lb1 does not hear lb2, lb2 does not hear lb1");
}

TEST_CASE("a split brain is reported with the differing virtual_router_id") {
  const auto found = only_one({node("lb1", "MASTER"), node("lb2", "MASTER", "", "52")});
  CHECK(found.verdict == "two masters for 41s, virtual_router_id is 51 on lb1, 52 on lb2");
  CHECK(found.vrid == "51/52");
}

TEST_CASE("a missing master is reported with the cause") {
  const auto found = only_one({node("lb1", "FAULT", R"x("faults":["interface down (eth0)"])x"), node("lb2", "BACKUP")});
  CHECK(found.level == HealthLevel::critical);
  CHECK(found.verdict == "no master, lb1: interface down (eth0), lb2: BACKUP");
}

TEST_CASE("a node that lacks the VIP in its configuration or does not answer is reported") {
  const NodeAnswer other{"lb2", test::status_with(R"("instances":[])")};
  CHECK(only_one({node("lb1", "MASTER"), other}).verdict == "not configured on lb2");
  const NodeAnswer silent{"lb2", {}, "Connection refused"};
  const std::vector nodes{node("lb1", "MASTER"), silent};
  CHECK(only_one(nodes).verdict == "lb2 does not answer");
  CHECK(only_one(nodes).level == HealthLevel::warning);
  CHECK(ctl::cluster_table(nodes, ctl::join(nodes), {}) ==
        "ADDRESS        VRID  lb1         lb2\n"
        "10.0.0.100/24  51    MASTER 100  ?    WARNING: lb2 does not answer\n"
        "lb2 does not answer: Connection refused\n");
}

TEST_CASE("an address is found by the name that one of the nodes has for its instance") {
  auto other = node("lb2", "BACKUP");
  other.page->instances.at(0).name = "WEB";
  const std::vector nodes{node("lb1", "MASTER"), other};
  CHECK(ctl::join(nodes, {"WEB"}).size() == 1);
  CHECK(ctl::join(nodes, {"WEB"}).front().level == HealthLevel::ok);
  CHECK(ctl::join(nodes, {"VI_9"}).empty());
}

TEST_CASE("keepalived's dump is parsed into a status page") {
  const auto page = ctl::page_from_dump(R"([{"data":{"iname":"VI_1","ifp_ifname":"eth0","vrid":51,
    "state":2,"last_transition":1999959.5,"base_priority":90,"effective_priority":70,
    "vips":["10.0.0.100/24 dev eth0 scope global set"],"evips":["10.0.0.200 dev lo scope global"]},"stats":{}}])");
  REQUIRE(page);
  const std::vector nodes{NodeAnswer{"lb1", page}};
  const auto all = ctl::join(nodes);
  REQUIRE(all.size() == 2);
  CHECK(all[0].address == "10.0.0.100/24");
  CHECK(all[1].address == "10.0.0.200/32");
  CHECK(all[0].roles[0]->state == vrrp::State::master);
  CHECK(all[0].roles[0]->priority.value() == 70);
  CHECK_FALSE(ctl::page_from_dump(R"("no")"));
}

TEST_CASE("a VIP that stays on a failing master is critical, with the reason") {
  const std::string passes = R"("tracked":[{"name":"web","ok":true}])";
  const std::string fails = R"("tracked":[{"name":"web","ok":false}])";
  const auto [members, priority, reason] = GENERATE_COPY(table<std::string, int, std::string>({
      {passes + R"(,"nopreempt":true)", 110, "lb2 has nopreempt"},
      {passes, 90, "lb2 has priority 90, and lb1 still has 100"},
      {passes + R"(,"preempt_delay":300)", 110, "lb2 waits for its preempt_delay of 300 s"},
      {passes, 110, ""},
      {fails, 90, ""},
  }));
  std::vector nodes{node("lb1", "MASTER", fails), node("lb2", "BACKUP", members)};
  nodes[1].page->instances[0].priority.effective = base::Priority{static_cast<std::uint8_t>(priority)};
  for (auto &one : nodes) {
    one.page->daemon.pid = 1;
    one.page->problems = daemon::evaluate_health(*one.page, test::now).problems;
  }
  const auto found = only_one(nodes);
  CHECK(found.level == (reason.empty() ? HealthLevel::warning : HealthLevel::critical));
  if (!reason.empty()) CHECK(found.verdict == "stays on a failing node (lb1: web fails): " + reason);
  const auto names_it = [](const daemon::Problem &one) { return one.text.find("lb1: web fails") != std::string::npos; };
  CHECK(std::ranges::count_if(ctl::problems_of(nodes, {found}), names_it) == 1);
}

}  // namespace cluster_test
