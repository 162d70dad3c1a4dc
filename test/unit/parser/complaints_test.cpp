// What remains of a statement that keepalived complains about. test/corpus has the exit statuses and the findings.
#include <string>

#include "catch.hpp"
#include "parse.hpp"
#include "parser/reload_loss.hpp"

namespace complaints_test {

using namespace sempervivum::parser;

namespace {

std::string with_route(const std::string &line) { return parse::instance("virtual_routes {\n" + line + "\n}"); }
std::string with_rule(const std::string &line) { return parse::instance("virtual_rules {\n" + line + "\n}"); }
std::string with_address(const std::string &line) {
  return parse::instance("virtual_ipaddress_excluded {\n" + line + "\n}");
}
std::string with_service(const std::string &settings, const std::string &real = "") {
  return "virtual_server 192.0.2.7 80 {\n" + settings + "\nreal_server 192.0.2.8 80 {\n" + real + "\n}\n}\n";
}
std::string with_url(const std::string &line) {
  return with_service("", "HTTP_GET {\nurl {\npath /\n" + line + "\n}\n}");
}

struct SameMeaning {
  std::string written;
  std::string meant;
};

}  // namespace

TEST_CASE("an invalid word discards as much of the configuration as in keepalived, and no more") {
  const SameMeaning cases[] = {
      {parse::instance("state MASTER\nstate BACKUP"), parse::instance("state MASTER")},
      {parse::instance("use_vmac a 01:00:00:00:00:01"), parse::instance("use_vmac a")},
      {parse::instance("use_vmac a b"), parse::instance("use_vmac a")},
      {parse::instance("use_vmac 02:00:00:00:00:"), parse::instance("use_vmac 02:00:00:00:00")},
      {parse::instance("use_ipvlan 192.0.2.9 vepa bridge"), parse::instance("use_ipvlan 192.0.2.9 vepa")},
      {parse::instance("mcast_dst_ip 192.0.2.1"), parse::instance("")},
      {parse::instance("track_interface {\neth1 weight 5 reverse x\n}"),
       parse::instance("track_interface {\neth1 weight 5 reverse\n}")},
      {with_address("2001:db8::1 label eth0:1 scope link"), with_address("2001:db8::1")},
      {with_route("203.0.113.0/24 dev eth0 features x ttl-propagate x"), with_route("203.0.113.0/24 dev eth0")},
      {with_route("203.0.113.0/24 dev eth0 metric \"\""), with_route("203.0.113.0/24 dev eth0 metric 0")},
      {with_route("203.0.113.0/24 nexthop via 192.0.2.1 nexthop via 2001:db8::1"),
       with_route("203.0.113.0/24 nexthop via 192.0.2.1")},
      {with_route("203.0.113.0/24 dev eth0 expires 5"), parse::instance("")},
      {with_rule("preference 5 table 9 blackhole"), parse::instance("")},
      {with_service("lb_kind TUN type gue"), with_service("lb_kind TUN")},
      {with_service("lb_kind TUN csum"), with_service("lb_kind TUN")},
      {with_service("sh-port\nlb_algo sh"), with_service("lb_algo sh")},
      {with_url("status_code x 404"), with_url("status_code 404")},
      {with_url("digest " + std::string(32, 'x')), with_url("")},
      {"global_defs {\numask IWGRP | IWOTH\n}\n", "global_defs {\numask 022\n}\n"},
      {"global_defs {\nsnmp_socket a b\n}\n", "global_defs {\nsnmp_socket a\n}\n"},
      {"track_file f {\nfile /f\nweight 2\nweight 3\n}\n", "track_file f {\nfile /f\nweight 2\n}\n"},
      {"vrrp_track_process p {\nweight 0\nweight 3\n}\n", "vrrp_track_process p {\nweight 3\n}\n"},
      {"vrrp_track_process p {\nquorum 2\nquorum_max 1\n}\n", "vrrp_track_process p {\nquorum 2\n}\n"},
  };
  for (const auto &[written, meant] : cases) {
    CAPTURE(written);
    CHECK(parse::text(written).config == parse::text(meant).config);
  }
}

TEST_CASE("a port behind the mail server's address is not taken for a mistyped address") {
  const auto loaded = parse::text("global_defs {\nsmtp_server 127.0.0.1:25\n}\n");
  CHECK(parse::rendered(loaded).find("`smtp_server 127.0.0.1 25`") != std::string::npos);
}

TEST_CASE("a complaint that discards nothing does not block a reload") {
  const SameMeaning cases[] = {
      {parse::instance("use_vmac a 02:00:00"), parse::instance("use_vmac a")},
      {parse::instance("kernel_rx_buf_size 5000 x"), parse::instance("kernel_rx_buf_size 5000")},
      {with_address("2001:db8::1 label eth0:1"), with_address("2001:db8::1")},
      {with_service("lb_kind TUN port 5"), with_service("lb_kind TUN")},
  };
  for (const auto &[written, meant] : cases) {
    CAPTURE(written);
    const auto fresh = parse::text(written);
    CHECK(fresh.valid());
    CHECK_FALSE(find_reload_loss(parse::text(meant), fresh));
  }
}

TEST_CASE("a hexadecimal digit without a partner is a byte of its own, as in keepalived") {
  const auto udp = [](const std::string &line) {
    return parse::text(with_service("", "UDP_CHECK {\n" + line + "\n}"));
  };
  const SameMeaning cases[] = {
      {"payload abc", "payload ab0c"},
      {"payload 1 2 3", "payload 010203"},
      {"payload \"abc de\"", "payload ab0cde"},
      {"require_reply abx", "require_reply ab0x"},
  };
  for (const auto &[written, meant] : cases) {
    CAPTURE(written);
    CHECK(udp(written).config == udp(meant).config);
    CHECK_FALSE(parse::found(udp(meant), "ignored-value"));
  }
  CHECK(parse::rendered(udp("payload abc")).find("`payload` has an odd number of digits") != std::string::npos);
  CHECK_FALSE(parse::found(udp("payload 1 2 3"), "ignored-value"));
}

TEST_CASE("a misspelt `script` explains only the missing command of its own block") {
  const auto loaded = parse::text("vrrp_script a {\ninterval 1\n}\nvrrp_script b {\nscrpt /bin/true\n}\n");
  const auto text = parse::rendered(loaded);
  CHECK(text.find("vrrp_script a has no `script`") != std::string::npos);
  CHECK(text.find("vrrp_script b has no `script`") == std::string::npos);
}

TEST_CASE("the finding for a sync group of one instance says that it has one member") {
  const auto loaded = parse::text(parse::instance("") + "vrrp_sync_group G {\ngroup {\nVI_1\n}\n}\n");
  CHECK(parse::rendered(loaded).find("G has only one member;") != std::string::npos);
}

}  // namespace complaints_test
