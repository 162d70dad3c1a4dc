#include "daemon/api/metrics.hpp"

#include "catch.hpp"
#include "status/pages.hpp"

namespace metrics_test {

using namespace sempervivum;

namespace {

bool has_line(const std::string &text, const std::string &line) { return text.find("\n" + line + "\n") != text.npos; }

const auto text = daemon::metrics_text(test::status_with(R"("live":true,"reload":{"ok":true,"succeeded_at":1797042840},
  "daemon":{"version":"0.1.0"},"instances":[{"name":"VI \"1\"","interface":"eth0","vrid":51,"state":"MASTER",
  "priority":{"base":100,"effective":90},"garp_delay":5,"statistics":{"advert_sent":7},
  "counters":{"near_failovers":2,"rejected":{"wrong password":3}},
  "addresses":[{"address":"10.0.0.100/24","interface":"eth0"},{"address":"10.0.1.1/24","interface":"eth1","excluded":true}],
  "tracked":[{"kind":"script","name":"chk","ok":true}]},{"name":"bare","interface":"eth0","vrid":52,"state":"FAULT"}])"));

}  // namespace

TEST_CASE("metrics have the names and labels that dashboards know") {
  CHECK(text.starts_with("# HELP keepalived_up "));
  CHECK(has_line(text, "keepalived_up 1"));
  CHECK(
      has_line(text, R"(keepalived_vrrp_state{iname="VI \"1\"",intf="eth0",vrid="51",ip_address="10.0.0.100/24"} 2)"));
  CHECK(has_line(
      text, R"(keepalived_vrrp_excluded_state{iname="VI \"1\"",intf="eth1",vrid="51",ip_address="10.0.1.1/24"} 2)"));
  CHECK(has_line(text, R"(keepalived_vrrp_state{iname="bare",intf="eth0",vrid="52",ip_address=""} 3)"));
  CHECK(has_line(text, R"(keepalived_advertisements_sent_total{iname="VI \"1\"",intf="eth0",vrid="51"} 7)"));
  CHECK(has_line(
      text, R"(keepalived_adverts_rejected_total{iname="VI \"1\"",intf="eth0",vrid="51",reason="wrong password"} 3)"));
  CHECK(has_line(text, R"(keepalived_script_status{name="chk"} 1)"));
  CHECK(has_line(text, R"(keepalived_config_last_reload_success_timestamp_seconds 1797042840)"));
  CHECK(has_line(text, R"(keepalived_build_info{version="0.1.0"} 1)"));
}

TEST_CASE("a VIP or a service that the status has twice is one series") {
  const auto repeated =
      daemon::metrics_text(test::status_with(R"("instances":[{"name":"VI","interface":"eth0","vrid":51,
    "state":"MASTER","addresses":[{"address":"10.0.0.1","interface":"eth0"},{"address":"10.0.0.1","interface":"eth0"}]}],
    "services":[{"service":"FWM 1","servers":[{"server":"a"}]},{"service":"FWM 1","servers":[{"server":"a"}]}])"));
  for (const auto *series :
       {"\nkeepalived_vrrp_state{", "\nkeepalived_lvs_server_up{", "\nkeepalived_lvs_server_weight{"}) {
    CAPTURE(series);
    CHECK(repeated.find(series) != repeated.npos);
    CHECK(repeated.find(series) == repeated.rfind(series));
  }
}

TEST_CASE("the metrics show a daemon that is not running as down") {
  CHECK(daemon::metrics_when_down() ==
        "# HELP keepalived_up 1 if all processes of keepalived answer.\n# TYPE keepalived_up gauge\nkeepalived_up 0\n");
}

}  // namespace metrics_test
