#include "vrrp/plan/plan_diff.hpp"

#include "catch.hpp"
#include "vrrp/plans.hpp"

namespace plan_diff_test {

using namespace sempervivum::vrrp;
using sempervivum::test::instance;
using sempervivum::test::planned;

TEST_CASE("a plan does not differ from itself") {
  const std::vector plans{instance("A", 1), instance("B", 2), instance("A6", 1, "eth1")};
  const auto difference = diff(identities_of(plans), identities_of(plans));
  CHECK(difference.added.empty());
  CHECK(difference.removed.empty());
  CHECK(difference.kept.size() == 3);
}

TEST_CASE("instances are matched by their identity on the wire, not by name") {
  const std::vector before{instance("old name", 1), instance("goes", 2)};
  const std::vector after{instance("comes", 3), instance("new name", 1)};
  const auto difference = diff(identities_of(before), identities_of(after));
  CHECK(difference.removed == std::vector<std::size_t>{1});
  CHECK(difference.added == std::vector<std::size_t>{0});
  CHECK(difference.kept == std::vector<std::pair<std::size_t, std::size_t>>{{0, 1}});
}

TEST_CASE("another VRID, interface, family or mode is another instance") {
  const auto before = instance("A", 1);
  auto after = before;
  SECTION("VRID") { after.router.vrid = sempervivum::base::Vrid{2}; }
  SECTION("interface") { after.interface = "eth1"; }
  SECTION("family") { after.family = sempervivum::base::Family::ipv6; }
  SECTION("unicast") { after.peers = {{sempervivum::test::ip_address("192.0.2.2")}}; }
  const auto difference = diff(identities_of({before}), identities_of({after}));
  CHECK(difference.removed.size() == 1);
  CHECK(difference.added.size() == 1);
}

TEST_CASE("unicast instances that share everything but their peers are matched by name, and then in order") {
  auto one = instance("A", 1);
  one.peers = {{sempervivum::test::ip_address("192.0.2.2")}};
  auto other = instance("B", 1);
  other.peers = {{sempervivum::test::ip_address("192.0.2.3")}};
  const auto same = diff(identities_of({one, other}), identities_of({one, other}));
  CHECK(same.kept == std::vector<std::pair<std::size_t, std::size_t>>{{0, 0}, {1, 1}});
  const auto fewer = diff(identities_of({one, other}), identities_of({one}));
  CHECK(fewer.removed == std::vector<std::size_t>{1});
  const auto more = diff(identities_of({one}), identities_of({one, other}));
  CHECK(more.added == std::vector<std::size_t>{1});
  const auto before = identities_of({one, other});
  CHECK(diff(before, identities_of({other})).removed == std::vector<std::size_t>{0});
  one.name = "C";
  const auto swapped = diff(before, identities_of({other, one}));
  CHECK(swapped.kept == std::vector<std::pair<std::size_t, std::size_t>>{{0, 1}, {1, 0}});
  CHECK(swapped.renamed == std::map<std::string, std::string>{{"A", "C"}});
}

TEST_CASE("a unicast instance is kept when unicast_src_ip is added or removed, but not when it changes") {
  const auto from = [](const char *source) {
    auto plan = instance("A", 1);
    plan.peers = {{sempervivum::test::ip_address("192.0.2.2")}};
    plan.source.reset();
    if (source != nullptr) plan.source = sempervivum::test::ip_address(source);
    return identity_of(plan);
  };
  using Pairs = std::vector<std::pair<std::size_t, std::size_t>>;
  const auto unset = from(nullptr);
  const auto one = from("192.0.2.1");
  const auto other = from("192.0.2.7");
  const auto gained = diff({unset}, {one});
  CHECK(gained.kept == Pairs{{0, 0}});
  CHECK(gained.added.empty());
  CHECK(gained.removed.empty());
  CHECK(diff({one}, {unset}).kept == Pairs{{0, 0}});
  CHECK(diff({one}, {other}).kept.empty());
  CHECK(diff({unset}, {one, unset}).kept == Pairs{{0, 1}});
  CHECK(diff({one, other}, {unset}).removed == std::vector<std::size_t>{1});
}

}  // namespace plan_diff_test
