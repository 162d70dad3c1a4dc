#include "checkers/table/reconcile.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <random>

#include "catch.hpp"

namespace reconcile_test {

using namespace sempervivum;
using checkers::reconcile;
using netlink::IpvsChange;
using netlink::IpvsTableState;
using Kind = netlink::IpvsChange::Kind;

namespace {

netlink::IpvsService service(std::uint8_t number, std::string scheduler = "rr") {
  netlink::IpvsService service;
  service.key.protocol = IPPROTO_TCP;
  service.key.port = number;
  service.scheduler = std::move(scheduler);
  return service;
}

netlink::IpvsDestination server(std::uint16_t port, std::uint32_t weight = 1) {
  netlink::IpvsDestination destination;
  destination.key.port = port;
  destination.weight = weight;
  return destination;
}

void put(IpvsTableState &ipvs_table, const netlink::IpvsService &service, const netlink::IpvsDestination &server) {
  ipvs_table[service.key].service = service;
  ipvs_table[service.key].put({server});
}

std::set<netlink::IpvsServiceKey> keys(const IpvsTableState &ipvs_table) {
  std::set<netlink::IpvsServiceKey> keys;
  for (const auto &[key, entry] : ipvs_table) keys.insert(key);
  return keys;
}

/// A table of few services and servers, so that two of them have much in common.
IpvsTableState random_table(std::mt19937 &random) {
  IpvsTableState ipvs_table;
  for (std::uint8_t number = 1; number <= 4; ++number) {
    if (random() % 4 == 0) continue;
    const auto made = service(number, random() % 2 == 0 ? "rr" : "wlc");
    ipvs_table[made.key].service = made;
    for (std::uint16_t port = 1; port <= 5; ++port)
      if (random() % 2 == 0) put(ipvs_table, made, server(port, static_cast<std::uint32_t>(random() % 3)));
  }
  return ipvs_table;
}

std::size_t servers_of(const IpvsTableState &ipvs_table, const netlink::IpvsServiceKey &key) {
  const auto found = ipvs_table.find(key);
  return found == ipvs_table.end() ? 0 : found->second.destinations.size();
}

/// Applies the changes as the kernel would.
void apply(const IpvsChange &change, IpvsTableState &ipvs_table) {
  const auto &key = change.service.key;
  switch (change.kind) {
    case Kind::add_service:
    case Kind::set_service: ipvs_table[key].service = change.service; return;
    case Kind::remove_service: ipvs_table.erase(key); return;
    case Kind::set_destination: ipvs_table[key].destinations.erase(change.destination); [[fallthrough]];
    case Kind::add_destination: ipvs_table[key].put({change.destination}); return;
    case Kind::remove_destination: ipvs_table[key].destinations.erase(change.destination); return;
  }
}

}  // namespace

TEST_CASE("IPVS additions are applied before changes, and changes before removals") {
  IpvsTableState actual;
  put(actual, service(1), server(1));
  put(actual, service(1), server(2));
  put(actual, service(2), server(1));
  IpvsTableState desired;
  put(desired, service(1, "sh"), server(2, 5));
  put(desired, service(1, "sh"), server(3));
  put(desired, service(3), server(1));
  std::vector<Kind> order;
  for (const auto &change : reconcile(desired, actual, keys(actual))) order.push_back(change.kind);
  CHECK(order == std::vector{Kind::set_service, Kind::add_service, Kind::add_destination, Kind::add_destination,
                             Kind::set_destination, Kind::remove_destination, Kind::remove_service});
}

TEST_CASE("IPVS services that are not ours are left unchanged") {
  IpvsTableState actual;
  put(actual, service(1), server(1));
  CHECK(reconcile({}, actual, {}).empty());
}

TEST_CASE("reconciling reaches any desired IPVS table, and no step has fewer servers than both tables") {
  std::mt19937 random{20260811};
  for (int round = 0; round < 2000; ++round) {
    const auto before = random_table(random);
    const auto desired = random_table(random);
    auto ipvs_table = before;
    for (const auto &change : reconcile(desired, before, keys(before))) {
      apply(change, ipvs_table);
      for (const auto &[key, entry] : desired)
        if (before.contains(key))
          REQUIRE(servers_of(ipvs_table, key) >= std::min(servers_of(before, key), servers_of(desired, key)));
    }
    REQUIRE(ipvs_table == desired);
    REQUIRE(reconcile(desired, ipvs_table, keys(ipvs_table)).empty());
  }
}

TEST_CASE("equal IPVS entries cause no change") {
  std::mt19937 random{7};
  for (int round = 0; round < 500; ++round) {
    const auto before = random_table(random);
    const auto desired = random_table(random);
    for (const auto &change : reconcile(desired, before, keys(before))) {
      if (change.kind != Kind::set_destination) continue;
      const auto &old = before.at(change.service.key).destinations;
      REQUIRE(*old.find(change.destination.key) != change.destination);
    }
  }
}

}  // namespace reconcile_test
