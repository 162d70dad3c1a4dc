#include "daemon/status/status_page.hpp"

#include "catch.hpp"

namespace status_page_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using daemon::HealthLevel;
using daemon::Reports;
using daemon::status_page;

namespace {

const base::Instant moment{100s};
const daemon::PageContext site{.node = "lb1", .now = moment, .time = 5000};

Reports reports(const daemon::Liveness &vrrp) {
  return {.parent = {.reload = {.ok = true, .succeeded_at = 200}, .processes = {{"vrrp", 813}}},
          .instances = {{.name = "VI_1", .state = vrrp::State::master}},
          .processes = {{"parent", {moment}}, {"vrrp", vrrp}}};
}

}  // namespace

TEST_CASE("a page has the instances and the age of their report") {
  const auto page = status_page(reports({moment - 100ms}), site);
  CHECK(page.health == HealthLevel::ok);
  CHECK(page.answered_ago == 0.1);
  CHECK(page.instances.size() == 1);
}

TEST_CASE("no stale state is shown for a silent process") {
  const auto page = status_page(reports({moment - 12s, true}), site);
  CHECK(page.instances.empty());
  CHECK(page.answered_ago == 12);
  CHECK(page.health == HealthLevel::critical);
  CHECK(page.live == false);
}

TEST_CASE("a silent parent is reported too") {
  const auto page = status_page({.processes = {{"parent", {.silent = true}}}}, site);
  CHECK(page.live == false);
  CHECK(page.health == HealthLevel::critical);
}

}  // namespace status_page_test
