// Compares the files of a cluster's nodes: what is reported, where, and what must not be reported.
#include "parser/cluster/cluster.hpp"

#include "catch.hpp"
#include "nodes.hpp"
#include "parser/output/render_machine.hpp"

namespace cluster_test {

using parse::changed;
using parse::node;
using parse::Nodes;

namespace {

using Names = std::vector<std::string>;

const std::string secret = " authentication {\n  auth_type PASS\n  auth_pass open1234\n }";
const std::string second =
    "vrrp_instance VI_2 {\n interface eth0\n virtual_router_id 52\n track_script {\n  chk\n }\n "
    "virtual_ipaddress {\n  10.0.0.101/24\n }\n}\n";

const std::string processes = "vrrp_track_process p {\n process p\n}\nvrrp_track_process q {\n process q\n}\n";

std::string unicast(std::string_view own, std::string_view peers) {
  return " unicast_src_ip " + std::string{own} + "\n unicast_peer {\n  " + std::string{peers} + "\n }";
}

std::string ipv6_router(int network, int priority) {
  const auto number = std::to_string(network);
  return "vrrp_instance V" + number + " {\n interface eth" + number + "\n virtual_router_id 5\n priority " +
         std::to_string(priority) + "\n virtual_ipaddress {\n  fe80::1/64\n  2001:db8:" + number +
         "::1/64\n }\n track_interface {\n  eth9\n }\n}\n";
}

std::string with_check(int priority, std::string_view weight, std::string_view command = "/x") {
  return changed(changed(node(priority), " weight -20", weight), "/x", command);
}

std::string grouped(int priority, const std::string &more) {
  return node(priority) + changed(second, "VI_2 {", "VI_2 {\n priority " + std::to_string(priority)) +
         "vrrp_sync_group G {\n group {\n  VI_1\n  VI_2\n }\n" + more + "\n}\n";
}

std::string service(std::string_view more, std::string_view real) {
  return "virtual_server 10.0.0.100 80 {\n lb_algo rr\n lb_kind NAT\n protocol TCP\n " + std::string{more} +
         "\n real_server " + std::string{real} + " 80 {\n  TCP_CHECK {\n  }\n }\n}\n";
}

struct Case {
  const char *what;
  std::vector<std::string> nodes;
  Names found;
  /// A fragment of the expected output.
  const char *fragment = "";
};

const std::vector<Case> cases{
    {"a correct pair", {node(100), node(90)}, {}},
    {"three correct nodes", {node(100), node(90), node(80)}, {}},
    {"a failure that leaves the priority above the peer's",
     {with_check(200, " weight 2"), with_check(100, " weight 2")},
     {"check-without-failover"},
     "when chk fails on lb1, 10.0.0.100 stays there: 200 is higher than lb2's 102"},
    {"the same with the master's file last",
     {with_check(100, " weight 2"), with_check(200, " weight 2")},
     {"check-without-failover"},
     "fails on lb2"},
    {"a check that stops the daemon needs no weight",
     {with_check(200, " weight 2", "\"/bin/sh -c 'pidof nginx || systemctl stop keepalived'\""),
      with_check(100, " weight 2", "\"/bin/sh -c 'pidof nginx || systemctl stop keepalived'\"")},
     {}},
    {"a tie causes no failover",
     {with_check(100, " weight 2"), with_check(98, " weight 2")},
     {"check-without-failover"},
     "100 equals lb2's priority"},
    {"an address owner ignores a check with a weight",
     {node(255), node(100)},
     {"check-without-failover"},
     "10.0.0.100 stays there: chk is ignored, because it has a weight and VI_1 has priority 255"},
    {"an address owner obeys a check without a weight", {with_check(255, ""), with_check(100, "")}, {}},
    {"a member of a sync group ignores a check with a weight",
     {grouped(110, ""), grouped(100, "")},
     {"check-without-failover"},
     "chk is ignored, because it has a weight and VI_1 is in a vrrp_sync_group"},
    {"a sync group may allow weights",
     {grouped(110, "sync_group_tracking_weight"), grouped(100, "sync_group_tracking_weight")},
     {}},
    {"a sync group may track the check itself",
     {grouped(110, "track_script {\n chk\n}"), grouped(100, "track_script {\n chk\n}")},
     {}},
    {"an instance without an address is compared",
     {node(100), changed(node(90), " virtual_ipaddress {\n  10.0.0.100/24\n }\n", "")},
     {"addresses-differ"},
     "10.0.0.100 is only on lb1: no node has it while lb2 is master"},
    {"an instance without an address is known by its name and interface",
     {changed(changed(node(100), " virtual_ipaddress {\n  10.0.0.100/24\n }\n", ""), "id 51", "id 52"), node(90)},
     {"vrid-differs", "addresses-differ"}},
    {"a difference of one is enough", {with_check(101, " weight 2"), with_check(100, " weight 2")}, {}},
    {"a fault always causes a failover", {with_check(200, ""), with_check(100, "")}, {}},
    {"nopreempt leaves the VIP with a running master",
     {node(100, " nopreempt"), node(90, " nopreempt")},
     {"check-without-failover"},
     "lb2 has nopreempt and does not preempt a running master"},
    {"a long preempt_delay keeps the VIP on a master whose check has a weight",
     {node(100, " preempt_delay 60"), node(90, " preempt_delay 60")},
     {"failover-delayed"},
     "stays there for about 63 s: lb2 waits for its preempt_delay"},
    {"a preempt_delay of the preferred node delays only the failback", {node(100, " preempt_delay 60"), node(90)}, {}},
    {"a short preempt_delay is part of an ordinary failover", {node(100), node(90, " preempt_delay 10")}, {}},
    {"a third node without a delay takes over", {node(100), node(90, " preempt_delay 60"), node(85)}, {}},
    {"the time after the advised weight includes preempt_delay",
     {node(100), node(50, " preempt_delay 600")},
     {"check-without-failover"},
     "lb2 takes over in about 603 s, because it waits for its `preempt_delay`"},
    {"a third node may take over",
     {with_check(100, " weight -20"), with_check(70, " weight -20"), with_check(90, " weight -20")},
     {}},
    {"two checks that cause a failover only together are accepted",
     {node(100, " track_process {\n  p weight 6\n  q weight 6\n }", processes),
      node(90, " track_process {\n  p weight 6\n  q weight 6\n }", processes)},
     {}},
    {"an interface with too small a weight, and a script with a sufficient one",
     {node(100, " track_interface {\n  eth1 weight -5\n }"), node(90, " track_interface {\n  eth1 weight -5\n }")},
     {"check-without-failover"},
     "when eth1 is down on lb1, 10.0.0.100 stays there: 95 is higher than lb2's 90"},
    {"another router ID for one address",
     {node(100), changed(node(90), "51", "52")},
     {"vrid-differs"},
     "virtual_router_id 52, but 51 on lb1, for 10.0.0.100: both will be master"},
    {"the odd one out of three", {node(100), changed(node(90), "51", "52"), node(80)}, {"vrid-differs"}, "lb2.conf:"},
    {"an address in another virtual router",
     {node(100, " virtual_ipaddress_excluded {\n  10.0.0.101/24\n }"), node(90) + second},
     {"vrid-differs"},
     "10.0.0.101 belongs to another virtual router on lb1, VI_1: both nodes may have it at once"},
    {"many networks have one link-local address and one router ID",
     {ipv6_router(1, 100) + ipv6_router(2, 90), ipv6_router(2, 100) + ipv6_router(1, 90)},
     {}},
    {"another version", {node(100), node(90, " version 3")}, {"version-differs"}, "VRRP version 3, but 2 on lb1"},
    {"another version of all instances",
     {node(100), node(90, "", "global_defs {\n vrrp_version 3\n}\n")},
     {"version-differs"},
     "lb2.conf:2:15:"},
    {"one line that is for all instances",
     {node(100) + second,
      node(90, "", "global_defs {\n vrrp_version 3\n}\n") + changed(second, "VI_2 {", "VI_2 {\n priority 90")},
     {"version-differs"}},
    {"unicast against multicast",
     {node(100), node(90, unicast("10.0.0.2", "10.0.0.1"))},
     {"cast-differs"},
     "unicast, but multicast on lb1"},
    {"another multicast group",
     {node(100), node(90, " mcast_dst_ip 224.0.0.50")},
     {"cast-differs"},
     "adverts go to 224.0.0.50, but on lb1 to 224.0.0.18"},
    {"another password",
     {node(100, secret), node(90, changed(secret, "open", "shut"))},
     {"authentication-differs"},
     "auth_pass differs from that on lb1"},
    {"no password", {node(100, secret), node(90)}, {"authentication-differs"}, "no authentication, but auth_type PASS"},
    {"only the first 8 characters of a password count",
     {node(100, changed(secret, "1234", "1234a")), node(90, changed(secret, "1234", "1234b"))},
     {}},
    {"version 3 has no passwords", {node(100, secret + "\n version 3"), node(90, "version 3")}, {}},
    {"another interval", {node(100), node(90, " advert_int 2")}, {"interval-differs"}, "advert_int 2, but 1 on lb1"},
    {"another interval in version 3",
     {node(100, " version 3"), node(90, " version 3\n advert_int 0.5")},
     {"interval-differs-v3"},
     "advert_int 0.5, but 1 on lb1"},
    {"correct unicast settings",
     {node(100, unicast("10.0.0.1", "10.0.0.2")), node(90, unicast("10.0.0.2", "10.0.0.1"))},
     {}},
    {"a node that is nobody's peer",
     {node(100, unicast("10.0.0.1", "10.0.0.9")), node(90, unicast("10.0.0.2", "10.0.0.1"))},
     {"peers-differ"},
     "lb2 receives no adverts from lb1, and whenever lb1 is master, both are"},
    {"the peer's address as unicast_src_ip",
     {node(100, unicast("10.0.0.1", "10.0.0.2")), node(90, unicast("10.0.0.1", "10.0.0.2"))},
     {"peers-differ"},
     "unicast_src_ip 10.0.0.1 is lb1's as well"},
    {"an address too many",
     {node(100), changed(node(90), "10.0.0.100/24", "10.0.0.100/24\n  10.0.0.7/24")},
     {"addresses-differ"},
     "10.0.0.7 is only on lb2: no node has it while lb1 is master"},
    {"a mistyped address",
     {node(100), changed(node(90), "10.0.0.100", "10.0.0.10")},
     {"addresses-differ"},
     "lb1 has 10.0.0.100 and lb2 has 10.0.0.10: they share no VIP"},
    {"a mistyped second address",
     {changed(node(100), "10.0.0.100/24", "10.0.0.100/24\n  10.0.0.7/24"),
      changed(node(90), "10.0.0.100/24", "10.0.0.100/24\n  10.0.0.77/24")},
     {"addresses-differ"},
     "10.0.0.7 is only on lb1: no node has it while lb2 is master; 10.0.0.77 is only on lb2"},
    {"an address that only one of them advertises",
     {node(100, " virtual_ipaddress_excluded {\n  10.0.0.7/24\n }"),
      changed(node(90), "10.0.0.100/24", "10.0.0.100/24\n  10.0.0.7/24")},
     {"addresses-differ"},
     "10.0.0.7 is in virtual_ipaddress on lb2, in virtual_ipaddress_excluded on lb1"},
    {"equal priorities", {node(100), node(100)}, {"priorities-equal"}, "priority 100, as on lb1"},
    {"equal priorities with nopreempt",
     {changed(node(100, " nopreempt"), " weight -20", ""), changed(node(100, " nopreempt"), " weight -20", "")},
     {}},
    {"a gateway that fails for all",
     {with_check(100, "", "\"/bin/ping -c 1 10.0.0.254\""), with_check(90, "", "\"/bin/ping -c 1 10.0.0.254\"")},
     {"fails-everywhere"},
     "when 10.0.0.254 does not answer, chk puts all nodes into FAULT state, and no node has 10.0.0.100 "
     "[fails-everywhere]"},
    {"a shared gateway check gets advice to keep a weight",
     {changed(node(100, " nopreempt"), "/x", "\"/bin/ping -c 1 10.0.0.254\""),
      changed(node(90, " nopreempt"), "/x", "\"/bin/ping -c 1 10.0.0.254\"")},
     {"check-without-failover"},
     "help: remove `nopreempt` and use `weight -11` on all nodes, and lb2 takes over in about 3 s"},
    {"each node checks itself",
     {with_check(100, "", "\"/usr/bin/curl http://127.0.0.1:80/\""),
      with_check(90, "", "\"/usr/bin/curl http://127.0.0.1:80/\"")},
     {}},
    {"an instance that nobody takes over",
     {node(100) + second, node(90)},
     {"instance-missing"},
     "only lb1 has this instance: no node takes over 10.0.0.101"},
    {"a check that one of them lacks",
     {node(100, " track_interface {\n  eth1\n }"),
      changed(node(70, " track_interface {\n  eth1\n }"), " track_script {\n  chk\n }\n", "")},
     {"check-without-failover"}},
    {"a fault that one of them does not look for",
     {with_check(100, ""), changed(with_check(90, ""), " track_script {\n  chk\n }\n", "")},
     {"check-missing"},
     "lb2 does not track chk, as lb1 does: it may take over 10.0.0.100 while its service is down"},
    {"a group of one node only",
     {node(100) + second + "vrrp_sync_group G {\n group {\n  VI_1\n  VI_2\n }\n}\n",
      node(90) + changed(second, "VI_2 {", "VI_2 {\n priority 90")},
     {"check-without-failover", "group-differs"}},
    {"nothing is tracked",
     {changed(node(100), " track_script {\n  chk\n }\n", ""), changed(node(90), " track_script {\n  chk\n }\n", "")},
     {"nothing-tracked"}},
    {"other real servers",
     {node(100) + service("", "10.0.1.1"), node(90) + service("", "10.0.1.2")},
     {"service-differs"},
     "virtual_server 10.0.0.100:80 tcp: 10.0.1.1:80 only on lb1, 10.0.1.2:80 only on lb2"},
    {"another scheduler",
     {node(100) + service("", "10.0.1.1"), node(90) + changed(service("", "10.0.1.1"), "lb_algo rr", "lb_algo sh")},
     {"service-differs"},
     "lb_algo sh, but rr on lb1"},
    {"another persistence",
     {node(100) + service("persistence_timeout 50", "10.0.1.1"), node(90) + service("", "10.0.1.1")},
     {"service-differs"},
     "persistence_timeout differs from that on lb1"},
    {"a service of one director only",
     {node(100) + service("", "10.0.1.1"), node(90)},
     {"service-missing"},
     "while lb2 is master, nothing is forwarded"},
    {"directors without VRRP", {service("", "10.0.1.1"), service("", "10.0.1.2")}, {"service-differs"}},
    {"an error within one file is not a cluster finding", {node(100), changed(node(90), "  chk\n", "  chkk\n")}, {}},
    {"a misspelt priority is one mistake", {node(100), changed(node(90), "priority", "priorty")}, {}},
    {"an address that cannot be read is one mistake",
     {node(100), changed(node(90), "10.0.0.100/24", "10.0.0.100/24\n  10.0.0.1000/24")},
     {}},
};

}  // namespace

TEST_CASE("each difference between the nodes' files gives one finding") {
  for (const auto &one : cases) {
    const Nodes nodes{one.nodes};
    CAPTURE(one.what);
    REQUIRE(nodes.are_cluster());
    CAPTURE(nodes.rendered());
    CHECK(nodes.findings() == one.found);
    CHECK(nodes.rendered().find(one.fragment) != std::string::npos);
    for (const auto &finding : nodes.comparison().diagnostics.findings()) {
      CHECK_FALSE(finding.help.empty());
      CHECK(finding.span.is_set());
      CHECK(finding.related.size() == 1);
    }
  }
}

TEST_CASE("a finding names the location in both files, and what to write instead") {
  const Nodes nodes{{with_check(200, " weight 2"), with_check(100, " weight 2")}};
  CHECK(nodes.rendered() ==
        "lb1.conf:3:9: error: when chk fails on lb1, 10.0.0.100 stays there: 200 is higher than lb2's 102 "
        "(unless the script stops keepalived) [check-without-failover]\n"
        "     weight 2\n"
        "            ^\n"
        "  help: remove `weight` on all nodes: a failure then causes FAULT state, and lb2 takes over in 0.6 s; or use "
        "`weight -101` "
        "on all "
        "nodes, and lb2 takes over in about 3 s\n"
        "  help: the edit can affect a check, so change the backup first, and see that its `health` is OK\n"
        "  lb2.conf:8:11: note: priority 100 on lb2, and 2 while its tracked objects are up\n"
        "1 error\n");
}

TEST_CASE("the suggested weight causes a failover") {
  for (const auto &[high, low] : {std::pair{200, 100}, std::pair{254, 2}, std::pair{100, 98}, std::pair{101, 99}}) {
    const Nodes before{{with_check(high, " weight 1"), with_check(low, " weight 1")}};
    const auto text = before.rendered();
    const auto at = text.find("`weight -");
    CAPTURE(high, low, text);
    REQUIRE(at != std::string::npos);
    const auto weight = " " + text.substr(at + 1, text.find('`', at + 1) - at - 1);
    CHECK(Nodes{{with_check(high, weight), with_check(low, weight)}}.findings().empty());
  }
}

TEST_CASE("no password is shown, in whatever form") {
  const std::string line = " authentication { auth_type PASS\n auth_pass open1234 }";
  const Nodes nodes{{node(100, line), node(90, changed(line, "open", "shut"))}};
  const auto &[diagnostics, source] = nodes.comparison();
  CHECK(nodes.findings() == Names{"authentication-differs"});
  for (const auto &text :
       {nodes.rendered(), render_json(diagnostics, source), render_sarif(diagnostics, source, "0")}) {
    CHECK(text.find("lb2.conf") != std::string::npos);
    CHECK(text.find("1234") == std::string::npos);
  }
}

TEST_CASE("files that have nothing to do with each other are not compared") {
  const auto elsewhere = changed(node(90), "10.0.0.100", "10.7.0.100");
  CHECK_FALSE(Nodes{{node(100), changed(elsewhere, "51", "52")}}.are_cluster());
  CHECK_FALSE(Nodes{{node(100), changed(elsewhere, "VI_1", "VI_2")}}.are_cluster());
  CHECK_FALSE(Nodes{{node(100, "authentication {\n auth_type PASS\n auth_pass 1\n}"), elsewhere}}.are_cluster());
  CHECK_FALSE(Nodes{{node(100), elsewhere, changed(elsewhere, "10.7", "10.8")}}.are_cluster());
  const std::string unicast = "unicast_src_ip 10.1.0.1\nunicast_peer {\n 10.1.0.2\n}";
  const auto other_unicast = changed(changed(unicast, "10.1.", "10.2."), "10.1.", "10.2.");
  CHECK_FALSE(Nodes{{node(100, unicast), changed(node(90, other_unicast), "10.0.0.100", "10.7.0.100")}}.are_cluster());
  CHECK_FALSE(Nodes{{node(100), "global_defs {\n}\n"}}.are_cluster());
  CHECK_FALSE(Nodes{{node(100), "nonsense\n", ""}}.are_cluster());
  const Nodes three{{node(100), changed(elsewhere, "51", "52"), node(90)}};
  CHECK(three.rendered() ==
        "note: lb2 (10.7.0.100) shares no virtual router with the other files, and was not compared [not-compared]\n"
        "1 note\n");
}

TEST_CASE("an instance that differs only in its network is compared only if the nodes belong together") {
  const auto mistyped = [](const std::string &text) { return changed(text, "10.0.0.100", "10.7.0.100"); };
  const auto other = mistyped(node(90, "advert_int 2"));
  CHECK_FALSE(Nodes{{node(100), other}}.are_cluster());
  CHECK(Nodes{{node(100), other, node(90)}}.findings() == Names{"possible-pair", "not-compared"});
  const Nodes pair{{node(100) + second, other + changed(second, "VI_2 {", "VI_2 {\n priority 90")}};
  CHECK(pair.findings() == Names{"addresses-differ", "interval-differs"});
  CHECK(pair.rendered().find("lb1 has 10.0.0.100 and lb2 has 10.7.0.100") != std::string::npos);
  const Nodes peers{{node(100, unicast("10.0.0.1", "10.0.0.2")), mistyped(node(90, unicast("10.0.0.2", "10.0.0.1")))}};
  REQUIRE(peers.are_cluster());
  CHECK(peers.findings() == Names{"addresses-differ"});
}

TEST_CASE("each node may watch a real server of its own") {
  const auto findings = [](const std::string &own) {
    return Nodes{{node(100) + own, node(90) + changed(own, "10.0.0.1 ", "10.0.0.2 ")}}.findings();
  };
  CHECK(findings(changed(service("", "10.0.0.1"), "TCP_CHECK", "notify_down /x\nTCP_CHECK")).empty());
  CHECK(findings(service("quorum_down /x", "10.0.0.1")).empty());
  CHECK(findings(service("", "10.0.0.1")) == Names{"service-differs"});
}

TEST_CASE("several clusters are compared at once") {
  const auto elsewhere = [](const std::string &text) { return changed(text, "10.0.0.100", "10.7.0.100"); };
  const Nodes nodes{{node(100), elsewhere(node(70)), node(100), elsewhere(node(70))}};
  CHECK(nodes.findings() == Names{"priorities-equal", "priorities-equal"});
}

TEST_CASE("a check that many instances track is reported once") {
  const auto both = [](const std::string &one, int priority) {
    return changed(changed(one, " weight -20", " weight 2") + second, "VI_2 {",
                   "VI_2 {\n priority " + std::to_string(priority));
  };
  CHECK(Nodes{{both(node(200), 100), both(node(100), 200)}}.findings() == Names{"check-without-failover"});
}

TEST_CASE("nodes are named by file, by directory if the file names are equal, or by config id") {
  const auto names = [](const Names &files) { return parse::node_names(files, "here"); };
  CHECK(names({"a/lb1.conf", "b/lb2.conf"}) == Names{"lb1", "lb2"});
  CHECK(names({"hosts/lb1/keepalived.conf", "hosts/lb2/keepalived.conf"}) == Names{"lb1", "lb2"});
  CHECK(names({"lb1/etc/keepalived.conf", "lb2/etc/keepalived.conf"}) == Names{"lb1", "lb2"});
  CHECK(names({"keepalived.conf@lb1", "keepalived.conf@lb2"}) == Names{"lb1", "lb2"});
  CHECK(names({"keepalived.conf", "b/keepalived.conf"}) == Names{"here", "b"});
  CHECK(names({"lb.conf", "b/lb.conf"}) == Names{"lb.conf", "b/lb.conf"});
  CHECK(names({"/etc/keepalived/keepalived.conf", "/dev/fd/63"}) == Names{"here", "peer"});
  CHECK(names({"lb1/etc/keepalived/keepalived.conf", "/dev/stdin"}) == Names{"lb1", "peer"});
  CHECK(names({"/dev/fd/63", "/proc/self/fd/12", "/dev/fd/61@lb3"}) == Names{"peer1", "peer2", "lb3"});
  CHECK(names({"a/lb.conf", "b/lb.conf", "/dev/fd/63"}) == Names{"a", "b", "peer"});
}

TEST_CASE("a finding in a file that nodes share is reported once") {
  std::vector<parse::Loaded> loaded;
  for (const auto *id : {"lb1", "lb2"}) loaded.push_back(parse::text(node(100, " nonsense\n @lb2 more"), id));
  parse::hide_shared_findings(loaded);
  CHECK(parse::findings(loaded[0]) == Names{"unknown-keyword"});
  CHECK(parse::findings(loaded[1]) == Names{"unknown-keyword"});
  CHECK(parse::rendered(loaded[1]).find("`more`") != std::string::npos);
  CHECK(parse::rendered(loaded[1]).find("`nonsense`") == std::string::npos);
}

TEST_CASE("nodes with a source address and no peers hear each other by multicast") {
  const auto *other_source = GENERATE("unicast_src_ip 10.0.0.2", "unicast_src_ip 10.0.0.1", "");
  CHECK(Nodes{{node(100, "unicast_src_ip 10.0.0.1"), node(90, other_source)}}.findings().empty());
}

}  // namespace cluster_test
