#include <boost/json.hpp>

#include "catch.hpp"
#include "daemon/ctl/control/reload_preview.hpp"
#include "daemon/parent/changed_settings.hpp"
#include "daemon/tools/trial_command.hpp"
#include "pages.hpp"

namespace preview_test {

using namespace sempervivum;
using test::page_with;

namespace {

using Texts = std::vector<std::string>;

std::string instance(const std::string &change, const std::string &live) {
  const auto page = record::from_json<daemon::StatusPage>(R"({"instances":[{"name":"VI_1",)" + live + "}]}");
  const auto preview = record::from_json<daemon::ReloadPreview>(
      R"({"changes":1,"instance_count":2,"instances":[{"name":"VI_1","was":"VI_1","keeps_peers":true,)" + change +
      "}]}");
  const auto text = ctl::preview_text(preview.value(), page.value());
  return text.substr(0, text.find('\n'));
}

const std::string master = R"("state":"MASTER","priority":{"effective":100})";
const std::string backup =
    R"("state":"BACKUP","priority":{"effective":90},"master":{"address":"10.0.0.7","priority":100})";

}  // namespace

TEST_CASE("a priority change predicts the master as far as it is known") {
  const std::string more = R"("change":"changed","preempts":true,"priority":[100,110])";
  CHECK(instance(more, master) == "VI_1  priority 100 -> 110: stays master, nothing is sent");
  CHECK(instance(more, backup) == "VI_1  priority 100 -> 110: stays backup");
  CHECK(instance(R"("change":"changed","preempts":true,"priority":[100,120])", backup) ==
        "VI_1  priority 100 -> 120: takes over from 10.0.0.7 (100)");
  CHECK(instance(R"("change":"changed","preempts":false,"priority":[100,120])", backup) ==
        "VI_1  priority 100 -> 120: stays backup");
  CHECK(instance(R"("change":"changed","priority":[100,90])", master) ==
        "VI_1  priority 100 -> 90: stays master unless a backup has a higher priority");
}

TEST_CASE("a daemon that does not examine its peers causes no warning of a split brain") {
  const auto warns = [](const std::string &keys) {
    const auto preview = record::from_json<daemon::ReloadPreview>(
        R"({"changes":1,"instances":[{"name":"VI_1","was":"VI_1","priority":[100,110])" + keys + "}]}");
    return ctl::preview_text(preview.value(), {}).find("split brain") != std::string::npos;
  };
  CHECK_FALSE(warns(""));
  CHECK(warns(R"(,"keeps_peers":null)"));
  CHECK(warns(R"(,"keeps_peers":false)"));
}

TEST_CASE("the preview announces address changes only on a master") {
  const std::string gone = R"("change":"removed","lost_addresses":["10.0.0.1/24"])";
  CHECK(instance(gone, master) == "VI_1  is removed: resigns and releases 10.0.0.1/24");
  CHECK(instance(gone, backup) == "VI_1  is removed: nothing moves, it is BACKUP");
  CHECK(instance(R"("change":"changed","new_addresses":["10.0.0.2/24"])", backup) == "VI_1  10.0.0.2/24 is added");
}

TEST_CASE("a preview without changes says that nothing changes") {
  CHECK(ctl::preview_text({.changes = 0}, {}) == "nothing changes\n");
  CHECK(ctl::preview_text({}, {}) == "nothing changes\n");
}

TEST_CASE("settings are compared keyword by keyword, and secrets are not shown") {
  const auto before =
      page_with(R"("advert_int":1,"nopreempt":true,"auth_pass":"a","script":"\"/x secret\"","same":[1])");
  const auto after = page_with(R"("advert_int":2,"auth_pass":"b","script":"\"/y secret\"","same":[1],"debug":3)");
  CHECK(daemon::changed_settings(before, after) ==
        Texts{"advert_int 1 -> 2", "nopreempt is removed", "auth_pass changes", "script changes", "debug 3 is new"});
}

TEST_CASE("a fraction is shown without an exponent") {
  CHECK(daemon::changed_settings(page_with(R"("advert_int":1,"interval":0.000001)"),
                                 page_with(R"("advert_int":0.5,"interval":2.5)")) ==
        Texts{"advert_int 1 -> 0.5", "interval 0.000001 -> 2.5"});
}

TEST_CASE("the schema says which settings are secret, not their names") {
  CHECK(daemon::changed_settings(page_with(R"("payload":"5e5a","active_key":1)"),
                                 page_with(R"("payload":"5e5b","active_key":2)")) ==
        Texts{"payload changes", "active_key 1 -> 2"});
}

TEST_CASE("the preview matches configuration blocks by name") {
  const auto before =
      page_with(R"("router_id":"a","vrrp_script":[{"NAME":"chk","interval":2},{"NAME":"old"}],"but":[{"NAME":"x"}])");
  const auto after = page_with(R"("router_id":"b","vrrp_script":[{"NAME":"new"},{"NAME":"chk","interval":3}])");
  CHECK(daemon::changed_blocks(before, after, {"but"}) == Texts{"vrrp_script chk: interval 2 -> 3",
                                                                "vrrp_script old is removed", "vrrp_script new is new",
                                                                "global_defs: router_id a -> b"});
  CHECK(daemon::changed_blocks(before, before, {}).empty());
}

TEST_CASE("the trial output hides possible passwords") {
  checkers::CheckPlan plan;
  plan.probe = checkers::HttpProbe{};
  plan.verdict.retry = 0;
  checkers::Trial trial;
  trial.dialogue = {
      {true, "GET /a?key=open sesame HTTP/1.0\r\nAuthorization: sesame\r\n\r\n"},
      {false, "HTTP/1.0 302 Moved\r\nLocation: http://u:sesame@b/?token=sesame\r\nset-cookie: sesame\r\n\r\n\x1b[2J"}};
  trial.outcome = checkers::bad("status 302 (url /a?...)");
  const daemon::Trials trials{"S", "A", {{&plan, trial}}};
  const auto text = daemon::trial_text(trials);
  CHECK(text.find("sesame") == std::string::npos);
  CHECK(text.find('\x1b') == std::string::npos);
  CHECK(text.find("  > GET /a?... HTTP/1.0\n  > Authorization: ...\n  >") != std::string::npos);
  CHECK(text.find("fails after 0.000 s: status 302 (url /a?...)\nA of S: down\n") != std::string::npos);
  CHECK(daemon::trial_json(trials).find("sesame") == std::string::npos);
  CHECK_FALSE(trials.up());
}

}  // namespace preview_test
