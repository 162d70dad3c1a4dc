// Follows advice on one node of a working pair. A split of the pair or a changed check demands its caution.
#include <algorithm>
#include <array>
#include <map>

#include "advice_cases.hpp"
#include "catch.hpp"
#include "parser/schema/schema.hpp"
#include "vrrp/simulation/cluster_plan.hpp"
#include "vrrp/simulation/node.hpp"

namespace cautions_test {

using namespace advice_cases;
using namespace sempervivum;

namespace {

constexpr std::string_view together = "change all nodes at the same time";
constexpr std::string_view backup_first = "change the backup first, and see that its `health` is OK";

bool contains(std::string_view text, std::string_view part) { return text.find(part) != text.npos; }

/// A node's file, and the file that it cannot include because that is executable.
struct Node {
  std::string text;
  std::string executable{};

  Loaded load() const { return load_file(text, {}, executable); }
};

/// Returns the same file on the other node, which is 192.0.2.2.
Node on_peer(Node node) {
  static const std::regex own{R"(192\.0\.2\.1\b)"};
  static const std::regex peer{R"(192\.0\.2\.2\b)"};
  node.text = std::regex_replace(std::regex_replace(node.text, own, "<own>"), peer, "192.0.2.1");
  node.text = replaced(node.text, "<own>", "192.0.2.2");
  return node;
}

/// Returns whether the simulation has a virtual router in which a node does not receive the other's adverts.
bool is_split(const Node &first, const Node &second) {
  const std::array loaded{first.load(), second.load()};
  const std::array<NodeFile, 2> files{{{"lb1", &loaded.front()}, {"lb2", &loaded.back()}}};
  for (const auto &plan : simulation::cluster_plans(files))
    for (const auto &router : plan.routers)
      for (const auto &[node, instance] : router)
        if (plan.receivers[node][instance].size() + 1 < router.size()) return true;
  return false;
}

auto checks_of(const RealServer &real) {
  return std::tie(real.misc_check, real.smtp_check, real.tcp_check, real.ping_check, real.udp_check, real.http_get,
                  real.ssl_get, real.dns_check, real.file_check, real.bfd_check);
}

/// Compares the real servers that both files have.
bool differ_in_server_checks(const Config &before, const Config &after) {
  for (const auto &server : after.virtual_servers) {
    const auto old = std::ranges::find(before.virtual_servers, server.service, &VirtualServer::service);
    if (old == before.virtual_servers.end()) continue;
    for (const auto &real : server.real_server) {
      const auto same = std::ranges::find(old->real_server, real.service, &RealServer::service);
      if (same != old->real_server.end() && checks_of(*same) != checks_of(real)) return true;
    }
  }
  return false;
}

/// Leaves out the instance's own interface, which it tracks anyway.
std::vector<vrrp::TrackRule> trackers_of(const vrrp::InstancePlan &instance) {
  auto rules = instance.trackers;
  std::erase(rules, vrrp::TrackRule{vrrp::TrackKind::interface, instance.base_interface.text()});
  return rules;
}

/// Compares the instances that both files have.
bool differ_in_trackers(const Config &before, const Config &after) {
  const auto old = simulation::plan_of(before);
  const auto fresh = simulation::plan_of(after);
  for (const auto &instance : fresh.instances) {
    const auto same = std::ranges::find(old.instances, instance.name, &vrrp::InstancePlan::name);
    if (same != old.instances.end() &&
        (trackers_of(*same) != trackers_of(instance) || same->track_primary != instance.track_primary))
      return true;
  }
  const bool runs_scripts = !fresh.scripts.empty();
  return old.scripts != fresh.scripts || old.trackers.files != fresh.trackers.files ||
         old.trackers.processes != fresh.trackers.processes || old.trackers.sessions != fresh.trackers.sessions ||
         (runs_scripts && before.global.script_user != after.global.script_user);
}

struct Harm {
  bool splits = false;
  bool changes_check = false;
};

/// Returns what an edit does to a pair that has the same files. A pair that does not run cannot be harmed.
Harm harm_of(const Node &before, const Node &after) {
  const auto old = before.load();
  const auto fresh = after.load();
  if (!old.runnable() || !fresh.runnable()) return {};
  return {!is_split(before, on_peer(before)) && is_split(after, on_peer(before)),
          differ_in_trackers(old.config, fresh.config) || differ_in_server_checks(old.config, fresh.config)};
}

/// The same for the different files of two nodes, either of which may be edited first.
Harm harm_of_pair(const Files &before, const Files &after) {
  const bool is_split_between = is_split({after[0]}, {before[1]}) || is_split({before[0]}, {after[1]});
  return {!is_split({before[0]}, {before[1]}) && is_split_between,
          harm_of({before[0]}, {after[0]}).changes_check || harm_of({before[1]}, {after[1]}).changes_check};
}

void demand_cautions(const Harm &harm, const std::string &advice) {
  CAPTURE(advice);
  const bool lacks_advert_caution = harm.splits && !contains(advice, together);
  const bool lacks_check_caution = harm.changes_check && !contains(advice, backup_first);
  CHECK_FALSE(lacks_advert_caution);
  CHECK_FALSE(lacks_check_caution);
}

/// Follows the case's finding among these, if it is there. Returns whether it is.
bool follow(const Entry &entry, const Diagnostics &diagnostics, const Source &source) {
  const std::regex pattern{entry.text_of("help")};
  std::smatch help;
  const auto findings = diagnostics.findings();
  const auto finding = std::ranges::find_if(findings, [&](const Finding &one) {
    return !one.implied && one.kind().name == entry.head.text && std::regex_match(one.help, help, pattern);
  });
  if (finding == findings.end()) return false;
  const auto before = spoilt_files(entry);
  const auto after = fixed_files(entry, help);
  demand_cautions(
      entry.has("pair") ? harm_of_pair(before, after) : harm_of({before[0], entry.text_of("executable")}, {after[0]}),
      render_line(*finding, source));
  return true;
}

/// The lines that a file needs for a keyword to matter, in the format of a case. They end with that keyword's.
struct Example {
  std::string keyword;
  std::vector<Step> steps;
};

const Step unicast{"instance", "unicast_peer { ; 192.0.2.2 ; }"};
const Step password{"instance", "authentication { ; auth_type PASS ; auth_pass abc ; }"};
const Step version_3{"instance", "version 3"};
const Step group{"end", "vrrp_sync_group G { ; group { ; VI_1 ; VI_2 ; } ; }"};
const Step file{"top", "track_file f { ; file /f ; weight 5 ; }"};
const Step process{"top", "vrrp_track_process p { ; process nginx ; quorum 2 ; }"};
const Step session{"top", "bfd_instance b { ; neighbor_ip 192.0.2.9 ; weight 5 ; }"};

/// An example without a step of its keyword uses the lines of the sound file.
const std::vector<Example> examples{
    {"virtual_router_id", {}},
    {"virtual_ipaddress", {}},
    {"version", {version_3}},
    {"advert_int", {{"instance", "advert_int 2"}}},
    {"authentication", {password}},
    {"auth_hmac", {{"instance", "auth_hmac { ; key 1 abcdefghijklmnopqrstuvwxyz0123456789 ; active_key 1 ; }"}}},
    {"unicast_peer", {unicast}},
    {"unicast_src_ip", {unicast, {"instance", "unicast_src_ip 192.0.2.1"}}},
    {"unicast_ttl", {{"instance", "unicast_peer { ; 192.0.2.2 max_ttl 9 ; } ; unicast_ttl 9"}}},
    {"check_unicast_src", {unicast, {"instance", "check_unicast_src"}}},
    {"old_unicast_checksum", {unicast, version_3, {"instance", "old_unicast_checksum"}}},
    {"mcast_dst_ip", {{"instance", "mcast_dst_ip 224.0.0.19"}}},
    {"v3_checksum_as_v2", {version_3, {"instance", "v3_checksum_as_v2"}}},
    {"v3_checksum_as_v2", {version_3, {"global", "v3_checksum_as_v2"}}},
    {"strict_mode", {password, {"instance", "no_accept ; strict_mode"}}},
    {"native_ipv6", {{"instance", "native_ipv6"}}},
    {"vrrp_version", {{"global", "vrrp_version 3"}}},
    {"vrrp_mcast_group4", {{"global", "vrrp_mcast_group4 224.0.0.19"}}},
    {"vrrp_mcast_group6",
     {{"end", "vrrp_instance V6 { ; interface eth0 ; virtual_router_id 6 ; virtual_ipaddress { ; fe80::9/64 ; } ; }"},
      {"global", "vrrp_mcast_group6 ff02::13"}}},
    {"vrrp_strict", {password, {"instance", "no_accept"}, {"global", "vrrp_strict"}}},
    {"vrrp_check_unicast_src", {unicast, {"global", "vrrp_check_unicast_src"}}},

    {"vrrp_script", {{"script", "interval 2 ; timeout 1 ; weight -20 ; fall 2 ; init_fail"}}},
    {"track_script", {}},
    {"dev", {{"vip", "192.0.2.9/24 dev eth2"}}},
    {"track_interface", {{"instance", "track_interface { ; eth2 weight -20 ; }"}}},
    {"track_file", {file, {"instance", "track_file { ; f ; }"}}},
    {"vrrp_track_process", {process, {"instance", "track_process { ; p ; }"}}},
    {"track_process", {process, {"instance", "track_process { ; p ; }"}}},
    {"bfd_instance", {session, {"instance", "track_bfd { ; b ; }"}}},
    {"track_bfd", {session, {"instance", "track_bfd { ; b ; }"}}},
    {"dont_track_primary", {{"instance", "dont_track_primary"}}},
    {"track_src_ip", {{"instance", "mcast_src_ip 192.0.2.1 ; track_src_ip"}}},
    {"group", {{"second", ""}, {"script", "weight -20"}, group}},
    {"sync_group_tracking_weight",
     {{"second", ""},
      {"script", "weight -20"},
      {"end", "vrrp_sync_group G { ; group { ; VI_1 ; VI_2 ; } ; sync_group_tracking_weight ; }"}}},
    {"script_user", {{"global", "script_user root"}}},
    {"enable_script_security", {}},
    {"set_supplementary_groups", {{"global", "set_supplementary_groups"}}},
    {"use_symlink_paths", {{"global", "use_symlink_paths"}}},

    {"SSL", {{"top", "SSL { ; ca /ca ; }"}}},
    {"TCP_CHECK", {{"check", "connect_port 81"}}},
    {"MISC_CHECK", {{"real", "MISC_CHECK { ; misc_path /x ; }"}}},
    {"SMTP_CHECK", {{"real", "SMTP_CHECK { ; helo_name lb ; }"}}},
    {"host", {{"real", "SMTP_CHECK { ; host { ; connect_ip 192.0.2.9 ; } ; }"}}},
    {"PING_CHECK", {{"real", "PING_CHECK { ; retry 2 ; }"}}},
    {"UDP_CHECK", {{"real", "UDP_CHECK { ; require_reply ; }"}}},
    {"HTTP_GET", {{"real", "HTTP_GET { ; url { ; path / ; status_code 200 ; } ; }"}}},
    {"SSL_GET", {{"real", "SSL_GET { ; url { ; path / ; } ; }"}}},
    {"DNS_CHECK", {{"real", "DNS_CHECK { ; type A ; }"}}},
    {"FILE_CHECK", {file, {"real", "FILE_CHECK { ; track_file f ; }"}}},
    {"BFD_CHECK", {session, {"real", "BFD_CHECK { ; name b ; }"}}},
    {"retry", {{"service", "retry 2"}}},
    {"delay_before_retry", {{"real", "delay_before_retry 2"}}},
    {"warmup", {{"service", "warmup 2"}}},
    {"connect_timeout", {{"real", "connect_timeout 2"}}},
    {"delay_loop", {{"service", "delay_loop 2"}}},
    {"alpha", {{"service", "alpha"}}},
    {"virtualhost", {{"real", "HTTP_GET { ; url { ; path / ; } ; }"}, {"service", "virtualhost shop"}}},
};

/// A slip replaces the first match of a pattern in one line, which is given with its line end.
const std::vector<std::pair<std::regex, std::string>> &slips() {
  static const std::vector<std::pair<std::regex, std::string>> all{
      {std::regex{"^(\\w\\w)\\w"}, "$1"},
      {std::regex{"^(\\w)(\\w)(\\w)"}, "$1$3$2"},
      {std::regex{"_"}, "-"},
      {std::regex{"_"}, " "},
      {std::regex{"^"}, "vrrp_"},
      {std::regex{"^vrrp_"}, ""},
      {std::regex{"\n"}, ";\n"},
      {std::regex{"\n"}, ",\n"},
      {std::regex{"\n"}, " "},
      {std::regex{"\n"}, "; "},
      {std::regex{"^"}, "<JOIN>"},
      {std::regex{" "}, "="},
      {std::regex{" "}, " = "},
      {std::regex{" "}, ": "},
      {std::regex{" "}, "\xc2\xa0"},
      {std::regex{" "}, "\n"},
      {std::regex{" "}, " \""},
      {std::regex{" ([^{]+)\n"}, " '$1'\n"},
      {std::regex{" ([^{]+)\n"}, " \xe2\x80\x9c$1\xe2\x80\x9d\n"},
      {std::regex{" [^{]+\n"}, " $${VALUE}\n"},
      {std::regex{" [^{]+\n"}, " {{ value }}\n"},
      {std::regex{"(\\w)\n"}, "#$1\n"},
      {std::regex{"(\\w)\n"}, "\\#$1\n"},
      {std::regex{"(\\w)\n"}, "<NUL>$1\n"},
      {std::regex{".*\n"}, "$${LINE}\n"},
      {std::regex{".*\n"}, "include missing.inc\n"},
      {std::regex{".*\n"}, "inclde missing.inc\n"},
      {std::regex{"^"}, "}\n"},
      {std::regex{"^"}, "{\n"},
      {std::regex{"\n"}, " {\n"},
      {std::regex{" \\{"}, ""},
      {std::regex{"\\}"}, ""},
  };
  return all;
}

/// Returns the file with each slip in each line of the statements that have the keyword.
std::vector<std::string> slipped_files(const std::string &text, const std::string &keyword) {
  std::vector<std::string> files;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); at = text.find('\n', at) + 1) {
    const auto line = text.substr(at, text.find('\n', at) + 1 - at);
    if (depth == 0 && !contains(' ' + replaced(line, "\n", " "), ' ' + keyword + ' ')) continue;
    depth += static_cast<int>(std::ranges::count(line, '{') - std::ranges::count(line, '}'));
    for (const auto &[pattern, replacement] : slips()) {
      const auto slipped = std::regex_replace(line, pattern, replacement, std::regex_constants::format_first_only);
      const auto whole = text.substr(0, at) + slipped + text.substr(at + line.size());
      if (slipped != line) files.push_back(replaced(replaced(whole, "\n<JOIN>", " "), "<NUL>", {"\0", 1}));
    }
  }
  return files;
}

std::string file_with(std::vector<Step> steps) { return intended_files({{}, {}, std::move(steps)}).front(); }

}  // namespace

TEST_CASE("advice that splits a pair or changes a check has its caution") {
  static const auto entries = read_entries();
  const auto &entry = entries[GENERATE(range(std::size_t{0}, entries.size()))];
  // The daemon reads no other statements if a file is saved in another form.
  if (entry.head.verb != "case" || entry.has("saved")) return;
  CAPTURE(entry.place, entry.head.text);
  const auto files = spoilt_files(entry);
  if (entry.has("pair")) {
    const parse::Nodes nodes{files};
    REQUIRE(follow(entry, nodes.comparison().diagnostics, nodes.comparison().source));
  } else {
    const auto loaded = load_file(files.front(), entry, entry.text_of("executable"));
    REQUIRE(follow(entry, loaded.diagnostics, loaded.source));
  }
}

TEST_CASE("the findings about a slip in a marked keyword have the cautions for its correction") {
  const auto &[keyword, steps] = examples[GENERATE(range(std::size_t{0}, examples.size()))];
  const Node sound{file_with(steps)};
  const auto known = parse::findings(sound.load());
  const auto files = slipped_files(sound.text, keyword);
  REQUIRE_FALSE(files.empty());
  for (const auto &text : files) {
    const auto loaded = Node{text}.load();
    // Some slips make another valid file, such as one with another password.
    if (parse::findings(loaded) == known) continue;
    CAPTURE(keyword, text);
    demand_cautions(harm_of({text}, sound), parse::rendered(loaded));
  }
}

TEST_CASE("a finding has the cautions for a correction that its line does not name") {
  const auto [slot, lines, corrected_slot, corrected] =
      GENERATE(table<std::string, std::string, std::string, std::string>({
          {"instance", "advertise_interval 2", "instance", "advert_int 2"},
          {"instance", "peers { ; 192.0.2.2 ; }", "instance", unicast.text},
          {"global", "multicast_group 224.0.0.19", "global", "vrrp_mcast_group4 224.0.0.19"},
          {"instance", "/* ; " + password.text + " ; */", "instance", "# no password"},
          {"instance", "/* for later ; track_interface { ; eth2 ; } ; garp_master_delay 1 */", "instance", "# later"},
          {"check", "port_to_connect 81", "check", "connect_port 81"},
          {"vip", "2001:db8::9/64 dev eth2", "instance", "virtual_ipaddress_excluded { ; 2001:db8::9/64 dev eth2 ; }"},
      }));
  CAPTURE(lines);
  const Node wrong{file_with({{slot, lines}})};
  const auto harm = harm_of(wrong, {file_with({{corrected_slot, corrected}})});
  REQUIRE((harm.splits || harm.changes_check));
  demand_cautions(harm, parse::rendered(wrong.load()));
}

TEST_CASE("every marked keyword has an example for the slips") {
  for (const auto *table : all_keyword_tables())
    for (const auto &row : table->rows) {
      CAPTURE(row.name);
      if (row.affects != no_cautions && row.alias_of.empty())
        CHECK(std::ranges::count(examples, row.name, &Example::keyword) > 0);
    }
}

TEST_CASE("the repair of a script that does not run has the caution for checks, unless it is a notify script") {
  const std::string command = GENERATE("/missing", "/unsafe", "/plain", "/old", "dormant");
  CAPTURE(command);
  const auto advice = [](const std::string &text) { return parse::rendered(Node{text}.load()); };
  CHECK(contains(advice(replaced(file_with({}), "/x", command)), backup_first));
  CHECK(contains(advice(file_with({{"real", "MISC_CHECK { ; misc_path " + command + " ; }"}})), backup_first));
  CHECK_FALSE(contains(advice(file_with({{"instance", "notify " + command}})), backup_first));
}

TEST_CASE("a correction that changes neither the adverts nor a check has no caution") {
  const auto [slot, lines] = GENERATE(table<std::string, std::string>({
      {"instance", "nopremept"},
      {"instance", "garp_master_delay soon"},
      {"instance", "advert_int 1 nopreempt"},
      {"instance", "advert_int 2 seconds"},
      {"instance", "// advert_int 2"},
      {"instance", "state MASTER ; nopreempt"},
      {"instance", "track_interface { ; eth0 ; }"},
      {"instance", "authentication { ; auth_type PASS ; auth_pass 123456789 ; }"},
      {"instance", "authentication { ; auth_type PASS ; auth_pass 12345678#9 ; }"},
      {"instance", "version 3 ; authentication { ; auth_type PASS ; auth_pass abc ; }"},
      {"instance", "unicast_peer { ; 192.0.2.1 ; 192.0.2.2 ; }"},
      {"vip", "192.0.2.9/24 lable eth0:1"},
      {"global", "vrrp_strict"},
      {"global", "smtp_sever 192.0.2.25"},
      {"service", "lb_algo fastest"},
      {"real", "weight many"},
      {"end", "}"},
  }));
  const auto advice = parse::rendered(Node{file_with({{slot, lines}})}.load());
  CAPTURE(lines, advice);
  CHECK_FALSE(advice.empty());
  CHECK_FALSE(contains(advice, together));
  CHECK_FALSE(contains(advice, backup_first));
}

TEST_CASE("a finding is a note if the file works as meant, and a warning if a setting is lost") {
  const auto [slot, lines, warnings] = GENERATE(table<std::string, std::string, std::size_t>({
      {"instance", "authentication { ; auth_type PASS ; auth_pass 123456789 ; }", 0},
      {"instance", "authentication { ; auth_type PASS ; auth_pass 12345678#9 ; }", 0},
      {"instance", "authentication { ; auth_type PASS ; auth_pass 1234#5 ; }", 1},
      {"instance", "track_interface { ; eth0 ; }", 0},
      {"instance", "track_interface { ; eth0 weight -20 ; }", 1},
      {"instance", "dont_track_primary ; track_interface { ; eth0 ; }", 1},
      {"instance", "unicast_peer { ; 192.0.2.1 ; 192.0.2.2 ; }", 0},
      {"instance", "unicast_peer { ; 192.0.2.1 ; }", 1},
      {"instance", "nopreempt true", 0},
      {"instance", "nopreempt false", 1},
      {"instance", "lvs_sync_daemon_interface eth0", 0},
      {"second", "lvs_sync_daemon_interface eth0 ; } ; global_defs { ; lvs_sync_daemon eth2", 1},
      {"instance", "virtual_routes { ; 10.1.0.0/16 gw 192.0.2.2 dev eth0 ; }", 0},
      {"instance", "virtual_routes { ; 10.1.0.0/16 as 10.2.0.0 dev eth0 ; }", 1},
      {"script", "interval 2 ; timeout 5", 0},
      {"script", "fall 2;", 0},
      {"script", "fall 2,5", 1},
      {"service", "nat_mask 255.255.255.0", 0},
      {"real", "HTTP_GET { ; url { ; path / ; } ; nb_get_retry 3 ; }", 0},
      {"check", "nb_get_retry 3", 1},
  }));
  const auto loaded = Node{file_with({{slot, lines}})}.load();
  CAPTURE(lines, parse::rendered(loaded));
  CHECK(loaded.valid());
  CHECK_FALSE(loaded.diagnostics.empty());
  CHECK(loaded.diagnostics.count(Severity::warning) == warnings);
}

}  // namespace cautions_test
