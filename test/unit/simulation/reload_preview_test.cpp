#include "vrrp/engine/reload_preview.hpp"

#include <optional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "simulation/files.hpp"
#include "vrrp/engine/changed_trackers.hpp"

namespace reload_preview_test {

using namespace sempervivum;

TEST_CASE("a preview knows whether the peers' adverts would still be accepted") {
  const auto [before, after, keeps_peers] = GENERATE(table<std::string, std::string, std::optional<bool>>({
      {"priority 100", "priority 110", true},
      {"", "virtual_router_id 52", false},
      {"advert_int 1", "advert_int 2", false},
      {"version 3\n advert_int 1", "version 3\n advert_int 2", true},
      {"version 2", "version 3", false},
      {"authentication { auth_type PASS\n auth_pass a }", "authentication { auth_type PASS\n auth_pass b }", false},
      {"", "unicast_peer { 10.0.0.2 }", false},
      {"unicast_peer { 10.0.0.2 }", "unicast_peer { 10.0.0.3 }", false},
      {"unicast_peer { 10.0.0.2 }", "unicast_peer { 10.0.0.2\n 10.0.0.3 }", true},
      {"", "interface eth1", std::nullopt},
      {"", "use_vmac", true},
      {"use_vmac", "use_vmac\n vmac_xmit_base", std::nullopt},
  }));
  CAPTURE(before, after);
  const auto old = Files{{instance(before)}}.plans().at(0).nodes[0].plan;
  const auto fresh = Files{{instance(after)}}.plans().at(0).nodes[0].plan;
  const auto changes = vrrp::preview_reload(old, fresh);
  REQUIRE_FALSE(changes.empty());
  CHECK(changes.back().keeps_peers == keeps_peers);
}

namespace {

vrrp::Plan plan_for(const std::string &text) { return Files{{text}}.plans().at(0).nodes[0].plan; }

std::string hmac(const std::string &keys, const std::string &more) {
  std::string lines;
  for (const char id : keys) lines += std::string{"key "} + id + " " + std::string(32, id) + "\n";
  return "auth_hmac {\n" + lines + more + "\n}";
}

}  // namespace

TEST_CASE("the node's own address is no peer that a reload could lose") {
  const auto is_own = [](const base::IpAddress &address) { return address.to_string() == "10.0.0.1"; };
  const auto both = plan_for(instance("unicast_peer { 10.0.0.1\n 10.0.0.2 }"));
  CHECK(vrrp::preview_reload(both, plan_for(instance("unicast_peer { 10.0.0.2 }")), is_own).at(0).keeps_peers == true);
  CHECK(vrrp::preview_reload(both, plan_for(instance("unicast_peer { 10.0.0.1 }")), is_own).at(0).lost_peers ==
        std::vector<std::string>{"10.0.0.2"});
}

TEST_CASE("the steps that bring in auth_hmac or a new key keep the peers, and a jump does not") {
  const auto [before, after, keeps_peers] = GENERATE(table<std::string, std::string, bool>({
      {"", hmac("1", "active_key 1\n mode receive-only"), true},
      {hmac("1", "active_key 1\n mode receive-only"), hmac("1", "active_key 1\n mode permissive"), true},
      {hmac("1", "active_key 1\n mode permissive"), hmac("1", "active_key 1"), true},
      {hmac("1", "active_key 1"), hmac("12", "active_key 1"), true},
      {hmac("12", "active_key 1"), hmac("12", "active_key 2"), true},
      {"", hmac("1", "active_key 1"), false},
      {"", hmac("1", "active_key 1\n mode permissive"), false},
      {hmac("1", "active_key 1"), hmac("12", "active_key 2"), false},
  }));
  CAPTURE(before, after);
  CHECK(vrrp::preview_reload(plan_for(instance(before)), plan_for(instance(after))).at(0).keeps_peers == keeps_peers);
}

TEST_CASE("a tracker has changed if it could begin to fail or to count") {
  const auto tracked = instance("track_script { chk }");
  const auto [before, after, has_changed] = GENERATE_COPY(table<std::string, std::string, bool>({
      {script("") + instance(""), script("") + tracked, true},
      {script("weight -2") + tracked, script("") + tracked, true},
      {script("") + tracked, script("timeout 1") + tracked, true},
      {script("") + tracked, "vrrp_script chk { script /bin/other\n interval 2 }\n" + tracked, true},
      {instance(""), instance("track_interface { eth1 }"), true},
      {script("") + tracked, script("rise 3\n fall 3") + tracked, false},
      {script("") + tracked, instance(""), false},
      {instance(""), script("") + instance(""), false},
      {script("") + tracked, script("") + instance("track_script { chk }\n virtual_router_id 52"), false},
  }));
  CAPTURE(before, after);
  CHECK(vrrp::changed_trackers(plan_for(before), plan_for(after)).size() == (has_changed ? 1U : 0U));
}

TEST_CASE("a preview lists the VIPs that an instance gains and loses") {
  const auto old = Files{{instance("virtual_ipaddress { 10.0.0.100/24 }")}}.plans().at(0).nodes[0].plan;
  const auto lines = "virtual_ipaddress { 10.0.0.101/24 }\n virtual_ipaddress_excluded { 10.0.0.102/32 }";
  const auto fresh = Files{{instance(lines)}}.plans().at(0).nodes[0].plan;
  const auto changes = vrrp::preview_reload(old, fresh);
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].new_addresses == std::vector<std::string>{"10.0.0.101/24", "10.0.0.102/32"});
  CHECK(changes[0].lost_addresses == std::vector<std::string>{"10.0.0.100/24"});
}

}  // namespace reload_preview_test
