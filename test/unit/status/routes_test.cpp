#include "daemon/api/routes.hpp"

#include "catch.hpp"
#include "status/pages.hpp"

namespace routes_test {

using namespace sempervivum;
using daemon::answer;
using test::status_with;

namespace {

daemon::StatusPage node(const std::string &health, bool live, bool ready) {
  return status_with(R"("health":")" + health + R"(","live":)" + (live ? "true" : "false") + R"(,"ready":)" +
                     (ready ? "true" : "false") + R"(,"problems":[],"instances":[
    {"name":"VI_1","state":"MASTER","addresses":[{"address":"10.0.0.100/24"}]},
    {"name":"VI_2","state":"BACKUP","addresses":[{"address":"fd00::1/64"}]}])");
}

}  // namespace

TEST_CASE("probes answer with an HTTP status and give the reason") {
  CHECK(answer(node("ok", true, true), "/livez").status == 200);
  CHECK(answer(node("ok", true, true), "/readyz?verbose").body == "OK, 1 of 2 instances is master\n");
  CHECK(answer(node("critical", true, false), "/livez").status == 200);
  CHECK(answer(node("critical", true, false), "/readyz").status == 503);
  CHECK(answer(node("critical", false, false), "/livez").status == 503);
}

TEST_CASE("the HTTP probe for an instance or a VIP succeeds only on the master") {
  const auto page = node("ok", true, true);
  CHECK(answer(page, "/master/VI_1").status == 200);
  CHECK(answer(page, "/master/VI_2").status == 503);
  CHECK(answer(page, "/master/VI_2").body == "BACKUP\n");
  CHECK(answer(page, "/master/10.0.0.100").status == 200);
  CHECK(answer(page, "/master/10.0.0.100/24").status == 200);
  CHECK(answer(page, "/master/fd00::1").status == 503);
  CHECK(answer(page, "/master/VI_3").status == 404);
  // The state of a hung process is unknown.
  CHECK(answer(node("critical", false, false), "/master/VI_1").status == 503);
}

TEST_CASE("a request for something that does not exist gets an error") {
  CHECK(answer({}, "/").status == 404);
  CHECK(answer({}, "/master/").status == 404);
  CHECK(answer({}, "/v1/status/").status == 404);
  CHECK(answer({}, "").status == 404);
}

}  // namespace routes_test
