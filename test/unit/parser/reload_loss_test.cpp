#include "parser/reload_loss.hpp"

#include "catch.hpp"
#include "parse.hpp"

namespace reload_loss_test {

using namespace sempervivum::parser;

namespace {

constexpr std::string_view running = R"(vrrp_script chk {
  script "/usr/bin/true"
}
vrrp_instance VI_1 {
  interface eth0
  virtual_router_id 51
  priority 100
  nopreempt
  authentication {
    auth_type PASS
    auth_pass sesame
  }
  track_script {
    chk
  }
  virtual_ipaddress {
    10.9.0.100/24
    10.9.0.101/24
  }
  virtual_routes {
    10.7.0.0/24 via 10.9.0.9 dev eth0
  }
}
virtual_server 10.9.0.100 80 {
  lb_algo rr
  lb_kind DR
  protocol TCP
  real_server 10.9.1.1 80 {
  }
  real_server 10.9.1.2 80 {
  }
}
)";

std::string edited(std::string_view text, std::string_view from, std::string_view to) {
  const auto at = text.find(from);
  REQUIRE(at != std::string_view::npos);
  return std::string{text}.replace(at, from.size(), to);
}

std::string loss_of(std::string_view before, const std::string &after) {
  const auto fresh = parse::text(after);
  REQUIRE(fresh.runnable());
  REQUIRE_FALSE(fresh.valid());
  return find_reload_loss(parse::text(std::string{before}), fresh).value_or("");
}

}  // namespace

TEST_CASE("an error in a new statement, a route or a rule does not count as a loss at reload") {
  const auto [from, to] = GENERATE(table<const char *, const char *>({
      {"  nopreempt\n", "  nopreempt\n  garp_interval 1\n"},
      {"  nopreempt\n", "  garp_interval 1\n"},
      {"  nopreempt\n", "  nopreempt\n  advert_int soon\n"},
      {"via 10.9.0.9", "gateway 10.9.0.9"},
      {"virtual_routes", "virtual_rotes"},
      {"    chk\n", "    chk\n    unknown\n"},
      {"10.9.0.101/24\n", "10.9.0.101/24\n    10.9.0.1000/24\n"},
      {"10.9.0.101/24", "10.9.0.102/24 colour red"},
      {"  lb_kind DR\n", "  lb_kind DR\n  real_server 10.9.1.1000 80 {\n  }\n"},
      {"virtual_server",
       "vrrp_instance VI_2 {\n interface eth0\n virtual_router_id 52\n priority much\n}\nvirtual_server"},
  }));
  CAPTURE(to);
  CHECK(loss_of(running, edited(running, from, to)).empty());
}

TEST_CASE("an error that removes part of the running configuration counts as a loss at reload") {
  const auto [from, to, loss] = GENERATE(table<const char *, const char *, const char *>({
      {"priority 100", "priority much", "`priority` of `vrrp_instance VI_1`"},
      {"nopreempt", "nopremept", "`nopreempt` of `vrrp_instance VI_1`"},
      {"auth_pass", "auth_pas", "`auth_pass` of `authentication`"},
      {"10.9.0.101/24", "10.9.0.1001/24", "`10.9.0.101/24` of `virtual_ipaddress`"},
      {"virtual_ipaddress", "virtual_ipadress", "`virtual_ipaddress` of `vrrp_instance VI_1`"},
      {"vrrp_instance", "vrrp_instnace", "a `vrrp_instance`"},
      {"vrrp_instance", "router", "a `vrrp_instance`"},
      {"vrrp_script chk", "vrrp_script other", "`chk` of `track_script`"},
      {"10.9.1.2 80", "10.9.1.2000 80", "`real_server` of `virtual_server 10.9.0.100 80`"},
      {"virtual_server 10.9.0.100", "virtual_server 10.9.0.1000", "a `virtual_server`"},
      {"  10.9.0.101/24\n  }", "  10.9.0.101/24", "the file is damaged"},
      {"  real_server 10.9.1.2 80 {\n  }\n}\n", "", "the file is damaged"},
  }));
  const auto found = loss_of(running, edited(running, from, to));
  CAPTURE(to, found);
  CHECK(found.find(loss) != std::string::npos);
  CHECK(found.find("sesame") == std::string::npos);
}

TEST_CASE("a block that is gone from the file is no loss, even if its name is still tracked") {
  const auto [block, list] = GENERATE(table<std::string, std::string>({
      {"vrrp_script gone {\n script /gone\n}\n", "track_script"},
      {"track_file gone {\n file /gone\n}\n", "track_file"},
      {"vrrp_track_process gone {\n process gone\n}\n", "track_process"},
  }));
  const auto tracking = [&list = list](const std::string &name) {
    return parse::instance(list + " {\n " + name + "\n}");
  };
  CAPTURE(list);
  CHECK(loss_of(block + tracking("gone"), tracking("gone")).empty());
  CHECK_FALSE(loss_of(block + tracking("gone"), block + tracking("goen")).empty());
  CHECK_FALSE(loss_of(block + tracking("gone"), "x" + block + tracking("gone")).empty());
}

TEST_CASE("an existing invalid line is not blamed for a later removal") {
  const auto before = edited(running, "10.9.0.101/24\n", "10.9.0.101/24\n    10.9.0.1000/24\n");
  CHECK(loss_of(before, edited(before, "    10.9.0.101/24\n", "")).empty());
}

TEST_CASE("a configuration has become empty if a file has lost its statements and nothing is left") {
  const std::string global = "global_defs {\n router_id a\n}\n";
  const auto with_part = [&](const std::string &main, const std::string &part) {
    return parse::files({{"main.conf", main + "include part.inc\n"}, {"part.inc", part}});
  };
  const auto whole = parse::text(global + std::string{running});
  for (const auto *text : {"", " \n\t\n", "# a comment\n", "@other router_id b\n"})
    CHECK(has_become_empty(whole, parse::text(text)));
  CHECK(has_become_empty(parse::text(global), parse::text("")));
  CHECK(has_become_empty(with_part("", std::string{running}), with_part("", "")));
  CHECK(has_become_empty(with_part(global, std::string{running}), with_part(global, "# nothing\n")));
  CHECK_FALSE(has_become_empty(parse::text(""), parse::text("# still nothing\n")));
  CHECK_FALSE(has_become_empty(whole, parse::text(global)));
  CHECK_FALSE(has_become_empty(with_part(std::string{running}, global), with_part(std::string{running}, "")));
  const std::string session = "bfd_instance b {\n neighbor_ip 192.0.2.9\n}\n";
  CHECK_FALSE(has_become_empty(with_part(session, global), with_part(session, "")));
}

}  // namespace reload_loss_test
