#include "daemon/status/status_page.hpp"

#include "catch.hpp"
#include "daemon/status/json.hpp"

namespace status_page_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using daemon::Report;
using daemon::Reports;
using daemon::status_page;

namespace {

const base::Instant moment{100s};
const daemon::PageSite site{.node = "lb1", .now = moment, .time = 5000, .file_changed = 10};

Reports reports(const Report &vrrp) {
  const auto parent = read_json(R"({"version":"0.1.0","pid":812,"started":100,"file":"/etc/keepalived.conf",
    "reload":{"ok":true,"at":200,"succeeded_at":200},"processes":[{"name":"vrrp","pid":813,"started":true}]})");
  return {{"parent", {parent, moment, false}}, {"vrrp", vrrp}};
}

}  // namespace

TEST_CASE("a page begins with the keys it always had, in their order") {
  const auto page = status_page(reports({read_json(R"([{"name":"VI_1","state":"MASTER"}])"), moment - 100ms}), site);
  std::string keys;
  for (const auto &member : page) keys += std::string{member.key()} + " ";
  CHECK(keys ==
        "version node health answered_ago reload instances live ready problems services processes daemon time ");
  CHECK(text_of(page, "health") == "ok");
  CHECK(number_of(page, "answered_ago") == 0.1);
  CHECK(array_of(page, "instances").size() == 1);
}

TEST_CASE("of a process that is silent no old state is shown") {
  const auto stale = read_json(R"([{"name":"VI_1","state":"MASTER"}])");
  const auto page = status_page(reports({stale, moment - 12s, true}), site);
  CHECK(array_of(page, "instances").empty());
  CHECK(number_of(page, "answered_ago") == 12);
  CHECK(text_of(page, "health") == "critical");
  CHECK(truth_of(page, "live") == false);
}

TEST_CASE("a parent that is silent is told of as well") {
  const auto page = status_page({{"parent", {{}, std::nullopt, true}}}, site);
  CHECK(truth_of(page, "live") == false);
  CHECK(text_of(page, "health") == "critical");
}

TEST_CASE("a file that was changed after it was read is newer than what runs") {
  const auto newer = [](double changed) {
    auto when = site;
    when.file_changed = changed;
    const auto page = status_page(reports({read_json("[]"), moment}), when);
    return truth_of(object_of(page, "reload"), "file_is_newer");
  };
  CHECK(newer(199) == false);
  CHECK(newer(201) == true);
  CHECK(newer(0) == false);
}

}  // namespace status_page_test
