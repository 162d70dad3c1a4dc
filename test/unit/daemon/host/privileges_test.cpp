#include "daemon/host/privileges.hpp"

#include <set>

#include "catch.hpp"

namespace privileges_test {

using namespace sempervivum;
using namespace daemon;

TEST_CASE("each privilege of a child is named once and for something") {
  for (const auto &child : child_table) {
    std::set<unsigned> seen;
    for (const auto &privilege : privileges(child.kind)) {
      CHECK(seen.insert(privilege.capability).second);
      CHECK(privilege.name.starts_with("CAP_"));
      CHECK_FALSE(privilege.purpose.empty());
    }
  }
}

TEST_CASE("only who may have to enter the network namespace of IPVS may do what that takes") {
  constexpr auto administration = std::uint64_t{1} << CAP_SYS_ADMIN;
  parser::ProcessSettings settings;
  for (const auto kind : {ChildKind::checkers, ChildKind::vrrp}) {
    settings.net_namespace_ipvs.reset();
    CHECK((privilege_set(kind, settings) & administration) == 0);
    settings.net_namespace_ipvs = "directors";
    CHECK((privilege_set(kind, settings) & administration) != 0);
  }
}

}  // namespace privileges_test
