#include "daemon/api/health.hpp"

#include <algorithm>

#include "catch.hpp"
#include "daemon/api/routes.hpp"
#include "status/pages.hpp"

namespace health_test {

using namespace sempervivum;
using daemon::Health;
using daemon::HealthLevel;
using test::page_of;
using test::status_with;

namespace {

constexpr const char *hears_a_master = R"("since":1999990,"master":{"address":"10.0.0.7","priority":100})";

/// "live ready OK", and the first problem.
std::string verdict(const daemon::StatusPage &page) {
  const auto health = daemon::evaluate_health(page, test::now);
  std::string words = health.live ? "live " : "hangs ";
  words += health.ready ? "ready " : "unready ";
  words += to_string(health.level());
  return health.problems.empty() ? words : words + ": " + health.problems.front().text;
}

}  // namespace

TEST_CASE("a master with its VIPs is healthy, and so is a backup that receives adverts") {
  CHECK(verdict(page_of("MASTER", R"("addresses":[{"address":"10.0.0.100/24","present":true}])")) == "live ready OK");
  CHECK(verdict(page_of("BACKUP", hears_a_master)) == "live ready OK");
}

TEST_CASE("a starting instance is not ready, and causes a warning after 30 seconds") {
  CHECK(verdict(page_of("INIT", R"("since":1999980)")) == "live unready OK");
  CHECK(verdict(page_of("INIT", R"("since":1999960)")) == "live unready WARNING: VI_1 has been in INIT for 40 s");
  CHECK(verdict(page_of("BACKUP", R"("since":1999990,"master":null)")) == "live unready OK");
  CHECK(verdict(page_of("BACKUP", R"("since":1999900,"master":null)")) ==
        "live unready WARNING: VI_1 has heard no master for 100 s");
  CHECK(verdict(status_with(R"("daemon":{"started":1999990},"processes":[{"name":"vrrp","pid":7,"started":false}])")) ==
        "live unready OK");
}

TEST_CASE("an instance that waits for the first result of a check names it") {
  const std::string waits = R"("since":1999960,"tracked":[{"name":"soft","weight":5},{"name":"slow","weight":0}])";
  CHECK(verdict(page_of("FAULT", waits)) == "live unready CRITICAL: VI_1 is in fault: slow has no result yet");
  CHECK(verdict(page_of("FAULT", waits + R"(,"group":"G")")) ==
        "live unready CRITICAL: VI_1 is in fault with its sync group G: slow has no result yet");
  CHECK(verdict(page_of("INIT", waits)) ==
        "live unready WARNING: VI_1 has been in INIT for 40 s: slow has no result yet");
}

TEST_CASE("a tracked file that lowers the priority says by how much") {
  const std::string load = R"(,"tracked":[{"kind":"file","name":"load","ok":false,"weight":-7}])";
  CHECK(verdict(page_of("BACKUP", hears_a_master + load)) == "live ready WARNING: load lowers the priority by 7");
}

TEST_CASE("a second primary is a warning, which allows for a standby as master if the role check has a weight") {
  const auto of = [](const std::string &weight, const std::string &more) {
    const auto check = R"(,"tracked":[{"name":"role","ok":true,"primary":true,"weight":)" + weight + "}]";
    return verdict(page_of("BACKUP", hears_a_master + check + more));
  };
  CHECK(of("0", "") == "live ready OK");
  CHECK(of("0", R"(,"second_primary":true)") ==
        "live ready WARNING: VI_1 has two primaries: role passes on this node, and 10.0.0.7 is master");
  CHECK_THAT(of("-20", R"(,"second_primary":true)"), has_substring("two primaries, or its VIPs are on a standby"));
}

TEST_CASE("a degraded node is a warning") {
  const std::string heard = hears_a_master;
  CHECK(verdict(page_of("BACKUP", heard + R"(,"tracked":[{"name":"chk","ok":false,"weight":-20}])")) ==
        "live ready WARNING: chk fails");
  CHECK(verdict(page_of("BACKUP", heard + R"(,"near_failover_at":1999000)")) ==
        "live ready WARNING: VI_1 nearly took over within the hour");
  CHECK(verdict(page_of("BACKUP", heard + R"(,"near_failover_at":1990000)")) == "live ready OK");
  CHECK(verdict(page_of("MASTER", R"("second_master":false,"second_master_at":1999000)")) ==
        "live ready WARNING: VI_1 had a second master within the hour");
  CHECK(verdict(page_of("MASTER", R"("refused":["send an advert: Operation not permitted"])")) ==
        "live ready WARNING: VI_1: send an advert: Operation not permitted");
  CHECK(verdict(status_with(R"("reload":{"ok":false})")) == "live ready WARNING: the last reload was refused");
  CHECK(verdict(status_with(R"("reload":{"ok":true,"file_is_newer":true})")) ==
        "live ready WARNING: the configuration file is newer than what runs");
}

TEST_CASE("the health status names a finding of the doctor as the cause") {
  CHECK(verdict(page_of("MASTER", R"("second_master":true,"findings":[{"level":"error","text":"a filter"}])")) ==
        "live unready CRITICAL: VI_1 has a second master: a filter");
  CHECK(verdict(page_of("MASTER", R"("findings":[{"level":"warning","text":"a host answers"}])")) ==
        "live ready WARNING: VI_1: a host answers");
}

TEST_CASE("a node that cannot serve is critical but live, because a restart would not help") {
  CHECK(verdict(page_of("FAULT", R"x("faults":["interface down (eth0)"])x")) ==
        "live unready CRITICAL: VI_1 is in fault: interface down (eth0)");
  CHECK(verdict(page_of("MASTER", R"("addresses":[{"address":"10.0.0.100/24","present":false}])")) ==
        "live unready CRITICAL: VI_1 is master without 10.0.0.100/24");
  CHECK(verdict(page_of("MASTER", R"("second_master":true,"second_master_at":1999999)")) ==
        "live unready CRITICAL: VI_1 hears another master");
  CHECK(verdict(status_with(R"("services":[{"service":"[10.0.0.1]:tcp:80","quorum":false}])")) ==
        "live unready CRITICAL: [10.0.0.1]:tcp:80 has lost its quorum");
}

TEST_CASE("errors in the running configuration are a warning that leaves the node ready") {
  CHECK(verdict(status_with(R"("reload":{"ok":true,"skipped_errors":0,"errors":2})")) ==
        "live ready WARNING: the running configuration has 2 errors; see 'keepalivedctl check'");
}

TEST_CASE("a master without a VIP is critical unless that is intended") {
  const std::string critical = "live unready CRITICAL: VI_1 is master, and has no VIP configured";
  CHECK(verdict(page_of("MASTER", R"("without_vip":"unexplained")")) == critical);
  auto page = page_of("MASTER", R"("without_vip":"implied")");
  CHECK(verdict(page) == "live ready OK");
  page.reload.errors = 1;
  CHECK(verdict(page) == critical);
  page.instances.front().without_vip = vrrp::WithoutVip::declared;
  CHECK(verdict(page).starts_with("live ready WARNING"));
}

TEST_CASE("an instance names another cluster with its VRID for a minute after its last advert") {
  auto page =
      page_of("MASTER", R"("heard":[{"address":"10.0.0.9","rejected":"address list mismatch","other_vips":true}])");
  auto &instance = page.instances.front();
  instance.vrid = base::Vrid{51};
  instance.heard.at(0).at = test::now - 59;
  CHECK(verdict(page) == "live ready WARNING: VI_1 ignores 10.0.0.9, which uses VRID 51 for other VIPs");
  instance.heard.at(0).at = test::now - 61;
  CHECK(verdict(page) == "live ready OK");
}

TEST_CASE("a backup warns of its master's other VIPs, and of a VIP that it has itself") {
  const std::string heard = hears_a_master;
  CHECK(verdict(page_of("BACKUP", heard + R"(,"heard":[{"address":"10.0.0.7","other_vips":true}])")) ==
        "live ready WARNING: the master 10.0.0.7 advertises other VIPs than VI_1 has here");
  CHECK(verdict(page_of("BACKUP", heard + R"(,"heard":[{"address":"10.0.0.9","other_vips":true}])")) ==
        "live ready OK");
  auto page = page_of("BACKUP", heard + R"(,"stray_vip":"10.0.0.100")");
  CHECK(verdict(page) == "live ready WARNING: VI_1 is backup, and this host has its VIP 10.0.0.100");
  page.instances.front().since = test::now - 1;
  CHECK(verdict(page) == "live ready OK");
}

TEST_CASE("strict mode is a warning only in front of a service") {
  CHECK(verdict(page_of("MASTER", R"("vip_traffic":"dropped")")) == "live ready OK");
  CHECK(verdict(page_of("MASTER", R"("vip_traffic":"service_blocked")")) ==
        "live ready WARNING: strict mode drops the packets to the VIPs of VI_1");
}

TEST_CASE("a hold is a warning only if the node would take over without it") {
  const auto level = [](const std::string &more) {
    const auto page = page_of("BACKUP", std::string{hears_a_master} + R"(,"held":{"by":"root"},)" + more);
    return daemon::evaluate_health(page, test::now).level();
  };
  CHECK(level(R"("priority":{"base":150,"effective":150})") == HealthLevel::warning);
  CHECK(level(R"("priority":{"base":150,"effective":150},"nopreempt":true)") == HealthLevel::ok);
  CHECK(level(R"("priority":{"base":90,"effective":90})") == HealthLevel::ok);
}

TEST_CASE("an override of a real server is a warning") {
  CHECK(
      verdict(status_with(
          R"("services":[{"service":"S","servers":[{"state":"up"},{"state":"drain","order":{"state":"drain"}}]}])")) ==
      "live ready WARNING: 1 server is draining in S");
  CHECK(verdict(status_with(R"("services":[{"service":"S","servers":[{"state":"drain","weight":0}]}])")) ==
        "live ready OK");
}

TEST_CASE("maintenance is reported as one warning, whatever else is wrong") {
  const std::string maintenance =
      R"-("maintenance":{"by":"root (login anna)","since":1000000000},"faults":["interface down (eth0)"])-";
  const auto page = status_with(R"("instances":[{"name":"A","state":"FAULT",)" + maintenance +
                                R"(},{"name":"B","state":"FAULT",)" + maintenance + "}]");
  const auto health = daemon::evaluate_health(page, test::now);
  CHECK((health.live && !health.ready));
  REQUIRE(health.problems.size() == 1);
  CHECK(health.level() == HealthLevel::warning);
  CHECK(health.problems.front().text.starts_with("maintenance since 2001-09-"));
  CHECK(health.problems.front().text.ends_with(", set by root (login anna)"));
}

TEST_CASE("a process that hangs is not alive") {
  CHECK(verdict(status_with(R"("processes":[{"name":"vrrp","pid":813,"started":true,"silent_for":12.4}])")) ==
        "hangs unready CRITICAL: the vrrp process (813) has not answered for 12 s");
}

TEST_CASE("a problem that a process reports affects the health with its own level") {
  const auto with = [](const std::string &problem) {
    return verdict(status_with(R"("processes":[{"name":"vrrp","pid":813,"problems":[)" + problem + "]}]"));
  };
  CHECK(with(R"({"level":"critical","text":"VI_1 cannot remove it","kind":"vip_left"})") ==
        "live unready CRITICAL: VI_1 cannot remove it");
  CHECK(with(R"({"level":"warning","text":"chk cannot be started","kind":"shortage"})") ==
        "live ready WARNING: chk cannot be started");
}

TEST_CASE("the worst problem comes first, and a shared check is reported once") {
  const auto page = status_with(R"("instances":[
    {"name":"A","state":"MASTER","tracked":[{"name":"chk","ok":false}]},
    {"name":"B","state":"MASTER","tracked":[{"name":"chk","ok":false}]},
    {"name":"C","state":"FAULT"}])");
  const auto health = daemon::evaluate_health(page, test::now);
  REQUIRE(health.problems.size() == 2);
  CHECK(health.problems[0].text == "C is in fault");
  CHECK(health.problems[1].text == "chk fails");
}

TEST_CASE("an empty status page, or one with values of other types, counts as healthy") {
  CHECK(verdict({}) == "live ready OK");
  CHECK(verdict(status_with(
            R"("instances":[{"name":3,"state":"MASTER","faults":7}],"services":{},"reload":"x","processes":null)")) ==
        "live ready OK");
}

TEST_CASE("a service is critical if the kernel lacks it or has no server for it") {
  const auto of = [](const std::string &servers, const std::string &more = "") {
    return verdict(status_with(R"("services":[{"service":"S","servers":[)" + servers + "]" + more + "}]"));
  };
  const std::string removed = R"({"server":"a","in_table":false,"foreign":{"change":"removed","weight":0}})";
  const std::string weightless = R"({"server":"b","foreign":{"change":"weight","weight":0}})";
  const std::string intact = R"({"server":"c","in_table":true})";
  const std::string refused = R"(,"refused":"add it: Invalid argument")";
  CHECK(of(weightless + "," + intact) == "live ready OK");
  CHECK_THAT(of(weightless), has_substring("CRITICAL: S is empty: another program has given its servers the weight 0"));
  CHECK(of(removed + "," + intact) == "live ready WARNING: a of S is missing: removed from IPVS by another program");
  CHECK(of(removed, R"(,"foreign_servers":[{"foreign":{"change":"added","weight":1}}])")
            .starts_with("live ready WARNING"));
  CHECK(of(removed + "," + weightless).starts_with("live unready CRITICAL: S is empty: another program"));
  CHECK_THAT(of(removed, R"(,"missing":true)"), has_substring("CRITICAL: S is missing: another program has removed"));
  CHECK_THAT(of(removed, R"(,"missing":true)"), has_substring("--ipvs-exclude-cidrs"));
  CHECK(of("", refused + R"(,"missing":true)") ==
        "live unready CRITICAL: S is missing: IPVS refuses to add it: Invalid argument");
  CHECK(of(R"({"in_table":false})", refused) ==
        "live unready CRITICAL: S is empty: IPVS refuses to add it: Invalid argument");
  CHECK(of(intact, refused) == "live ready WARNING: IPVS: add it: Invalid argument");
}

TEST_CASE("a check that cannot run is a warning, unless it is bound to a VIP that this node did not have") {
  const auto of = [](const std::string &state, int since, const std::string &bindto) {
    auto page = page_of(state, R"("master":{"address":"10.0.0.7"},"addresses":[{"address":"10.0.0.100/24"}])");
    page.instances.front().since = since;
    const auto server = R"({"server":"a","not_checked":{"why":"no socket","at":50,"bindto":")" + bindto + R"("}})";
    page.services = status_with(R"("services":[{"service":"S","servers":[)" + server + "," + server + "]}]").services;
    return verdict(page);
  };
  const std::string warned = "live ready WARNING: a and 1 more of S are not checked: no socket";
  CHECK(of("BACKUP", 40, "10.0.0.99") == warned);
  CHECK(of("BACKUP", 40, "10.0.0.100") == "live ready OK");
  CHECK(of("MASTER", 60, "10.0.0.100") == "live ready OK");
  CHECK(of("MASTER", 40, "10.0.0.100") == warned);
}

TEST_CASE("health names the second master, and a VIP that keeps moving") {
  CHECK(verdict(page_of("MASTER", R"("second_master":true,"second_master_address":"10.0.0.8")")) ==
        "live unready CRITICAL: VI_1 hears another master: 10.0.0.8");
  CHECK(verdict(page_of("MASTER", R"("flapping":4)")) ==
        "live ready WARNING: VI_1 keeps moving: 4 failovers within 15 minutes");
}

TEST_CASE("a daemon that stops is not ready, and waits for nothing") {
  auto page = page_of("INIT", R"("since":1)");
  page.daemon.stopping = true;
  page.processes.push_back({.name = "checkers", .started = false});
  CHECK(verdict(page) == "live unready OK");
  page.health = HealthLevel::ok;
  CHECK(daemon::headline(page) == "OK, keepalived is stopping");
}

TEST_CASE("a problem of a kind that a later release has added keeps its level and text") {
  CHECK(verdict(status_with(R"("daemon":{"problems":[{"kind":"new","level":"critical","text":"it is new"}]})")) ==
        "live unready CRITICAL: it is new");
}

TEST_CASE("the problems of a process are ordered by kind, and keep their order within one") {
  using enum daemon::ProblemKind;
  base::Problems problems;
  problems.warn(filter_missing, "7");
  problems.warn(script_unusable, "5");
  problems.warn(kernel_error, "2");
  problems.warn(shortage, "4");
  problems.fail(vip_left, "1");
  problems.warn(fifo_refused, "6");
  problems.warn(kernel_error, "3");
  daemon::sort_by_kind(problems.list);
  CHECK(std::ranges::is_sorted(problems.list, {}, &daemon::Problem::text));
}

TEST_CASE("a problem names its instances, and a shared one is listed once") {
  const auto page = test::status_with(R"("time":2000000,"reload":{"file_is_newer":true},"services":[{"quorum":false}],
    "instances":[{"name":"a","state":"MASTER","tracked":[{"name":"x","ok":false}]},
      {"name":"b","state":"MASTER","tracked":[{"name":"y","ok":false},{"name":"x","ok":false}]},
      {"name":"c","state":"FAULT"}])");
  std::vector<std::string> found;
  for (auto problem : daemon::evaluate_health(page, page.time).problems) {
    problem.text.clear();
    const auto json = record::to_json(problem);
    found.emplace_back(base::trimmed(std::string_view{json}.substr(json.find("\"kind")), "\n"));
  }
  CHECK(found == std::vector<std::string>{
                     R"("kind":"fault","instance":"c"})", R"("kind":"quorum_lost"})", R"("kind":"file_changed"})",
                     R"("kind":"check_fails","instance":"a","other_instances":["b"],"subject":"x"})",
                     R"("kind":"check_fails","instance":"b","subject":"y"})"});
}

}  // namespace health_test
