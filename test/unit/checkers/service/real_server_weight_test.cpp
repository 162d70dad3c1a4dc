#include "checkers/service/real_server_weight.hpp"

#include <limits>

#include "catch.hpp"
#include "checkers/virtual_servers.hpp"

namespace real_server_weight_test {

using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;
namespace netlink = sempervivum::netlink;

namespace {

const std::string two_servers = R"(
virtual_server 10.0.0.1 80 {
 lb_algo rr
 protocol TCP
 SORRY
 real_server 127.0.0.1 8081 {
  weight 3
  INHIBIT
  TCP_CHECK {
  }
 }
 real_server 127.0.0.1 8082 {
  TCP_CHECK {
  }
 }
}
)";

std::string with(std::string text, const std::string &word, const std::string &line) {
  return text.replace(text.find(word), word.size(), line);
}

const std::string plain = with(with(two_servers, "SORRY", ""), "INHIBIT", "");

Lines set_admin(VirtualServer &service, std::size_t server, AdminState state) {
  return after([&](Effects &to) { service.set_state(server, state, to); });
}

}  // namespace

TEST_CASE("the weight stays within the range of IPVS") {
  constexpr auto top = std::numeric_limits<std::int32_t>::max();
  CHECK(real_server_weight(10, 0, AdminState::ready) == 10);
  CHECK(real_server_weight(10, 5 - 3, AdminState::ready) == 12);
  CHECK(real_server_weight(10, std::int64_t{1} << 40, AdminState::ready) == top);
  CHECK(real_server_weight(10, -(std::int64_t{1} << 40), AdminState::ready) == 0);
}

TEST_CASE("an operator's override takes precedence over checks") {
  CHECK(real_server_weight(10, 5, AdminState::drain) == 0);
  CHECK(real_server_weight(10, 5, AdminState::off) == 0);
}

TEST_CASE("a server can be drained, disabled and enabled again") {
  VirtualServer service{only_service(plain), {}};
  start(service);
  CHECK(set_admin(service, 0, AdminState::drain) ==
        Lines{"Changing weight from 3 to 0 for active service [127.0.0.1]:tcp:8081 of VS [10.0.0.1]:tcp:80"});
  CHECK(table_of(service) == Lines{service_line, " -a 127.0.0.1:8081 -m -w 0", " -a 127.0.0.1:8082 -m -w 1"});
  set_admin(service, 0, AdminState::off);
  CHECK(table_of(service) == Lines{service_line, " -a 127.0.0.1:8082 -m -w 1"});
  set_admin(service, 0, AdminState::ready);
  CHECK(table_of(service) == Lines{service_line, " -a 127.0.0.1:8081 -m -w 3", " -a 127.0.0.1:8082 -m -w 1"});
}

TEST_CASE("a drained server that closes its port keeps its connections") {
  VirtualServer service{only_service(plain), {}};
  start(service);
  set_admin(service, 0, AdminState::drain);
  set_check_state(service, 0, false);
  CHECK(table_of(service) == Lines{service_line, " -a 127.0.0.1:8081 -m -w 0", " -a 127.0.0.1:8082 -m -w 1"});
  set_admin(service, 0, AdminState::ready);
  set_admin(service, 0, AdminState::drain);
  CHECK(table_of(service) == Lines{service_line, " -a 127.0.0.1:8082 -m -w 1"});
}

TEST_CASE("a drained server that fails leaves a persistent service, which would send clients to it") {
  VirtualServer service{only_service(with(with(two_servers, "SORRY", "persistence_timeout 60"), "INHIBIT", "")), {}};
  start(service);
  set_admin(service, 0, AdminState::drain);
  set_check_state(service, 0, false);
  CHECK(table_of(service).size() == 2);
}

TEST_CASE("the status shows the effective weight") {
  VirtualServer service{only_service(plain), {}};
  start(service);
  after([&](Effects &to) { service.set_contribution({0, 0}, {50, true}, to); });
  CHECK(service.status().servers.front().weight == 50);
}

TEST_CASE("a service depends on its last server with a nonzero weight") {
  VirtualServer service{only_service(plain), {}};
  start(service);
  CHECK_FALSE(service.depends_on(0));
  set_admin(service, 0, AdminState::drain);
  CHECK_FALSE(service.depends_on(0));
  CHECK(service.depends_on(1));
  set_admin(service, 1, AdminState::drain);
  CHECK_FALSE(service.has_quorum());
  CHECK_FALSE(service.depends_on(1));
}

TEST_CASE("a server that drains keeps its connections when the sorry server takes over") {
  VirtualServer service{only_service(with(with(two_servers, "SORRY", "sorry_server 10.0.0.9 81"), "INHIBIT", "")), {}};
  start(service);
  set_admin(service, 0, AdminState::drain);
  set_check_state(service, 1, false);
  CHECK(table_of(service) == Lines{service_line, " -a 10.0.0.9:81 -m -w 1", " -a 127.0.0.1:8081 -m -w 0"});
}

TEST_CASE("overrides are restored after a reload and in a new process") {
  const auto plan = only_service(with(with(two_servers, "SORRY", "alpha"), "INHIBIT", "inhibit_on_failure"));
  VirtualServer before{plan, {}};
  start(before);
  set_check_state(before, 0, true);
  set_check_state(before, 1, true);
  set_admin(before, 0, AdminState::drain);
  netlink::IpvsTableState table;
  before.fill(table);
  VirtualServer next{plan, {}};
  next.restore_override(0, AdminState::drain);
  next.init_from_table(table);
  CHECK(next.alive(0));
  CHECK(table_of(next) == table_of(before));
  VirtualServer reloaded{plan, {}};
  reloaded.restore_override(0, AdminState::drain);
  CHECK(after([&](Effects &to) { reloaded.succeed(before, {}, to); }).empty());
  CHECK(table_of(reloaded) == table_of(before));
}

}  // namespace real_server_weight_test
