// Each rule for the switch from an old keepalived: its releases, its line, and the edit that ends it.
#include "parser/check/old_releases.hpp"

#include "catch.hpp"
#include "fake_host.hpp"
#include "nodes.hpp"

namespace old_releases_test {

using namespace sempervivum::parser;
using parse::instance;

namespace {

Loaded beside(const Release &release, const std::string &conf) {
  const parse::FakeHost host;
  parse::FakeFiles files{conf};
  LoadOptions options;
  options.source.file = "main.conf";
  options.host = &host;
  options.replaced = ReplacedDaemon{release};
  return load(options, files);
}

std::vector<Finding> findings_with(const Loaded &loaded, std::string_view text) {
  std::vector<Finding> found;
  for (const auto &finding : loaded.diagnostics.findings())
    if (is_about_switch(finding.id) && finding.message.find(text) != text.npos) found.push_back(finding);
  return found;
}

std::string global(const std::string &lines) { return "global_defs {\n" + lines + "\n}\n"; }
std::string script(const std::string &command) { return "vrrp_script s {\nscript " + command + "\n}\n"; }
std::string tracking(const std::string &command, const std::string &more = "") {
  return script(command) + instance("track_script {\ns\n}\n" + more);
}
std::string service(const std::string &real, const std::string &more = "") {
  return "virtual_server 192.0.2.7 80 {\n" + more + "\nreal_server 192.0.2.8 80 {\n" + real + "\n}\n}\n";
}
std::string group(const std::string &more) { return "vrrp_sync_group G {\ngroup {\nVI_1\nB\n}\n" + more + "\n}\n"; }
const std::string password = "authentication {\nauth_type PASS\nauth_pass sesame\n}";
const std::string lone_group = parse::changed(group(""), "B\n", "");
const std::string tracked_file = "track_file {\nf\n}\n";
const std::string file_then_password = tracked_file + password;
const std::string password_then_file = password + "\n" + tracked_file;
const std::string peer = "\nunicast_peer {\n192.0.2.2\n}";

struct Case {
  /// A release with the old meaning, and the first one without it.
  Release old;
  Release newer;
  FindingId id;
  std::string_view message;
  /// The start of the statement that the finding points at.
  std::string_view line;
  std::string conf;
  /// The edit that ends the finding.
  std::string_view from, to;
};

constexpr auto splits = FindingId::switch_splits_pair;
constexpr auto breaks = FindingId::switch_breaks_service;
constexpr auto changes = FindingId::switch_changes_behaviour;
constexpr Release v1_2_13{1, 2, 13}, v1_3_5{1, 3, 5}, v2_0_0{2, 0, 0}, v2_0_19{2, 0, 19}, v2_1_5{2, 1, 5};

// clang-format off
const std::vector<Case> cases{
    {v1_3_5, v2_0_0, splits, "password", "authentication", global("vrrp_strict") + instance(password), "vrrp_strict", ""},
    {v1_3_5, v2_0_0, splits, "password", "authentication", instance("strict_mode\n" + password), "strict_mode", ""},
    {v1_3_5, {1, 3, 7}, splits, "checksum", "vrrp_mcast_group4",
     global("vrrp_version 3\nvrrp_mcast_group4 224.0.0.19") + instance(""), "vrrp_mcast_group4 224.0.0.19", ""},
    {v1_2_13, {1, 2, 17}, splits, "sends version 2", "version", instance("version 3"), "version 3", ""},
    {{1, 2, 19}, {1, 2, 20}, splits, "sends version 2", "vrrp_instance",
     global("vrrp_version 3") + instance(""), "vrrp_version 3", ""},
    {{2, 2, 4}, {2, 2, 5}, splits, "that group", "mcast_dst_ip", instance("mcast_dst_ip 224.0.0.19"), "mcast", "#"},
    {v1_3_5, {1, 4, 2}, splits, "adverts", "authentication",
     script("/x") + instance("track_script{\ns\n}\n" + password), "script{", "script {"},
    {v1_3_5, {1, 4, 2}, splits, "adverts", "unicast_peer",
     script("/x") + instance("track_script { s }" + peer), " s }", "\ns\n}"},
    {v1_3_5, {1, 4, 2}, splits, "adverts", "advert_int", instance("track_script{\n}\nadvert_int 2"), "int 2", "int 1"},
    {v1_3_5, {1, 3, 7}, splits, "checksum", "vrrp_mcast_group4",
     global("vrrp_mcast_group4 224.0.0.19") + instance("version 3" + peer), "vrrp_mcast_group4 224.0.0.19", ""},
    {v1_3_5, {1, 4, 2}, splits, "adverts", "vrrp_mcast_group4",
     "global_defs{\nvrrp_mcast_group4 224.0.0.19\n}\n" + instance(""), "defs{", "defs {"},
    {v1_3_5, {1, 4, 2}, splits, "adverts", "vrrp_version",
     "global_defs { vrrp_version 3\n}\n" + instance(""), "{ vrrp", "{\nvrrp"},
    {v1_3_5, {1, 4, 2}, splits, "adverts", "vrrp_version",
     global("notification_email{\na@b\n}\nvrrp_version 3") + instance(""), "email{", "email {"},
    {v1_3_5, v2_0_0, splits, "ends the instance", "authentication",
     instance(file_then_password), file_then_password, password_then_file},
    {{2, 0, 10}, {2, 0, 11}, splits, "ends the instance", "unicast_peer",
     instance("track_process {\np\n}" + peer), "track_process {\np\n}", ""},
    {v2_1_5, {2, 2, 0}, changes, "VMAC", "10.0.0.1",
     instance("use_vmac\nvirtual_ipaddress_excluded {\n10.0.0.1 dev eth0\n}"), "use_vmac", ""},
    {v1_3_5, v2_0_0, changes, "`rise`", "init_fail", tracking("/x\nrise 5\ninit_fail"), "rise 5", "rise 1"},
    {{1, 3, 9}, {1, 4, 0}, changes, "killall5", "script", tracking("/bin/pidof\nweight 2"), "pidof", "pgrep"},
    {{2, 2, 8}, {2, 3, 0}, changes, "killall5", "script", tracking("/bin/pidof\nweight -20"), "pidof", "pgrep"},
    {v1_2_13, {1, 2, 20}, splits, "comment", "auth_pass", instance(parse::changed(password, "ame", "ame!1")), "!", ""},
    {v1_3_5, v2_0_19, changes, "in spite of", "no_accept", instance("no_accept"), "no_accept", ""},
    {v1_3_5, v2_0_0, changes, "with a weight", "s", tracking("/x\nweight 2", "priority 255"), "255", "254"},
    {v1_3_5, {1, 4, 0}, changes, "group of one", "s", lone_group + tracking("/x\nweight 2"), lone_group, ""},
    {v2_1_5, {2, 2, 3}, changes, "group of one", "s", lone_group + tracking("/x\nweight 2"), lone_group, ""},
    {v1_3_5, v2_0_0, splits, "second peer", "unicast_peer",
     instance("version 3\nunicast_peer {\n192.0.2.1\n192.0.2.2\n}"), "192.0.2.1", ""},
    {v1_3_5, v2_0_0, breaks, "missing", "eth9",
     global("dynamic_interfaces") + instance("track_interface {\neth9\n}"), "eth9", "eth2"},
    {v1_2_13, {1, 2, 20}, changes, "20 VIPs", "virtual_ipaddress",
     instance("virtual_ipaddress {\n~SEQ(N, 1, 20) 10.0.0.${N}\n}"), "20", "19"},
    {v1_2_13, {1, 3, 0}, breaks, "blocks no", "virtual_ipaddress", instance("no_accept"), "no_accept", ""},
    {v1_3_5, {2, 0, 11}, breaks, "no chain", "virtual_ipaddress",
     global("vrrp_strict\nvrrp_iptables") + instance(""), "vrrp_strict", ""},
    {v1_3_5, v2_0_19, breaks, "strict", "virtual_ipaddress", instance("strict_mode"), "strict_mode", "no_accept"},
    {v2_0_19, {2, 1, 0}, breaks, "lacks", "unicast_src_ip", instance("unicast_src_ip 192.0.2.7" + peer), ".7", ".1"},
    {v1_3_5, v2_0_0, breaks, "shell", "script", tracking("\"pidof a >/dev/null\""), "pidof a >/dev/null", "/x"},
    {v1_3_5, v2_0_0, breaks, "shell", "script", tracking("\"ss|grep 80\""), "ss|grep 80", "/bin/sh -c 'ss|grep 80'"},
    {v1_3_5, v2_0_0, breaks, "shell", "script", tracking("\"/bin/curl a/?b=1&c=sesame\""), "&", "'&'"},
    {v1_3_5, v2_0_0, breaks, "shell", "notify_master", instance("notify_master \"/bin/ssh a b && /c\""), "&& /c", ""},
    {v1_3_5, v2_0_0, breaks, "shell", "quorum_up", service("", "quorum_up \"/x up;\""), ";", ""},
    {v1_3_5, v2_0_0, breaks, "shell", "script", tracking(R"("/x a\ b")"), R"(a\ b)", "'a b'"},
    {v1_3_5, v2_0_0, breaks, "shell", "script", tracking("\"/x ~root\""), "~", "/"},
    {v1_3_5, v2_0_0, changes, "search", "script", tracking("\"pgrep -f nginx\""), "-f", "-x"},
    {v2_1_5, {2, 2, 5}, changes, "PATH", "script", tracking("dormant"), "dormant", "/bin/dormant"},
    {v1_3_5, v2_0_0, changes, "`dev`", "10.8.0.0", instance("virtual_routes {\n10.8.0.0/24 dev eth2\n}"), "eth2", "eth0"},
    {v1_3_5, {1, 4, 1}, changes, "slash", "script", tracking("\"sh /x\""), "sh", "/bin/sh"},
    {v1_3_5, v2_0_0, changes, "redirection", "script", tracking("\"</run/x\""), "<", ""},
    {v1_3_5, {2, 0, 6}, changes, "single quotes", "script", tracking("'/x'"), "'/x'", "\"/x\""},
    {v1_2_13, {1, 3, 0}, changes, "no path", "notify_master", instance("notify_master x"), " x", " /x"},
    {v1_3_5, {2, 0, 6}, changes, "arguments", "notify", instance("notify \"/x y\""), " y", ""},
    {v1_3_5, {1, 4, 2}, changes, "loses a block", "TCP_CHECK", service("TCP_CHECK{\n}"), "K{", "K { # comment"},
    {v1_3_5, {1, 4, 2}, changes, "loses a block", "track_script",
     script("/x") + instance("track_script { s }"), " s }", "\r\ns\n}"},
    {v1_3_5, v2_0_0, changes, "keyword", "track_script", group("track_script {\ns\n}"), "track_script {\ns\n}", ""},
    {v2_0_19, {2, 1, 0}, changes, "keyword", "UDP_CHECK", service("UDP_CHECK {\n}"), "UDP", "TCP"},
    {v2_1_5, {2, 2, 0}, changes, "255", "s", tracking("/x", "priority 255"), "255", "254"},
    {v2_1_5, {2, 2, 2}, changes, "sync group", "eth2", group("") + instance("track_interface {\neth2\n}"), "eth2", ""},
    {v1_3_5, {2, 0, 11}, changes, "umask", "notify", global("#") + instance("notify /x"), "#", "umask 022"},
    {v1_3_5, v2_0_0, changes, "BACKUP", "state", instance("state MASTER\npriority 9\nnotify /x"), "MASTER", "BACKUP"},
    {v1_3_5, v2_0_0, changes, "STOP", "notify", group("notify /x"), "notify", "notify_master"},
    {v1_3_5, v2_0_0, changes, "signal", "script", tracking("/x"), "track_script {\ns\n}", ""},
    {v1_3_5, v2_0_0, changes, "`dev`", "10.0.0.1",
     instance("virtual_ipaddress_excluded {\n10.0.0.1 dev eth2\n}\n#"), "#", "track_interface {\neth2\n}"},
    {v1_2_13, {1, 2, 20}, splits, "quote", "auth_pass",
     instance(parse::changed(password, "sesame", "\"sesame\"")), "\"sesame\"", "sesame"},
    {v1_2_13, {1, 2, 20}, splits, "IPv6", "virtual_ipaddress",
     instance("virtual_ipaddress {\nfd00::1\n}"), "virtual_ipaddress", "virtual_ipaddress_excluded"},
    {v1_3_5, {2, 0, 17}, changes, "status_code", "url", service("SSL_GET {\nurl {\npath /\n#\n}\n}"), "#", "status_code 302"},
    {v1_3_5, {2, 0, 17}, changes, "first url", "url",
     service("HTTP_GET {\nurl {\npath /a\n}\nurl {\npath /b\n}\n}"), "url {\npath /b\n}", ""},
    {v1_3_5, {1, 3, 7}, changes, "retry 0", "retry", service("TCP_CHECK {\nretry 0\n}"), "retry 0", "retry 1"},
    {v1_3_5, {1, 4, 3}, changes, "netmask", "persistence", service("", "persistence_granularity 255.0.0.0"), "per", "#"},
    {v1_3_5, {1, 3, 7}, changes, "alpha", "quorum_up", service("", "quorum_up /x\n#"), "#", "alpha"},
    {{2, 0, 10}, {2, 0, 16}, changes, "weight 0", "weight", service("weight 0"), "weight 0", "weight 1"},
    {v2_1_5, {2, 2, 0}, changes, "weight 0", "weight", service("weight 0"), "weight 0", "weight 1"},
};
// clang-format on

}  // namespace

TEST_CASE("a rule of the switch is reported at its line, beside its releases, until the file is changed") {
  const auto &one = cases[GENERATE(range(std::size_t{0}, cases.size()))];
  const auto loaded = beside(one.old, one.conf);
  CAPTURE(one.conf, parse::rendered(loaded));
  const auto found = findings_with(loaded, one.message);
  REQUIRE(found.size() == 1);
  CHECK(found.front().id == one.id);
  CHECK(loaded.source.lines()[found.front().span.line].text.starts_with(one.line));
  CHECK_FALSE(found.front().help.empty());
  CHECK(parse::rendered(loaded).find("sesame") == std::string::npos);
  CHECK(loaded.config == parse::text(one.conf).config);

  CHECK(findings_with(beside(one.newer, one.conf), one.message).empty());
  CHECK(findings_with(beside({2, 3, 0}, one.conf), "").empty());
  const auto changed = beside(one.old, parse::changed(one.conf, one.from, one.to));
  CHECK(findings_with(changed, one.message).empty());
  CHECK_FALSE(changed.diagnostics.seen(splits));
  CHECK_FALSE(changed.diagnostics.seen(breaks));
}

TEST_CASE("a file that keeps its meaning has no finding about the switch") {
  const auto conf = GENERATE(instance(password), script("\"a | b\"") + instance(""),
                             global("vrrp_strict") + instance("version 3\naccept\n" + password),
                             global("vrrp_mcast_group4 224.0.0.19") + instance(""),
                             global("vrrp_mcast_group4 224.0.0.19") + instance(peer),
                             instance("virtual_ipaddress_excluded {\n10.0.0.1 dev eth0\n}"),
                             parse::changed(service("TCP_CHECK\n{\n}"), "80 {", "80{"));
  CAPTURE(conf);
  CHECK(findings_with(beside(v1_3_5, conf), "").empty());
}

TEST_CASE("a setting that the old release loses is no error if it changes no advert") {
  const auto conf = GENERATE("global_defs{\nvrrp_version 2\nvrrp_mcast_group4 224.0.0.18\n}\n" + instance(""),
                             "global_defs{\nvrrp_version 3\n}\n" + instance("version 2"),
                             "global_defs{\nvrrp_mcast_group4 224.0.0.19\n}\n" + instance(peer),
                             instance(tracked_file + "advert_int 1"));
  CAPTURE(conf);
  CHECK_FALSE(beside(v1_3_5, conf).diagnostics.seen(splits));
}

TEST_CASE("a check by pidof is reported only where it fails unnoticed") {
  CHECK(findings_with(beside({2, 2, 7}, tracking("/bin/pidof\nweight 2")), "").size() == 1);
  CHECK(findings_with(beside({2, 2, 7}, tracking("/bin/pidof")), "").empty());
  CHECK(findings_with(beside({2, 2, 7}, tracking("/procps/pidof\nweight 2")), "").empty());
  CHECK(findings_with(beside(v1_3_5, tracking("/bin/pidof\nweight 2")), "killall5").empty());
}

TEST_CASE("a file with a check can pass beside 1.3.5 without a warning") {
  const auto loaded = beside(v1_3_5, global("umask 022\nenable_script_security") + tracking("/x"));
  CHECK(findings_with(loaded, "signal").size() == 1);
  CHECK(parse::findings(loaded).empty());
}

TEST_CASE("the successor of an old keyword is advised for the time after the switch") {
  const auto conf = service("HTTP_GET {\nnb_get_retry 3\n}");
  CHECK(parse::rendered(beside(v1_3_5, conf)).find("use `retry`; do that only after the switch") != std::string::npos);
  CHECK(parse::rendered(beside({2, 2, 7}, conf)).find("use `retry`\n") != std::string::npos);
}

TEST_CASE("a fix for the switch has the caution only if it changes the old daemon's adverts") {
  const auto cautions = [](const std::string &conf) {
    return cautions_of(findings_with(beside(v1_3_5, conf), "split brain").at(0));
  };
  CHECK(cautions(global("vrrp_mcast_group4 224.0.0.19") + instance("version 3")) == advert_caution);
  CHECK(cautions(global("vrrp_strict") + instance(password)) == no_cautions);
}

TEST_CASE("a rule of the switch is said once, and names its other lines") {
  std::string conf;
  for (int count = 0; count < 7; ++count) conf += service("weight 0");
  const auto found = findings_with(beside(v2_1_5, conf), "");
  REQUIRE(found.size() == 1);
  REQUIRE(found.front().related.size() == 4);
  CHECK(found.front().related.back().message.ends_with("2 more below"));
}

}  // namespace old_releases_test
