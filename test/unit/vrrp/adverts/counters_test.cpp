#include "vrrp/adverts/counters.hpp"

#include "catch.hpp"

namespace counters_test {

using namespace sempervivum;
using namespace sempervivum::vrrp;
using namespace std::chrono_literals;

TEST_CASE("each reason is logged once a minute, with the number of suppressed lines") {
  RejectLog log;
  const base::Instant start{};
  CHECK(log.admit(RejectReason::ttl, start) == 0U);
  CHECK_FALSE(log.admit(RejectReason::ttl, start + 1s));
  CHECK_FALSE(log.admit(RejectReason::ttl, start + 59s));
  CHECK(log.admit(RejectReason::checksum, start + 59s) == 0U);
  CHECK(log.admit(RejectReason::ttl, start + 60s) == 2U);
  CHECK_FALSE(log.admit(RejectReason::ttl, start + 61s));
}

}  // namespace counters_test
