#include "netlink/link_cache.hpp"

#include <linux/if_link.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <string>

#include "catch.hpp"

namespace link_cache_test {

using namespace sempervivum::netlink;
using sempervivum::base::InterfaceIndex;
using sempervivum::base::IpAddress;

namespace {

IpAddress ip(std::string_view text) { return IpAddress::parse(text).value(); }

/// Feeds messages to a cache and returns the changes as text: "+link eth0, ~addr 10.0.0.1, -link eth0".
struct LinkCacheFixture {
  LinkCache link_cache;

  /// The following messages are part of a dump.
  bool dumping = false;

  std::string notifications(Batch &batch, std::uint16_t type) {
    Changes changes;
    auto bytes = batch.bytes();
    auto message = take_message(bytes).value();
    message.type = type;
    message.flags = dumping ? NLM_F_MULTI : 0;
    link_cache.apply(message, changes);
    return to_text(changes);
  }

  std::string link(std::uint16_t type, int index, std::string_view name, unsigned flags = IFF_UP | IFF_RUNNING) {
    Batch batch;
    batch.begin(type, 0, ifinfomsg{AF_UNSPEC, 0, 1, index, flags, 0});
    batch.put_text(IFLA_IFNAME, name);
    return notifications(batch, type);
  }
  std::string link(int index, std::string_view name, unsigned flags = IFF_UP | IFF_RUNNING) {
    return link(RTM_NEWLINK, index, name, flags);
  }

  std::string address(std::uint16_t type, const Address &address) {
    Batch batch;
    add_address(batch, address);
    // It asks for none that only the kernel sets.
    if (address.has(AddressFlag::tentative)) batch.put(IFA_FLAGS, address.flags);
    return notifications(batch, type);
  }
  std::string address(unsigned link, std::string_view text, std::uint8_t prefix_length = 24) {
    return address(RTM_NEWADDR, plain_address(InterfaceIndex{link}, ip(text), prefix_length));
  }

  std::string end_dump() {
    Changes changes;
    link_cache.end_dump(changes);
    return to_text(changes);
  }

  static std::string change_text(const LinkAdded &change) { return "+link " + change.link.name; }
  static std::string change_text(const LinkChanged &change) {
    return "~link " + change.before.name + ">" + change.after.name;
  }
  static std::string change_text(const LinkRemoved &change) { return "-link " + change.link.name; }
  static std::string change_text(const AddressAdded &change) { return "+addr " + change.address.address.to_string(); }
  static std::string change_text(const AddressChanged &change) { return "~addr " + change.after.address.to_string(); }
  static std::string change_text(const AddressRemoved &change) { return "-addr " + change.address.address.to_string(); }

  static std::string to_text(const Changes &changes) {
    std::string text;
    for (const auto &change : changes)
      text += (text.empty() ? "" : ", ") + std::visit([](const auto &kind) { return change_text(kind); }, change);
    return text;
  }
};

}  // namespace

TEST_CASE("links are added, changed, renamed and removed") {
  LinkCacheFixture fixture;
  CHECK(fixture.link(2, "eth0") == "+link eth0");
  CHECK(fixture.link(2, "eth0") == "");
  CHECK(fixture.link(2, "eth0", IFF_UP) == "~link eth0>eth0");
  CHECK(fixture.link(2, "lan0", IFF_UP) == "~link eth0>lan0");
  CHECK(fixture.link_cache.link("lan0")->index == InterfaceIndex{2});
  CHECK(fixture.link_cache.link("eth0") == nullptr);
  CHECK(fixture.link(RTM_DELLINK, 2, "lan0") == "-link lan0");
  CHECK(fixture.link_cache.link(InterfaceIndex{2}) == nullptr);
  CHECK(fixture.link(RTM_DELLINK, 2, "lan0") == "");
}

TEST_CASE("an interface recreated under the same name is a new interface") {
  LinkCacheFixture fixture;
  fixture.link(2, "eth0");
  fixture.link(RTM_DELLINK, 2, "eth0");
  CHECK(fixture.link(9, "eth0") == "+link eth0");
  CHECK(fixture.link_cache.link("eth0")->index == InterfaceIndex{9});
}

TEST_CASE("addresses are added, changed and removed") {
  LinkCacheFixture fixture;
  auto address = plain_address(InterfaceIndex{2}, ip("fd00::1"), 64);
  CHECK(fixture.address(RTM_NEWADDR, address) == "+addr fd00::1");
  address.flags |= bit(AddressFlag::home);
  CHECK(fixture.address(RTM_NEWADDR, address) == "~addr fd00::1");
  CHECK(fixture.link_cache.address(address.key())->has(AddressFlag::home));
  CHECK(fixture.address(RTM_DELADDR, address) == "-addr fd00::1");
  CHECK(fixture.link_cache.address(address.key()) == nullptr);
}

TEST_CASE("the removal of an address that was never reported is a change only for IPv6") {
  LinkCacheFixture fixture;
  CHECK(fixture.address(RTM_DELADDR, plain_address(InterfaceIndex{2}, ip("fd00::1"), 64)) == "-addr fd00::1");
  CHECK(fixture.address(RTM_DELADDR, plain_address(InterfaceIndex{2}, ip("10.0.0.1"), 24)) == "");
  CHECK(fixture.link_cache.address_count() == 0);
}

TEST_CASE("a decreasing address lifetime is stored but not reported as a change") {
  LinkCacheFixture fixture;
  auto address = plain_address(InterfaceIndex{2}, ip("fd00::1"), 64);
  address.preferred = 100;
  fixture.address(RTM_NEWADDR, address);
  address.preferred = 60;
  CHECK(fixture.address(RTM_NEWADDR, address) == "");
  CHECK(fixture.link_cache.address(address.key())->preferred == 60);
}

TEST_CASE("the same address with another prefix or link is another address") {
  LinkCacheFixture fixture;
  CHECK(fixture.address(2, "10.0.0.1", 24) == "+addr 10.0.0.1");
  CHECK(fixture.address(2, "10.0.0.1", 32) == "+addr 10.0.0.1");
  CHECK(fixture.address(3, "10.0.0.1", 24) == "+addr 10.0.0.1");
  CHECK(fixture.link_cache.address_count() == 3);
}

TEST_CASE("removing a link removes its addresses") {
  LinkCacheFixture fixture;
  fixture.link(2, "eth0");
  fixture.link(3, "eth1");
  fixture.address(2, "10.0.0.1");
  fixture.address(2, "fd00::1");
  fixture.address(3, "10.0.1.1");
  CHECK(fixture.link(RTM_DELLINK, 2, "eth0") == "-addr 10.0.0.1, -addr fd00::1, -link eth0");
  CHECK(fixture.link_cache.address_count() == 1);
}

TEST_CASE("the addresses of one link are visited") {
  LinkCacheFixture fixture;
  fixture.address(1, "127.0.0.1", 8);
  fixture.address(2, "10.0.0.2");
  fixture.address(2, "10.0.0.1");
  fixture.address(2, "fd00::1");
  fixture.address(3, "10.0.1.1");
  std::string visited;
  fixture.link_cache.for_each_address(InterfaceIndex{2},
                                      [&](const Address &address) { visited += address.address.to_string() + " "; });
  CHECK(visited == "10.0.0.1 10.0.0.2 fd00::1 ");
}

TEST_CASE("a dump removes the cached entries that it lacks and adds those that were missed") {
  LinkCacheFixture fixture;
  fixture.link(2, "eth0");
  fixture.link(3, "eth1");
  fixture.address(2, "10.0.0.1");
  fixture.address(2, "10.0.0.2");
  fixture.address(3, "10.0.1.1");
  fixture.link_cache.begin_dump();
  CHECK(fixture.link(2, "eth0") == "");
  CHECK(fixture.link(4, "eth2") == "+link eth2");
  CHECK(fixture.address(2, "10.0.0.2") == "");
  CHECK(fixture.address(4, "10.0.2.1") == "+addr 10.0.2.1");
  CHECK(fixture.end_dump() == "-addr 10.0.0.1, -addr 10.0.1.1, -link eth1");
}

TEST_CASE("entries that are notified during a dump survive its end") {
  LinkCacheFixture fixture;
  fixture.link(2, "eth0");
  fixture.link_cache.begin_dump();
  fixture.link(2, "eth0");
  CHECK(fixture.address(2, "10.0.0.9") == "+addr 10.0.0.9");
  CHECK(fixture.end_dump() == "");
}

TEST_CASE("a restarted dump keeps only the entries received since the restart") {
  LinkCacheFixture fixture;
  fixture.link_cache.begin_dump();
  fixture.link(2, "eth0");
  fixture.link(3, "eth1");
  fixture.link_cache.begin_dump();
  fixture.link(3, "eth1");
  CHECK(fixture.end_dump() == "-link eth0");
}

TEST_CASE("the first address follows the last dump for IPv4, and stays the first reported for IPv6") {
  const auto first = [](const LinkCacheFixture &fixture, sempervivum::base::Family family) {
    const auto of_family = [&](const Address &address) { return address.address.family() == family; };
    return fixture.link_cache.first_address(InterfaceIndex{2}, of_family)->address.to_string();
  };
  using enum sempervivum::base::Family;
  LinkCacheFixture fixture;
  fixture.address(2, "fe80::1", 64);
  fixture.address(2, "10.0.0.9");
  fixture.address(2, "fe80::2", 64);
  fixture.address(2, "10.0.0.2");
  CHECK(first(fixture, ipv4) == "10.0.0.9");
  CHECK(first(fixture, ipv6) == "fe80::1");
  fixture.link_cache.begin_dump();
  fixture.dumping = true;
  for (const auto *text : {"10.0.0.3", "10.0.0.9"}) fixture.address(2, text);
  for (const auto *text : {"fe80::9", "fe80::1", "fe80::5"}) fixture.address(2, text, 64);
  fixture.end_dump();
  fixture.dumping = false;
  fixture.address(2, "fe80::0", 64);
  CHECK(first(fixture, ipv4) == "10.0.0.3");
  CHECK(first(fixture, ipv6) == "fe80::1");
}

TEST_CASE("an existing address that is not tentative is a usable source, whatever its prefix") {
  LinkCacheFixture fixture;
  auto address = plain_address(InterfaceIndex{2}, ip("fe80::1"), 64);
  address.flags = bit(AddressFlag::tentative);
  fixture.address(RTM_NEWADDR, address);
  CHECK_FALSE(fixture.link_cache.can_send(InterfaceIndex{2}, ip("fe80::1")));
  fixture.address(2, "fe80::1", 128);
  CHECK(fixture.link_cache.can_send(InterfaceIndex{2}, ip("fe80::1")));
  CHECK_FALSE(fixture.link_cache.can_send(InterfaceIndex{3}, ip("fe80::1")));
  CHECK_FALSE(fixture.link_cache.can_send(InterfaceIndex{2}, ip("fe80::2")));
}

TEST_CASE("an unreadable message changes nothing and is counted") {
  LinkCacheFixture fixture;
  fixture.link(2, "eth0");
  CHECK(fixture.link(2, "") == "");
  CHECK(fixture.link(2, "a name that is too long") == "");
  CHECK(fixture.link_cache.unreadable() == 2);
  CHECK(fixture.link_cache.link("eth0") != nullptr);
}

TEST_CASE("notifications are classified as about addresses, about names, or neither") {
  Link link;
  link.name = "eth0";
  auto renamed = link;
  renamed.name = "lan0";
  auto up = link;
  up.flags = IFF_UP;
  CHECK(is_about_addresses(AddressAdded{}));
  CHECK(is_about_addresses(AddressRemoved{}));
  CHECK_FALSE(is_about_addresses(LinkAdded{link}));
  CHECK(changes_names(LinkAdded{link}));
  CHECK(changes_names(LinkRemoved{link}));
  CHECK(changes_names(LinkChanged{link, renamed}));
  CHECK_FALSE(changes_names(LinkChanged{link, up}));
  CHECK_FALSE(changes_names(AddressAdded{}));
}

}  // namespace link_cache_test
