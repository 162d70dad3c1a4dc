#include <linux/netlink.h>
#include <linux/rtnetlink.h>

#include <initializer_list>

#include "bytes.hpp"
#include "catch.hpp"
#include "filter_tester.hpp"
#include "netlink/monitor.hpp"

namespace notification_filter_test {

using namespace sempervivum::netlink;
using namespace sempervivum::netlink::test;
using sempervivum::test::FilterTester;

namespace {

Buffer notifications(std::uint16_t type, std::uint8_t protocol, std::uint16_t flags = 0) {
  Buffer payload;
  rtmsg header{};
  header.rtm_protocol = protocol;
  append(payload, header);
  return message_of(static_cast<std::uint32_t>(16 + payload.size()), type, payload, flags);
}

}  // namespace

TEST_CASE("the filter passes only our own routes, replacements and dumps") {
  FilterTester tester{route_notification_filter(18)};
  for (const auto type : {RTM_NEWROUTE, RTM_DELROUTE}) {
    INFO(type);
    CHECK(tester.passes(notifications(static_cast<std::uint16_t>(type), 18)));
    for (const auto other : std::initializer_list<std::uint8_t>{0, 2, 4, 17, 19, 186})
      CHECK_FALSE(tester.passes(notifications(static_cast<std::uint16_t>(type), other, NLM_F_EXCL | NLM_F_CREATE)));
  }
  CHECK(tester.passes(notifications(RTM_NEWROUTE, 186, NLM_F_REPLACE | NLM_F_EXCL)));
  CHECK(tester.passes(notifications(RTM_NEWROUTE, 186, NLM_F_MULTI)));
}

TEST_CASE("the filter passes all notifications that are not about routes") {
  FilterTester tester{route_notification_filter(18)};
  for (const std::uint16_t type : {RTM_NEWLINK, RTM_DELADDR, RTM_NEWRULE, RTM_DELRULE, RTM_GETROUTE})
    CHECK(tester.passes(notifications(type, 186)));
  CHECK(tester.passes(message_of(16, NLMSG_DONE, {})));
  CHECK(tester.passes(message_of(20, NLMSG_ERROR, Buffer(4))));
}

}  // namespace notification_filter_test
