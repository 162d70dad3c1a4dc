#include "checkers/table/table_scope.hpp"

#include "catch.hpp"
#include "checkers/table/foreign_changes.hpp"
#include "checkers/table/own_changes.hpp"
#include "checkers/table/reconcile.hpp"
#include "checkers/virtual_servers.hpp"

namespace table_scope_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;
using netlink::IpvsTableState;

namespace {

std::string real(int number, const std::string &settings = "weight 5") {
  return base::format("real_server 10.0.1.{} 80 {{\n{}\n}}\n", number, settings);
}

VirtualServer started(const std::string &body) {
  VirtualServer service{only_service("virtual_server 10.0.0.1 80 {\nprotocol TCP\n" + body + "}\n"), {}};
  start(service);
  return service;
}

IpvsTableState table(const std::string &body) {
  IpvsTableState filled;
  started(body).fill(filled);
  return filled;
}

/// The changes of a reload from `before` to `after`, while the kernel has `actual`.
Lines reload(const IpvsTableState &before, const IpvsTableState &after, const IpvsTableState &actual) {
  using enum netlink::IpvsChange::Kind;
  Lines lines;
  for (const auto &[kind, service, server] : reconcile_within(differences(before, after), after, actual)) {
    const std::string verb = kind == add_service || kind == add_destination   ? "add"
                             : kind == set_service || kind == set_destination ? "set"
                                                                              : "remove";
    const bool is_service = kind == add_service || kind == set_service || kind == remove_service;
    lines.push_back(is_service ? verb + " service"
                               : base::format("{} {} {}", verb, server.key.address.to_string(), server.weight));
  }
  return lines;
}

const std::string in_file = real(1) + real(2) + real(3);
/// Another program has drained the first server, removed the second, added a fourth and changed the scheduler.
const std::string in_kernel = "lb_algo lc\n" + real(1, "weight 0") + real(3) + real(4, "weight 7");

Lines reload_with(const std::string &body) { return reload(table(in_file), table(body), table(in_kernel)); }

}  // namespace

TEST_CASE("a reload leaves the changes of another program where the file says the same") {
  CHECK(reload_with(in_file).empty());
  CHECK(reload_with(real(3) + real(2) + real(1)).empty());
  CHECK(reload_with(real(1) + real(2) + real(5)) == Lines{"add 10.0.1.5 5", "remove 10.0.1.3 5"});
  CHECK(reload_with("lb_algo rr\n" + in_file) == Lines{"set service"});
}

TEST_CASE("a weight that the file changes replaces that of another program") {
  CHECK(reload_with(real(1, "weight 6") + real(2, "weight 6") + real(3) + real(4)) ==
        Lines{"add 10.0.1.2 6", "set 10.0.1.1 6", "set 10.0.1.4 5"});
}

TEST_CASE("a new threshold neither ends a drain nor brings a removed server back") {
  const auto limited = "weight 5\nuthreshold 9";
  CHECK(reload_with(real(1, limited) + real(2, limited) + real(3)) == Lines{"set 10.0.1.1 0"});
}

TEST_CASE("weight 0 does not bring a removed server back") {
  CHECK(reload_with(real(1) + real(2, "weight 0") + real(3)).empty());
}

TEST_CASE("a missing service is restored whole, and only a service of the old file is removed") {
  const auto one = table(real(1));
  CHECK(reload(one, one, {}) == Lines{"add service", "add 10.0.1.1 5"});
  CHECK(reload(one, {}, one) == Lines{"remove service"});
  CHECK(reload({}, {}, one).empty());
}

TEST_CASE("a scope keeps the greater extent of a server") {
  const netlink::IpvsDestinationKey key;
  ServiceScope scope{true, {{key, ServerExtent::weight}}};
  scope.widen({false, {{key, ServerExtent::settings}}});
  CHECK(scope == ServiceScope{true, {{key, ServerExtent::weight}}});
  scope.widen(key, ServerExtent::presence);
  CHECK(scope.servers.at(key) == ServerExtent::presence);
}

TEST_CASE("servers are added in the order of the file, and the sorry server after them") {
  CHECK(reload({}, table(real(3) + real(1) + real(2)), {}) ==
        Lines{"add service", "add 10.0.1.3 5", "add 10.0.1.1 5", "add 10.0.1.2 5"});
  CHECK(reload_with(real(9) + in_file + real(7)) == Lines{"add 10.0.1.9 5", "add 10.0.1.7 5"});
  const auto waiting = "inhibit_on_failure\nTCP_CHECK {\n}";
  const auto servers = "alpha\n" + real(3, waiting) + real(2, waiting) + real(4, waiting);
  CHECK(reload({}, table("sorry_server 10.0.1.1 80\n" + servers), {}) ==
        Lines{"add service", "add 10.0.1.3 0", "add 10.0.1.2 0", "add 10.0.1.4 0", "add 10.0.1.1 1"});
  CHECK(reload({}, table("sorry_server 10.0.1.2 80\n" + servers), {}) ==
        Lines{"add service", "add 10.0.1.3 0", "add 10.0.1.2 1", "add 10.0.1.4 0"});
}

TEST_CASE("the changes of another program are found") {
  using Kind = ForeignServerChange::Kind;
  const auto written = table(in_file);
  const auto changes_in = [&](const IpvsTableState &actual) {
    const auto all = foreign_changes(written, actual);
    std::vector<ForeignServerChange> found;
    for (const auto &[key, change] : all.at(written.begin()->first).servers) found.push_back(change);
    return std::pair{all.begin()->second.is_missing, found};
  };
  using Found = std::vector<ForeignServerChange>;
  CHECK(changes_in(table(in_kernel)) ==
        std::pair{false, Found{{Kind::weight, 0}, {Kind::removed, 0}, {Kind::added, 7}}});
  CHECK(changes_in({}) == std::pair{true, Found(3, {Kind::removed, 0})});
  CHECK(foreign_changes(written, written).empty());
  CHECK(foreign_changes({}, written).empty());
}

TEST_CASE("a hashing scheduler without fallback refuses the clients of a server with weight 0") {
  for (const std::string settings : {"sh", "mh", "dh", "dh\nflag-1", "sh\nsh-port", "sh\nmh-fallback"})
    CHECK(started("lb_algo " + settings + "\n" + in_file).refuses_clients_at_weight_0());
  for (const std::string settings : {"rr", "fo", "sh\nsh-fallback", "mh\nmh-fallback", "sh\nflag-1"})
    CHECK_FALSE(started("lb_algo " + settings + "\n" + in_file).refuses_clients_at_weight_0());
}

TEST_CASE("what the daemon changes while the table is read is not the work of another program") {
  const auto written = table(real(1) + real(2) + real(3));
  const auto wanted = table(real(1) + real(2));
  const auto actual = table(real(1));
  OwnChanges later;
  later.add(reconcile(wanted, written, {}));
  CHECK(later.subtract_from(foreign_changes(written, wanted)).empty());
  CHECK(later.subtract_from(foreign_changes(written, actual)) == foreign_changes(wanted, actual));
  CHECK(later.subtract_from(foreign_changes(written, {})).size() == 1);
  SECTION("a removed service") { later.add(reconcile({}, wanted, {wanted.begin()->first})); }
  SECTION("a flush") { later.add_flush(); }
  CHECK(later.subtract_from(foreign_changes(written, {})).empty());
}

}  // namespace table_scope_test
