// Every kind of finding, with a configuration that gives it.
#include <array>
#include <map>
#include <set>

#include "catch.hpp"
#include "fake_host.hpp"
#include "nodes.hpp"
#include "parse.hpp"

namespace findings_test {

using namespace sempervivum::parser;

namespace {

Loaded check(const std::string &conf, const std::string &file = "main.conf", bool fast_failover = false) {
  const parse::FakeHost host;
  parse::FakeFiles files{conf};
  LoadOptions options;
  options.source.file = file;
  options.host = &host;
  options.fast_failover = fast_failover;
  options.reads_key_files = true;
  return load(options, files);
}

std::string global(std::string_view more) { return "global_defs {\n" + std::string{more} + "\n}\n"; }
std::string script(std::string_view more, std::string_view command = "/x") {
  return "vrrp_script s {\n script " + std::string{command} + "\n" + std::string{more} + "\n}\n";
}
std::string service(std::string_view more, std::string_view real = "weight 1") {
  return "virtual_server 192.0.2.7 80 {\n lb_algo rr\n lb_kind NAT\n protocol TCP\n" + std::string{more} +
         "\n real_server 192.0.2.8 80 {\n" + std::string{real} + "\n }\n}\n";
}
const std::string second_path =
    "vrrp_instance P {\n interface eth1\n virtual_router_id 52\n no_virtual_ipaddress\n}\n"
    "vrrp_sync_group G {\n group {\n VI_1\n P\n }\n}\n";
const std::string tracking = "track_script {\n s\n}\n";

/// Examples by finding ID. Every kind of finding needs one.
const std::multimap<std::string_view, std::string> examples{
    {"include-unreadable", "includem nothing\n"},
    {"include-no-match", "include nothing\n"},
    {"include-skipped", "include folder\n"},
    {"include-too-deep", "include loop.conf\n"},
    {"expansion-too-large", "include {a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}{a,b}\n"},
    {"recursive-parameter", "$X=$X\na $X\n"},
    {"unknown-parameter", "a ${X}\n"},
    {"bad-repetition", "~SEQ(X, 1, -1, 5) a\n"},
    {"unterminated-quote", global("router_id \"a")},
    {"split-keyword", parse::instance("notify master /x")},
    {"check-needs-vip", script("", "\"curl 192.0.2.100\"") + parse::instance(tracking)},
    {"nul-byte", std::string{"a\0b\n", 4}},
    {"nul-file", std::string(512, '\0')},
    {"byte-order-mark", "\xef\xbb\xbf# saved by another editor\n"},
    {"utf-16", std::string{"\xff\xfe#\0\n\0", 6}},
    {"old-line-ends", "# one\r# two\r"},
    {"read-otherwise", script("", R"("/x a\\b")")},
    {"drain-refuses-clients", service("lb_algo sh\ndrain_timeout 5")},
    {"drain-refuses-clients", service("lb_algo mh\nmh-port\ndrain_timeout 5")},
    {"drain-refuses-clients", service("lb_algo dh\nflag-1\ndrain_timeout 5")},
    {"group-granularity",
     "virtual_server group g {\n persistence_granularity 24\n real_server 192.0.2.8 80 {\n }\n}\n"},
    {"quoted-include", "include \"folder\"\n"},
    {"unfilled-placeholder", parse::instance("priority {{ priority }}")},
    {"unfilled-placeholder", parse::instance("virtual_ipaddress {\n {$VIP}/24\n}")},
    {"unfilled-placeholder", parse::instance("virtual_ipaddress {\n @VIP@\n}")},
    {"empty-file", "# all of it is a comment\n"},
    {"nothing-configured", "# all of it is a comment\n"},
    {"long-line", "#" + std::string(1100, 'x') + "\n"},
    {"unknown-keyword", "nonsense\n"},
    {"missing-open-brace", "vrrp_script s\n script /x\n}\n"},
    {"missing-close-brace", "vrrp_script s {\n script /x\n"},
    {"extra-open-brace", "vrrp_script s {\n{\n script /x\n}\n"},
    {"extra-close-brace", "}\n"},
    {"misplaced-keyword", "nopreempt\n"},
    {"former-keyword", service("nat_mask 255.255.255.0")},
    {"missing-parameter", parse::instance("priority")},
    {"missing-value", global("router_id")},
    {"superfluous-word", parse::instance("priority 10 20")},
    {"swallowed-keyword", parse::instance("debug 1 priority 50")},
    {"bad-number", parse::instance("priority 1x")},
    {"lenient-number", script("interval 2s")},
    {"out-of-range", parse::instance("priority 300")},
    {"too-many-places", script("interval 1.23456")},
    {"bad-boolean", parse::instance("strict_mode maybe")},
    {"bad-address", parse::instance("mcast_src_ip 1.2.3")},
    {"bad-word", parse::instance("state EQUAL")},
    {"bad-value", global("vrrp_mcast_group4 192.0.2.1")},
    {"too-long", parse::instance("interface averyveryverylongname")},
    {"ignored-value", global("smtp_helo_name")},
    {"doubtful-value", global("vrrp_mcast_group6 ff05::12")},
    {"tolerated", global("snmp_socket a b")},
    {"default-value", global("vrrp_garp_interval 0")},
    {"comment-in-value", parse::instance("authentication {\n auth_type PASS\n auth_pass top!secret\n}")},
    {"odd-quotes", script("", "\"/x it\\'s\"")},
    {"odd-quotes", script("", "\"/x 'it\\\"s'\"")},
    {"unquoted-command", script("", "/x --port=8080")},
    {"unquoted-command", service("", "MISC_CHECK {\n misc_path /x 192.0.2.8\n}")},
    {"shell-syntax", script("", "\"/x || exit 1\"") + parse::instance(tracking)},
    {"shell-syntax", parse::instance("notify_master \"/x > /tmp/y 2>&1\"")},
    {"shell-syntax", service("", "MISC_CHECK {\n misc_path \"/x $(hostname)\"\n}")},
    {"typographic-quotes", script("", "\u201c/x\u201d") + parse::instance(tracking)},
    {"typographic-quotes", global("router_id \u201ca\u201d")},
    {"bad-command", parse::instance("notify_master \"/x")},
    {"unknown-option", parse::instance("virtual_ipaddress {\n 192.0.2.9/24 metric 5\n}")},
    {"deprecated", parse::instance("linkbeat_use_polling")},
    {"discouraged", global("lvs_process_name x")},
    {"duplicate", parse::instance("") + parse::instance("")},
    {"duplicate-ignored", "SSL {\n}\nSSL {\n}\n"},
    {"superseded-setting", parse::instance("nopreempt\npreempt")},
    {"superseded-setting", parse::instance("no_accept\naccept")},
    {"duplicate", script("") + parse::instance("track_script {\n s\n s\n}")},
    {"duplicate", global("notify_fifo /a\nnotify_fifo /b")},
    {"empty-list", parse::instance("unicast_peer {\n}")},
    {"repeated-name", script("") + script("")},
    {"no-virtual-router-id", "vrrp_instance A {\n interface eth0\n}\n"},
    {"no-interface", "vrrp_instance A {\n virtual_router_id 5\n}\n"},
    {"loopback-interface", parse::instance("interface lo")},
    {"duplicate-vrid", parse::instance("") + parse::instance("", "B")},
    {"no-script-command", "vrrp_script s {\n interval 1\n}\n"},
    {"unknown-tracked-object", parse::instance(tracking)},
    {"unknown-tracked-object", "static_ipaddress {\n 192.0.2.5/24 dev eth0 track_group g\n}\n"},
    {"defined-later", parse::instance(tracking) + script("")},
    {"unused-script", script("")},
    {"weight-range", script("weight 254")},
    {"weight-ignored", script("weight 5") + parse::instance(tracking + "priority 255")},
    {"weight-without-effect", script("weight 5") + parse::instance(tracking + "priority 254")},
    {"weight-without-effect", script("weight -5") + parse::instance(tracking + "priority 1")},
    {"weight-ignored", parse::instance("state MASTER\ntrack_interface {\n eth1 weight 5\n}")},
    {"weight-ignored", "track_file f {\n file /f\n}\n" + parse::instance("priority 255\ntrack_file {\n f\n}")},
    {"weight-without-effect",
     "vrrp_track_process p {\n process x\n weight 5\n}\n" + parse::instance("priority 255\ntrack_process {\n p\n}")},
    {"weight-ignored",
     script("weight 5") + parse::instance(tracking) + "vrrp_sync_group G {\n group {\n VI_1\n VI_2\n }\n}\n"},
    {"weight-ignored",
     parse::instance("track_interface {\n eth1 weight 5\n}") + "vrrp_sync_group G {\n group {\n VI_1\n VI_2\n }\n}\n"},
    {"weight-ignored",
     parse::instance("priority 255") +
         "vrrp_sync_group G {\n group {\n VI_1\n VI_2\n }\n track_interface {\n eth1 weight 5\n }\n}\n"},
    {"small-weight", script("weight 2") + parse::instance(tracking + "state MASTER\npriority 200")},
    {"address-family", parse::instance("virtual_ipaddress {\n 2001:db8::1/64\n}")},
    {"address-family", parse::instance("mcast_src_ip 2001:db8::1")},
    {"no-virtual-address", "vrrp_instance A {\n interface eth0\n virtual_router_id 5\n}\n"},
    {"no-address-v3", "vrrp_instance A {\n interface eth0\n virtual_router_id 5\n version 3\n}\n"},
    {"no-prefix-length", parse::instance("virtual_ipaddress {\n 192.0.2.9\n}")},
    {"no-prefix-length", parse::instance("virtual_ipaddress_excluded {\n 2001:db8::1\n}")},
    {"repeated-address", parse::instance("virtual_ipaddress_excluded {\n 192.0.2.100/24\n}")},
    {"repeated-address", parse::instance("") + parse::instance("", "B")},
    {"too-many-addresses", parse::instance("virtual_ipaddress {\n ~SEQ(X, 1, 255) 10.0.0.${X}/24\n}")},
    {"too-many-addresses", "vrrp_instance A {\n virtual_ipaddress {\n ~SEQ(X, 1, 90) fd00::${X}/64\n }\n}\n"},
    {"preempt-with-master", parse::instance("state MASTER\npriority 100\nnopreempt")},
    {"preempt-delay-ignored", parse::instance("state MASTER\npriority 100\npreempt_delay 5")},
    {"preempt-delay-ignored", parse::instance("nopreempt\npreempt_delay 5")},
    {"owner-priority", parse::instance("priority 255")},
    {"long-password", parse::instance("authentication {\n auth_type PASS\n auth_pass 123456789\n}")},
    {"password-v3", parse::instance("version 3\nauthentication {\n auth_type PASS\n auth_pass 1\n}")},
    {"authentication-incomplete", parse::instance("authentication {\n auth_type PASS\n}")},
    {"advert-interval-rounded", parse::instance("advert_int 0.5")},
    {"advert-interval-range", parse::instance("version 3\nadvert_int 100")},
    {"old-version", "vrrp_instance A {\n version 2\n virtual_ipaddress {\n 2001:db8::1/64\n }\n}\n"},
    {"version-conflict", "vrrp_instance A {\n version 2\n strict_mode\n virtual_ipaddress {\n 2001:db8::1/64\n }\n}\n"},
    {"strict-mode", parse::instance("strict_mode\npreempt_delay 5")},
    {"strict-mode", "vrrp_instance A {\n strict_mode\n virtual_ipaddress {\n 2001:db8::1/64\n }\n}\n"},
    {"strict-mode", parse::instance("strict_mode\ndown_timer_adverts 2")},
    {"strict-mode", parse::instance("strict_mode\nlower_prio_no_advert false")},
    {"strict-mode", parse::instance("strict_mode\nhigher_prio_send_advert")},
    {"strict-mode", parse::instance("strict_mode\nuse_vmac\nvmac_xmit_base")},
    {"strict-mode", parse::instance("strict_mode\nuse_vmac vrrp0 02:00:00:00:00:01")},
    {"strict-unreachable", parse::instance("strict_mode")},
    {"strict-unreachable", parse::instance("strict_mode\naccept")},
    {"interval-shorter-than-timeout", script("interval 1\ntimeout 2")},
    {"own-address-as-peer", parse::instance("unicast_src_ip 192.0.2.5\nunicast_peer {\n 192.0.2.5\n}")},
    {"own-address-as-peer", parse::instance("unicast_peer {\n 192.0.2.1\n}")},
    {"own-interface-tracked", parse::instance("track_interface {\n eth0\n}")},
    {"hmac-key-unread", parse::instance("auth_hmac {\n key 1 file:/root-only\n active_key 1\n}")},
    {"hmac-key-exposed", parse::instance("auth_hmac {\n key 1 file:/key\n active_key 1\n}")},
    {"hmac-key", parse::instance("auth_hmac {\n key 1 short\n active_key 1\n}")},
    {"hmac-key", parse::instance("auth_hmac {\n key 1 0123456789abcdef0123456789abcdef\n}")},
    {"ipvlan-without-source", parse::instance("use_ipvlan")},
    {"vmac-without-xmit-base", parse::instance("use_vmac\nunicast_peer {\n 192.0.2.5\n}")},
    {"vmac-without-xmit-base", parse::instance("use_vmac\nunicast_fault_no_peer")},
    {"state-conflict", parse::instance("state MASTER\nstate BACKUP")},
    {"shared-vmac", parse::instance("use_vmac") +
                        parse::instance("interface eth1\nvirtual_ipaddress {\n 192.0.2.9 dev eth0 use_vmac\n}", "B")},
    {"unsuitable-interface", parse::instance("interface eth1")},
    {"unusable-path", global("config_save_dir /plain")},
    {"incomplete-tunnel", service("lb_kind TUN type gue")},
    {"ah-with-master", parse::instance("state MASTER\npriority 100\nauthentication {\n auth_type AH\n auth_pass 1\n}")},
    {"zero-repeat", parse::instance("garp_master_repeat 0")},
    {"limited-value", global("vrrp_rt_priority 100")},
    {"ignored-setting", parse::instance("vmac_xmit_base")},
    {"duplicate", parse::instance("use_vmac v") + parse::instance("use_vmac v", "B")},
    {"ignored-setting", parse::instance("use_vmac\npromote_secondaries")},
    {"no-auth-type", parse::instance("authentication {\n auth_pass 1\n}")},
    {"foreign-source", parse::instance("unicast_src_ip 192.0.2.5\nunicast_peer {\n 192.0.2.6\n}")},
    {"unicast-without-peers", parse::instance("unicast_src_ip 192.0.2.5")},
    {"sync-group-member", "vrrp_sync_group G {\n group {\n A\n B\n }\n}\n"},
    {"sync-group-owner",
     parse::instance("priority 255") + parse::instance("", "B") + "vrrp_sync_group G {\n group {\n VI_1\n B\n }\n}\n"},
    {"second-path-tracked", parse::instance("") + second_path},
    {"second-path-unchecked", parse::instance("") + second_path},
    {"sync-group-small", parse::instance("") + "vrrp_sync_group G {\n group {\n VI_1\n }\n}\n"},
    {"quorum-unreachable", service("quorum 2")},
    {"hysteresis-too-large", service("hysteresis 1")},
    {"service-incomplete", "virtual_server 192.0.2.7 80 {\n real_server 192.0.2.8 80 {\n }\n}\n"},
    {"service-incomplete",
     "virtual_server_group G {\n 192.0.2.7 80\n}\nvirtual_server group G {\n real_server 192.0.2.8 80 {\n }\n}\n"},
    {"service-conflict",
     "virtual_server_group G {\n fwmark 7\n}\nvirtual_server group G {\n protocol TCP\n real_server 192.0.2.8 80 {\n "
     "}\n}\n"},
    {"service-conflict", service("sh-port")},
    {"no-real-servers", "virtual_server 192.0.2.7 80 {\n}\n"},
    {"duplicate-real-server", service("real_server 192.0.2.8 80 {\n}")},
    {"repeated-service", service("") + service("")},
    {"unknown-group", "virtual_server group SHPO {\n real_server 192.0.2.8 80 {\n }\n}\n"},
    {"thresholds", service("", "uthreshold 5\nlthreshold 9")},
    {"service-conflict", service("", "TCP_CHECK {\n connect_ip fe80::1\n}")},
    {"incomplete-check", service("", "MISC_CHECK {\n}")},
    {"empty-group", "virtual_server_group g {\n}\n"},
    {"unchecked-real-server", service("")},
    {"vip-is-only-address", parse::instance("virtual_ipaddress {\n 192.0.2.1/24\n}")},
    {"foreign-service-address", parse::instance("") + service("")},
    {"incomplete-bfd", "bfd_instance b {\n}\n"},
    {"bfd-hops", "bfd_instance b {\n neighbor_ip 192.0.2.9\n ttl 5\n max_hops 10\n}\n"},
    {"bfd-of-peer", "bfd_instance b {\n neighbor_ip 192.0.2.9\n}\n" +
                        parse::instance("unicast_peer {\n 192.0.2.9\n}\ntrack_bfd {\n b\n}")},
    {"incomplete-tracker", "track_file f {\n}\n"},
    {"route-not-tracked", parse::instance("virtual_routes {\n 198.51.100.0/24 via 192.0.2.2\n}")},
    {"rule-without-preference", parse::instance("virtual_rules {\n from 192.0.2.2 table 5\n}")},
    {"rule-conflict", parse::instance("virtual_rules {\n from 192.0.2.2 goto 5 preference 6\n}")},
    {"unknown-name", parse::instance("virtual_routes {\n 198.51.100.0/24 dev eth0 table nowhere\n}")},
    {"garp-group", "garp_group {\n interface eth0\n}\n"},
    {"iptables-not-supported", global("vrrp_iptables")},
    {"unknown-namespace", "net_namespace nowhere\n"},
    {"hidden-namespace", "net_namespace closed\n"},
    {"unknown-interface", parse::instance("track_interface {\n eth9\n}")},
    {"interface-alias", parse::instance("track_interface {\n eth0:1\n}")},
    {"no-such-interface", "linkbeat_interfaces {\n eth9\n}\n"},
    {"unknown-user", global("script_user nobody")},
    {"script-not-found", script("", "/missing") + parse::instance(tracking)},
    {"hidden-script", script("", "/hidden") + parse::instance(tracking)},
    {"feature-missing", global("enable_dbus")},
    {"notify-not-found", parse::instance("notify /missing")},
    {"script-not-executable", script("", "/plain") + parse::instance(tracking)},
    {"script-without-shebang", script("", "/bare") + parse::instance(tracking)},
    {"interpreter-not-found", script("", "/old") + parse::instance(tracking)},
    {"script-disabled-by-keepalived", script("", "dormant") + parse::instance(tracking)},
    {"redirection-needs-bash", script("", "</dev/tcp/127.0.0.1/80") + parse::instance(tracking)},
    {"script-unsafe", script("", "/unsafe") + parse::instance(tracking)},
    {"notify-unsafe", parse::instance("notify /unsafe")},
    {"script-security-off", script("") + parse::instance(tracking)},
    {"needless-setting", "linkbeat_use_polling\n"},
};

using parse::changed;
using parse::node;
const std::string with_group = "vrrp_sync_group G {\n group {\n VI_1\n VI_2\n }\n}\n";
const std::string no_track = changed(node(100), "track_script {\n  chk\n }", "");
const std::string fault = changed(node(100), "weight -20", "");
const std::string gateway = changed(fault, "/x", "\"/bin/ping 10.0.0.1\"");

/// The files of two nodes, for findings that need both.
const std::multimap<std::string_view, std::array<std::string, 2>> of_two_nodes{
    {"check-without-failover", {node(100), node(50)}},
    {"failover-delayed", {node(100), node(90, "preempt_delay 30")}},
    {"vrid-differs", {node(100), changed(node(90), "51", "52")}},
    {"version-differs", {node(100), node(90, "version 3")}},
    {"cast-differs", {node(100), node(90, "unicast_peer {\n 10.0.0.1\n}")}},
    {"authentication-differs", {node(100), node(90, "authentication {\n auth_type PASS\n auth_pass 1\n}")}},
    {"interval-differs", {node(100), node(90, "advert_int 2")}},
    {"interval-differs-v3", {node(100, "version 3"), node(90, "version 3\nadvert_int 2")}},
    {"peers-differ",
     {node(100, "unicast_src_ip 10.0.0.1\nunicast_peer {\n 10.0.0.2\n}"),
      node(90, "unicast_src_ip 10.0.0.2\nunicast_peer {\n 10.0.0.3\n}")}},
    {"addresses-differ", {node(100), changed(node(90), "10.0.0.100/24", "10.0.0.100/24\n 10.0.0.7/24")}},
    {"priorities-equal", {node(100), node(100)}},
    {"fails-everywhere", {gateway, changed(gateway, "100", "90")}},
    {"instance-missing", {node(100), node(90) + parse::instance("virtual_router_id 52", "VI_2")}},
    {"check-missing", {fault, no_track}},
    {"group-differs",
     {node(100) + parse::instance("virtual_router_id 52", "VI_2") + with_group,
      node(90) + parse::instance("virtual_router_id 52", "VI_2")}},
    {"nothing-tracked", {no_track, no_track}},
    {"service-differs", {service(""), service("persistence_timeout 5")}},
    {"service-missing", {node(100), node(90) + changed(service(""), "192.0.2.7", "10.0.0.100")}},
};

/// Valid configurations that resemble an example.
const std::multimap<std::string_view, std::string> good{
    {"weight-without-effect", script("weight 5") + parse::instance(tracking + "priority 253")},
    {"weight-without-effect", script("weight -5") + parse::instance(tracking + "priority 254")},
    {"weight-without-effect", script("weight 5 reverse") + parse::instance(tracking + "priority 254")},
    {"weight-ignored", script("") + parse::instance(tracking + "priority 255")},
    {"weight-without-effect", script("") + parse::instance(tracking + "nopreempt")},
    {"weight-without-effect", script("weight -5") + parse::instance(tracking + "nopreempt")},
    {"shell-syntax", script("", "\"/bin/sh -c '/x || exit 1'\"") + parse::instance(tracking)},
    {"split-keyword", "net_namespace ipvs\nvirtual_server group g {\n}\n"},
    {"shell-syntax", parse::instance("notify_master \"/usr/bin/ssh peer /x > /tmp/y\"")},
    {"shell-syntax", parse::instance("notify_master \"/x 'a | b' >=5 <title>\"")},
    {"comment-in-value", parse::instance("authentication {\n auth_type PASS\n auth_pass top !secret\n}")},
    {"comment-in-value", parse::instance("authentication {\n auth_type PASS\n auth_pass \"top!secret\"\n}")},
    {"strict-unreachable", parse::instance("version 3\nstrict_mode\naccept")},
    {"strict-mode", "vrrp_instance A {\n strict_mode\n virtual_ipaddress {\n fe80::1/64\n }\n}\n"},
    {"foreign-source", parse::instance("unicast_src_ip 192.0.2.1\nunicast_peer {\n 192.0.2.6\n}")},
    {"unfilled-placeholder", parse::instance("notify_master \"/x -f '{{.State}}'\"")},
    {"address-family",
     "virtual_server 2001:db8::7 80 {\n lb_kind DR\n real_server 192.0.2.8 80 {\n"
     " lvs_method TUN\n }\n}\n"},
    {"thresholds", service("", "uthreshold 5\nlthreshold 5")},
    {"feature-missing", global("enable_snmp_vrrp\ndbus_service_name a.b")},
    {"unchecked-real-server", service("", "TCP_CHECK {\n}")},
    {"vip-is-only-address", parse::instance("")},
    {"vip-is-only-address", parse::instance("unicast_src_ip 192.0.2.5\nvirtual_ipaddress {\n 192.0.2.1/24\n}")},
    {"foreign-service-address", parse::instance("virtual_ipaddress {\n 192.0.2.7/24\n}") + service("")},
    {"foreign-service-address", parse::instance("") + changed(service(""), "192.0.2.7", "192.0.2.1")},
    {"small-weight", parse::instance(tracking + "state MASTER\npriority 200") + script("weight 2")},
    {"drain-refuses-clients", service("lb_algo sh\nsh-fallback\ndrain_timeout 5")},
    {"drain-refuses-clients", service("lb_algo mh\nmh-fallback\ndrain_timeout 5")},
    {"drain-refuses-clients", service("lb_algo sh\nflag-1\ndrain_timeout 5")},
    {"drain-refuses-clients", service("lb_algo sh\ndrain_timeout 0")},
    {"drain-refuses-clients", service("drain_timeout 5")},
    {"repeated-service", "virtual_server group g {\n protocol TCP\n}\nvirtual_server group g {\n protocol UDP\n}\n"},
    {"group-granularity", service("persistence_granularity 255.255.255.0")},
    {"nul-byte", std::string{"# a\n\0\0\0", 7}},
    {"unused-script", "\xef\xbb\xbf" + script("") + parse::instance(tracking)},
    {"weight-without-effect", script("weight 5") + parse::instance(tracking) +
                                  "vrrp_sync_group G {\n group {\n VI_1\n VI_2\n }\n sync_group_tracking_weight\n}\n"},
    {"long-password",
     "vrrp_instance A {\n authentication {\n auth_type PASS\n auth_pass 123456789\n }\n virtual_ipaddress {\n "
     "fe80::1\n }\n}\n"},
    {"owner-priority",
     "vrrp_instance A {\n interface eth0\n virtual_router_id 5\n priority 255\n virtual_ipaddress {\n"
     " 192.0.2.1/24\n }\n}\n"},
    {"own-address-as-peer", parse::instance("unicast_peer {\n 192.0.2.5\n}")},
    {"no-prefix-length", parse::instance("virtual_ipaddress_excluded {\n 192.0.2.9 peer 192.0.2.10\n}")},
    {"no-prefix-length", "vrrp_instance A {\n virtual_ipaddress {\n 192.0.2.9\n 192.0.2.10\n }\n}\n"},
    {"expansion-too-large", "include {a,b}{a,b}{a,b}\n"},
    {"quorum-unreachable", service("quorum 2", "weight 2")},
    {"interval-shorter-than-timeout", script("interval 2\ntimeout 2")},
};

}  // namespace

TEST_CASE("every kind of finding is reported for its example") {
  std::set<std::string_view> found{"file-unreadable",           "several-files", "fast-failover-limited",
                                   "fast-failover-with-notify", "not-compared",  "possible-pair"};
  CHECK(parse::Nodes{{node(100), node(90), parse::changed(node(80), "10.0.", "10.7.")}}.findings().front() ==
        "possible-pair");
  CHECK(parse::Nodes{{node(100), node(90), ""}}.findings() == std::vector<std::string>{"not-compared"});
  CHECK(parse::found(check("", "other.conf"), "file-unreadable"));
  CHECK(parse::found(check("", "*.conf"), "several-files"));
  CHECK(parse::found(check(parse::instance(""), "main.conf", true), "fast-failover-limited"));
  for (const auto &[name, conf] : examples) {
    const auto loaded = check(conf);
    CAPTURE(name, conf, parse::rendered(loaded));
    CHECK(parse::found(loaded, name));
    found.insert(name);
  }
  for (const auto &[name, files] : of_two_nodes) {
    const parse::Nodes nodes{{files[0], files[1]}};
    CAPTURE(name, files[1]);
    REQUIRE(nodes.are_cluster());
    CHECK(std::ranges::count(nodes.findings(), name) == 1);
    found.insert(name);
  }
  for (const auto &kind : all_finding_kinds()) {
    CAPTURE(kind.name);
    // old_releases_test.cpp has an example for each rule of a switch.
    CHECK((found.contains(kind.name) || is_about_switch(kind.id)));
    CHECK(kind.meaning.ends_with('.'));
  }
}

TEST_CASE("the host lacks only what the daemon needs and cannot use") {
  using Kinds = std::vector<std::string_view>;
  const auto lacks = [](const std::string &conf) { return check(conf).diagnostics.lacks(); };
  const auto tracked = [](std::string_view command) { return script("", command) + parse::instance(tracking); };
  CHECK(lacks(tracked("/missing")) == Kinds{"script-not-found"});
  CHECK(lacks(tracked("/plain")) == Kinds{"script-not-executable"});
  CHECK(lacks(tracked("/old")) == Kinds{"interpreter-not-found"});
  CHECK(lacks(global("enable_script_security") + tracked("/unsafe")) == Kinds{"script-unsafe"});
  CHECK(lacks(parse::instance("notify /missing")) == Kinds{"notify-not-found"});
  CHECK(lacks(service("", "MISC_CHECK {\n misc_path /missing\n}")) == Kinds{"notify-not-found"});
  CHECK(lacks(parse::instance("track_interface {\n eth9\n}")) == Kinds{"unknown-interface"});
  for (const auto *command : {"/x", "/unsafe", "/hidden", "/bare", "dormant"}) CHECK(lacks(tracked(command)).empty());
  CHECK(lacks(service("", "MISC_CHECK {\n misc_path /hidden\n}")).empty());
  CHECK(lacks(script("", "/missing") + parse::instance("")).empty());
  const auto hidden = check(tracked("/hidden"));
  CHECK(render_test(hidden.diagnostics, hidden.source).exit_code == 5);
}

TEST_CASE("a redirection needs no script security") {
  const auto loaded = check(script("", "\"</dev/tcp/127.0.0.1/80\"") + parse::instance(tracking));
  CHECK(render_test(loaded.diagnostics, loaded.source).exit_code == 0);
}

TEST_CASE("a setting that is overridden is reported with what the daemon does") {
  const auto text =
      parse::rendered(check(parse::instance("strict_mode\nstate MASTER\npriority 90\nunicast_peer {\n}")));
  CHECK(text.find("starts as backup") != std::string::npos);
  CHECK(text.find("sent by multicast") != std::string::npos);
}

TEST_CASE("each keyword that enables a missing feature is named as it is written") {
  struct BareBuild final : HostFacts {
    bool is_built_with(Feature) const override { return false; }
    bool interface_exists(const std::string &) const override { return true; }
    ScriptFacts script(const Command &, const Identity *, const GlobalDefs &) const override { return {}; }
  };
  const BareBuild host{};
  for (const std::string keyword : {"enable_snmp_vrrp", "enable_snmp_keepalived", "enable_snmp_rfc",
                                    "enable_snmp_rfcv2", "enable_snmp_rfcv3", "enable_snmp_checker", "enable_dbus"}) {
    const auto loaded = parse::files({{"main.conf", global(keyword)}}, "host", &host);
    CAPTURE(parse::rendered(loaded));
    CHECK(std::ranges::count(parse::findings(loaded), "feature-missing") == 1);
    CHECK(parse::rendered(loaded).find("main.conf:2:1: warning: `" + keyword + "` has no effect") != std::string::npos);
    CHECK(render_test(loaded.diagnostics, loaded.source).exit_code == 0);
  }
}

TEST_CASE("what limits --fast-failover is reported only with that option") {
  const auto limited = [](const std::string &conf) {
    CHECK_FALSE(parse::found(check(conf), "fast-failover-limited"));
    return parse::found(check(conf, "main.conf", true), "fast-failover-limited");
  };
  CHECK(limited(script("fall 2") + parse::instance(tracking)));
  CHECK(limited(script("interval 61") + parse::instance(tracking)));
  CHECK(limited(script("") + parse::instance(tracking + "unicast_peer {\n 192.0.2.5\n 192.0.2.6\n}")));
  CHECK(limited(script("weight -60") + parse::instance(tracking + "preempt_delay 5")));
  CHECK_FALSE(
      limited(script("interval 60") + parse::instance(tracking + "preempt_delay 5\nunicast_peer {\n 192.0.2.5\n}")));
  CHECK_FALSE(limited(script("fall 2")));
}

TEST_CASE("--fast-failover warns of an instance whose notify scripts are its own or its sync group's") {
  const auto warnings = [](const std::string &conf) {
    CHECK_FALSE(parse::found(check(conf), "fast-failover-with-notify"));
    return std::ranges::count(parse::findings(check(conf, "main.conf", true)), "fast-failover-with-notify");
  };
  const auto group = [](const std::string &more) {
    return "vrrp_sync_group G {\n group {\n A\n B\n }\n" + more + "\n}\n";
  };
  const auto three = parse::instance("", "A") + parse::instance("", "B") + parse::instance("", "C");
  for (const std::string keyword : {"notify", "notify_master", "notify_backup", "notify_fault", "notify_stop"}) {
    CAPTURE(keyword);
    CHECK(warnings(parse::instance(keyword + " /x")) == 1);
    CHECK(warnings(group(keyword + " /x") + three) == 2);
  }
  CHECK(warnings(group("") + three) == 0);
}

TEST_CASE("similar valid configurations do not cause the finding") {
  for (const auto &[name, conf] : good) {
    const auto loaded = check(conf);
    CAPTURE(name, conf, parse::rendered(loaded));
    CHECK_FALSE(parse::found(loaded, name));
  }
}

TEST_CASE("risky but valid settings are warnings with their own IDs") {
  for (const auto *name : {"preempt-with-master", "preempt-delay-ignored", "owner-priority", "strict-unreachable",
                           "own-address-as-peer", "weight-without-effect", "weight-ignored", "script-not-executable",
                           "script-unsafe", "notify-unsafe", "quorum-unreachable"}) {
    const auto kinds = all_finding_kinds();
    const auto kind = std::ranges::find(kinds, std::string_view{name}, &FindingKind::name);
    CAPTURE(name);
    REQUIRE(kind != kinds.end());
    CHECK(kind->severity == Severity::warning);
  }
}

}  // namespace findings_test
