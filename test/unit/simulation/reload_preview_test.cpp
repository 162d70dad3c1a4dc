#include "vrrp/engine/reload_preview.hpp"

#include <optional>
#include <string>
#include <vector>

#include "catch.hpp"
#include "simulation/files.hpp"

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
  }));
  CAPTURE(before, after);
  const auto old = Files{{instance(before)}}.plans().at(0).nodes[0].plan;
  const auto fresh = Files{{instance(after)}}.plans().at(0).nodes[0].plan;
  const auto changes = vrrp::preview_reload(old, fresh);
  REQUIRE_FALSE(changes.empty());
  CHECK(changes.back().keeps_peers == keeps_peers);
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
