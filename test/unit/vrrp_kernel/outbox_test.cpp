#include "vrrp/adverts/outbox.hpp"

#include <vector>

#include "catch.hpp"
#include "wire.hpp"

namespace outbox_test {

using namespace sempervivum::vrrp;
using namespace sempervivum::vrrp::test;
using sempervivum::base::Family;
using sempervivum::base::IpAddress;
using sempervivum::test::ip;
using sempervivum::test::run_until;

namespace {

using Message = std::vector<std::byte>;

IpAddress address(std::string_view text) { return IpAddress::parse(text).value(); }

Message numbered(unsigned number) { return Message(8, static_cast<std::byte>(number)); }

/// Counts the send results of its adverts.
struct Sender final : Outbox::Sender {
  std::size_t sent = 0;
  std::size_t failed = 0;

  void report(const sempervivum::base::SystemResult<void> &result) override { ++(result ? sent : failed); }
};

/// Two sockets at one end of a wire, for two groups, and one at the other end.
struct OutboxFixture {
  boost::asio::io_context loop;
  std::vector<Message> heard;
  AdvertSocket receiver =
      open("vb", [this](auto bytes, const Arrival &) { heard.emplace_back(bytes.begin(), bytes.end()); });
  AdvertSocket one = open("va", {});
  AdvertSocket other = open("va", {});
  Sender sender;
  Arrival way{address("10.0.0.1"), default_group(Family::ipv4), 255};
  Outbox outbox{loop};

  AdvertSocket open(const char *link, AdvertSocket::Receiver receive) {
    return AdvertSocket::open(loop,
                              {.family = Family::ipv4, .link = index_of(link), .group = default_group(Family::ipv4)},
                              std::move(receive))
        .value();
  }
  void add(AdvertSocket &socket, unsigned number, Outbox::Rank rank = Outbox::Rank::original) {
    outbox.add(socket, numbered(number), way, nullptr, sender, rank);
  }
  bool receives(std::size_t count) {
    return run_until(loop, [&] { return heard.size() == count; });
  }
};

}  // namespace

TEST_CASE("adverts queued in one turn are sent at its end, socket by socket, in order") {
  IN_NETWORK_NAMESPACE
  make_veth_pair();
  OutboxFixture fixture;
  for (const unsigned number : {0U, 2U}) {
    fixture.add(fixture.one, number);
    fixture.add(fixture.other, number + 1);
  }
  CHECK(fixture.sender.sent == 0);
  REQUIRE(fixture.receives(4));
  CHECK(fixture.sender.sent == 4);
  std::vector<Message> by_one, by_other;
  for (const auto &message : fixture.heard)
    (std::to_integer<unsigned>(message[0]) % 2 == 0 ? by_one : by_other).push_back(message);
  CHECK(by_one == std::vector{numbered(0), numbered(2)});
  CHECK(by_other == std::vector{numbered(1), numbered(3)});
}

TEST_CASE("urgent adverts are sent at once, and a full outbox is flushed early") {
  IN_NETWORK_NAMESPACE
  make_veth_pair();
  OutboxFixture fixture;
  fixture.add(fixture.one, 0);
  fixture.outbox.flush();
  CHECK(fixture.sender.sent == 1);
  for (unsigned number = 1; number < 200; ++number) fixture.add(fixture.one, number);
  CHECK(fixture.sender.sent >= 64);
  REQUIRE(fixture.receives(200));
  for (unsigned number = 0; number < 200; ++number) CHECK(fixture.heard[number] == numbered(number));
}

TEST_CASE("copies are sent behind all originals, also of a full outbox") {
  IN_NETWORK_NAMESPACE
  make_veth_pair();
  OutboxFixture fixture;
  for (unsigned number = 0; number < 100; ++number) {
    fixture.add(fixture.one, number);
    fixture.add(fixture.one, 255, Outbox::Rank::copy);
  }
  REQUIRE(fixture.receives(200));
  for (unsigned at = 0; at < 200; ++at) CHECK(fixture.heard[at] == numbered(at < 100 ? at : 255));
}

TEST_CASE("a copy can be cancelled without its original") {
  IN_NETWORK_NAMESPACE
  make_veth_pair();
  OutboxFixture fixture;
  fixture.add(fixture.one, 1);
  fixture.add(fixture.one, 1, Outbox::Rank::copy);
  fixture.outbox.forget_copies(fixture.sender);
  fixture.outbox.flush();
  CHECK(fixture.sender.sent == 1);
}

TEST_CASE("a cancelled advert is not sent") {
  IN_NETWORK_NAMESPACE
  make_veth_pair();
  OutboxFixture fixture;
  Sender another;
  fixture.add(fixture.one, 1);
  fixture.outbox.add(fixture.one, numbered(2), fixture.way, nullptr, another, Outbox::Rank::original);
  fixture.outbox.forget(another);
  fixture.add(fixture.one, 3);
  REQUIRE(fixture.receives(2));
  CHECK(fixture.heard == std::vector{numbered(1), numbered(3)});
}

TEST_CASE("each failure is reported, and later adverts are still sent") {
  IN_NETWORK_NAMESPACE
  make_veth_pair();
  OutboxFixture fixture;
  fixture.outbox.add(fixture.one, Message(4000), fixture.way, nullptr, fixture.sender,
                     Outbox::Rank::original);  // beyond the MTU
  auto nowhere = fixture.way;
  nowhere.destination = address("ff02::12");
  fixture.outbox.add(fixture.one, numbered(2), nowhere, nullptr, fixture.sender, Outbox::Rank::original);
  fixture.add(fixture.one, 3);
  REQUIRE(fixture.receives(1));
  CHECK(fixture.sender.failed == 2);
  CHECK(fixture.sender.sent == 1);
}

}  // namespace outbox_test
