#include "daemon/host/privileges.hpp"

#include <set>

#include "catch.hpp"

namespace privileges_test {

using namespace sempervivum;
using namespace daemon;

TEST_CASE("each privilege of a child is listed once, with a purpose") {
  for (const auto &child : child_table) {
    std::set<unsigned> seen;
    for (const auto &privilege : privileges(child.kind)) {
      CHECK(seen.insert(privilege.capability).second);
      CHECK(privilege.name.starts_with("CAP_"));
      CHECK_FALSE(privilege.purpose.empty());
    }
  }
}

TEST_CASE("only a child that may have to enter the IPVS namespace gets the privileges for it") {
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
