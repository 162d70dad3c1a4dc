#include "checkers/plan/succession.hpp"

#include "catch.hpp"
#include "checkers/plans.hpp"

namespace succession_test {

namespace base = sempervivum::base;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;

namespace {

constexpr auto none = Predecessor::none;

std::string service(const std::string &head, const std::string &more = "") {
  return "virtual_server " + head + " {\n" + more + " real_server 192.0.2.10 80 {\n }\n}\n";
}

std::vector<std::size_t> services(const std::string &before, const std::string &now) {
  return predecessors(plan_of(before), plan_of(now));
}

std::vector<Predecessor> checks(const std::string &before, const std::string &now) {
  const auto server = [](const std::string &checks) {
    return plan_of("virtual_server 192.0.2.1 80 {\n real_server 192.0.2.10 80 {\n" + checks + " }\n}\n")
        .services.front()
        .servers.front();
  };
  return predecessors(server(before), server(now));
}

std::string tcp(int port) { return base::format(" TCP_CHECK {{\n connect_port {}\n }}\n", port); }

}  // namespace

TEST_CASE("a service keeps its identity when the addresses of its group change") {
  const auto group = [](const std::string &entries) { return "virtual_server_group G {\n" + entries + "}\n"; };
  const auto tcp_and_udp = service("group G", " protocol TCP\n") + service("group G", " protocol UDP\n");
  CHECK(services(group(" 192.0.2.1 80\n 192.0.2.2 80\n") + tcp_and_udp, group(" 192.0.2.2 80\n") + tcp_and_udp) ==
        std::vector<std::size_t>{0, 1});
}

TEST_CASE("services are told apart by name, protocol and the family of their mark") {
  const auto marks = service("fwmark 7") + service("fwmark 7", " ip_family inet6\n lb_kind TUN\n");
  const auto others = service("192.0.2.2 80", " protocol TCP\n") + service("192.0.2.2 80", " protocol UDP\n");
  CHECK(services(marks + others, others + marks) == std::vector<std::size_t>{2, 3, 0, 1});
  CHECK(services(others, marks) == std::vector<std::size_t>{none, none});
  CHECK(services(service("192.0.2.2 80"), service("192.0.2.2 80") + service("192.0.2.2 80")) ==
        std::vector<std::size_t>{0, none});
}

TEST_CASE("a changed check is paired with the previous check of the same type") {
  CHECK(checks(tcp(1) + tcp(2), tcp(2) + tcp(3)) == std::vector<Predecessor>{{1, true}, {0, false}});
  CHECK(checks(tcp(1), tcp(1) + tcp(2)) == std::vector<Predecessor>{{0, true}, {none, false}});
  CHECK(checks(tcp(1), " DNS_CHECK {\n }\n") == std::vector<Predecessor>{{none, false}});
}

TEST_CASE("an edited check is paired with the one that had its port or its program") {
  CHECK(checks(tcp(1) + tcp(2), " TCP_CHECK {\n connect_port 2\n connect_timeout 9\n }\n") ==
        std::vector<Predecessor>{{1, false}});
  const auto misc = [](const std::string &command) { return " MISC_CHECK {\n misc_path \"" + command + "\"\n }\n"; };
  CHECK(checks(misc("/bin/true") + misc("/bin/false"), misc("/bin/false -q")) == std::vector<Predecessor>{{1, false}});
}

}  // namespace succession_test
