#include "daemon/ctl/control/reload_outcome.hpp"

#include "catch.hpp"
#include "daemon/ctl/control/reload_remarks.hpp"
#include "pages.hpp"

namespace reload_outcome_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using ctl::CheckState;
using test::page_of;
using test::status_with;

namespace {

const std::string follows = R"("master":{"address":"10.0.0.1","priority":100})";
const daemon::ChangedChecks script_check{.trackers = {{vrrp::TrackKind::script, "chk"}}};
const daemon::ChangedChecks server_check{.servers = {{"web", "one"}}};

std::string tracking(const std::string &members) { return R"("tracked":[{"name":"chk",)" + members + "}]"; }

daemon::StatusPage director(bool has_quorum, const std::string &server) {
  auto page = status_with(R"("services":[{"service":"web","servers":[{"server":"one",)" + server + "}]}]");
  page.services.front().quorum = has_quorum;
  return page;
}

ctl::ReloadOutcome outcome(const daemon::StatusPage &before, daemon::StatusPage after,
                           const daemon::ChangedChecks &checks = {}, base::Duration elapsed = 0s) {
  after.reload.at = test::now;
  return ctl::evaluate_reload({before}, checks, after, elapsed);
}

}  // namespace

TEST_CASE("a kept verdict is no result of an edited script") {
  const auto [members, state, has_result, is_settled] = GENERATE(table<std::string, CheckState, bool, bool>({
      {R"("ok":null)", CheckState::pending, false, false},
      {R"("ok":true,"unsettled":"untried")", CheckState::pending, false, false},
      {R"("ok":true,"unsettled":"contradicted")", CheckState::failing, true, false},
      {R"("ok":false,"weight":-2,"unsettled":"contradicted")", CheckState::recovering, true, false},
      {R"("ok":false,"weight":-2)", CheckState::failed, true, true},
      {R"("ok":true,"cannot_run":"no such file")", CheckState::not_run, true, true},
      {R"("ok":false,"standby":true)", CheckState::passed, true, true},
      {R"("ok":true)", CheckState::passed, true, true},
  }));
  CAPTURE(members);
  const auto result = outcome(page_of("MASTER"), page_of("MASTER", tracking(members)), script_check);
  CHECK(result.checks.at(0).state == state);
  CHECK(result.has_first_results() == has_result);
  CHECK(result.is_settled() == is_settled);
  CHECK(result.critical.empty());
}

TEST_CASE("a tracked process and a BFD session get time to change") {
  const auto state = [](vrrp::TrackKind kind, bool ok, base::Duration elapsed) {
    auto page = page_of("MASTER");
    page.instances.front().tracked = {{.kind = kind, .name = "chk", .ok = ok}};
    const daemon::ChangedChecks checks{.trackers = {{kind, "chk", kind == vrrp::TrackKind::process ? 3.0 : 0.0}}};
    return outcome(page_of("MASTER"), page, checks, elapsed).checks.at(0).state;
  };
  CHECK(state(vrrp::TrackKind::process, true, 2s) == CheckState::pending);
  CHECK(state(vrrp::TrackKind::process, true, 4s) == CheckState::passed);
  CHECK(state(vrrp::TrackKind::bfd, false, 4s) == CheckState::pending);
  CHECK(state(vrrp::TrackKind::bfd, false, 11s) == CheckState::failed);
}

TEST_CASE("a page from before the reload proves nothing") {
  CHECK_FALSE(ctl::evaluate_reload({page_of("MASTER")}, {}, page_of("MASTER"), 0s).has_first_results());
}

TEST_CASE("only a new critical problem counts, or a changed check that an older one hides") {
  const auto down = page_of("FAULT", R"("faults":["eth1 is down"])");
  const auto failing = tracking(R"("ok":false)");
  CHECK(outcome(page_of("BACKUP", follows), down).critical.size() == 1);
  CHECK(outcome(down, down).critical.empty());
  CHECK(outcome(down, down).still_critical.size() == 1);
  CHECK(outcome(down, page_of("FAULT", R"("group":"G")")).critical.empty());
  CHECK(outcome(page_of("FAULT", failing), page_of("FAULT", failing)).critical.empty());
  CHECK(outcome(down, page_of("FAULT", failing), script_check).critical.size() == 1);
  const std::string maintenance = R"("maintenance":{"by":"root"})";
  CHECK(outcome(page_of("FAULT", maintenance), page_of("FAULT", maintenance + "," + failing), script_check)
            .critical.size() == 1);
}

TEST_CASE("a daemon that stops after the reload is critical, although its check has passed") {
  auto after = page_of("MASTER", tracking(R"("ok":true)"));
  after.daemon.stopping = true;
  CHECK(outcome(page_of("MASTER"), after, script_check).critical.size() == 1);
}

TEST_CASE("a renamed instance keeps its old problems") {
  const auto before = page_of("FAULT");
  auto after = before;
  after.instances.front().name = "web";
  const daemon::ReloadPreview preview{.instances = {{.name = "web", .was = "VI_1"}}};
  CHECK(ctl::evaluate_reload({before, preview}, {}, after, 0s).critical.empty());
  CHECK(ctl::evaluate_reload({before}, {}, after, 0s).critical.size() == 1);
}

TEST_CASE("a backup that has lost its VIPs is critical, and one that waits for an advert is not settled") {
  const auto backup = page_of("BACKUP", follows);
  CHECK(outcome(backup, page_of("BACKUP", follows + R"(,"without_vip":"unexplained")")).critical.size() == 1);
  CHECK_FALSE(outcome(backup, page_of("BACKUP")).is_settled());
  CHECK(outcome({}, page_of("BACKUP")).is_settled());
}

TEST_CASE("the check of a real server is critical only with the quorum") {
  const auto up = director(true, R"("state":"up")");
  const std::string down = R"("state":"down","failed_checks":1)";
  CHECK_FALSE(outcome(up, director(true, R"("unsettled":"untried")"), server_check).has_first_results());
  CHECK_FALSE(outcome(up, director(true, R"("unsettled":"contradicted")"), server_check).is_settled());
  CHECK(outcome(up, director(true, R"("unsettled":"suspended")"), server_check).has(CheckState::not_run));
  CHECK(outcome(up, director(true, down), server_check).critical.empty());
  CHECK(outcome(up, director(false, down), server_check).critical.size() == 1);
  CHECK(outcome(director(false, down), director(false, down), server_check).critical.size() == 1);
  CHECK(outcome(director(false, down), director(false, down)).critical.empty());
}

TEST_CASE("the remarks of a reload are empty if all is well, and do not take unknown for well") {
  const daemon::ReloadPreview preview{.checks = script_check};
  const auto passed = outcome(page_of("MASTER"), page_of("MASTER", tracking(R"("ok":true)")), script_check);
  CHECK(ctl::advert_remarks(preview) + ctl::outcome_remarks(preview, passed) == "");
  CHECK(ctl::outcome_remarks({}, std::nullopt).empty());
  CHECK_THAT(ctl::outcome_remarks(preview, std::nullopt), has_substring("should wait"));
  CHECK_FALSE(ctl::advert_remarks(std::nullopt).empty());
}

TEST_CASE("a thousand failing checks take a few lines") {
  const ctl::ReloadOutcome many{.checks = std::vector(1000, ctl::CheckOutcome{"one", CheckState::failed})};
  CHECK(ctl::check_lines(many).size() == 6);
  CHECK(ctl::check_lines(many).back() == "and 995 more such checks");
}

}  // namespace reload_outcome_test
