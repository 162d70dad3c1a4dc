#include "vrrp/plan/stop_times.hpp"

#include "catch.hpp"
#include "parser/parse.hpp"

namespace stop_times_test {

using namespace sempervivum;
using namespace std::chrono_literals;

namespace {

base::Duration timeout(const std::string &lines, const std::string &root = "") {
  const auto loaded = parse::text(root + "\nvrrp_instance VI_1 {\n interface eth0\n virtual_router_id 51\n" + lines +
                                  "\n virtual_ipaddress {\n 192.0.2.100/24\n }\n}\n");
  REQUIRE(loaded.runnable());
  return vrrp::successor_timeout(loaded.config.instances.at(0), loaded.config);
}

}  // namespace

TEST_CASE("the wait of a stopped master covers the skew time of any backup") {
  CHECK(timeout("version 2\n advert_int 3") == 1050ms);
  CHECK(timeout("version 3\n advert_int 0.1") == 1050ms);
  CHECK(timeout("version 3\n advert_int 3") == 3050ms);
}

TEST_CASE("the wait for a successor ends before the parent would kill the process") {
  CHECK(timeout("version 3\n advert_int 10") == 3950ms);
  CHECK(timeout("version 3\n advert_int 10", "child_wait_time 20") == 10050ms);
}

}  // namespace stop_times_test
