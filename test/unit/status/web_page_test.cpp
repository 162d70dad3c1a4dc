#include "daemon/ctl/web/web_page.hpp"

#include "base/format.hpp"
#include "catch.hpp"
#include "daemon/api/health.hpp"
#include "daemon/ctl/web/document.hpp"
#include "status/pages.hpp"
#include "vrrp/driver/fault.hpp"

namespace web_page_test {

using namespace sempervivum;
using ctl::web::for_html;
using daemon::StatusPage;
using test::page_of;
using test::status_with;

namespace {

daemon::HttpAnswer rendered(StatusPage page, const std::vector<daemon::EventRecord> &events = {}) {
  auto health = daemon::evaluate_health(page, page.time);
  page.health = health.level();
  page.live = health.live;
  page.problems = std::move(health.problems);
  return ctl::web::render_page(page, events);
}

/// Returns the text of the body, with one blank between words. Character references stay as they are.
std::string text_of(const daemon::HttpAnswer &answer) {
  std::string text;
  bool in_tag = false;
  for (const char byte : answer.body.substr(answer.body.find("<body>"))) {
    const bool is_blank = in_tag || byte == '<' || byte == '\n' || byte == ' ';
    in_tag = byte == '<' || (in_tag && byte != '>');
    if (byte == ',' && text.ends_with(' ')) text.pop_back();
    if (!is_blank || !text.ends_with(' ')) text += is_blank ? ' ' : byte;
  }
  return text;
}

bool has_in_order(const std::string &text, const std::vector<std::string> &parts) {
  std::size_t at = 0;
  for (const auto &part : parts) at = text.find(part, at);
  return at != std::string::npos;
}

void check_headers_and_refresh(const daemon::HttpAnswer &answer) {
  CHECK(answer.type == "text/html; charset=utf-8");
  CHECK(answer.headers.at("X-Content-Type-Options") == "nosniff");
  for (const char *rule : {"default-src 'none'", "script-src 'none'", "frame-ancestors 'none'"})
    CHECK_THAT(answer.headers.at("Content-Security-Policy"), has_substring(rule));
  CHECK_THAT(answer.body, has_substring(R"(<meta http-equiv="refresh" content="5">)"));
  for (const char *outside : {"<script", "href=", "src=", "url(", "@import", "<form"})
    CHECK_THAT(answer.body, !has_substring(outside));
}

}  // namespace

TEST_CASE("for_html leaves no markup, control character or invalid byte") {
  CHECK(for_html("web-1 é") == "web-1 é");
  CHECK(for_html(R"(<a b="c">&)") == "&lt;a b=&quot;c&quot;&gt;&amp;");
  CHECK(for_html(std::string_view{"a\0\x1b\n\x7f", 5}) == R"(a\x00\x1b\x0a\x7f)");
  CHECK(for_html("\xff\xc3") == R"(\xff\xc3)");
  CHECK(for_html("\xe2\x80\xa8") == R"(\xe2\x80\xa8)");
}

TEST_CASE("the web page shows the health line, the instances, their checks and the real servers") {
  const auto answer = rendered(status_with(R"("node":"lb1","time":2000000,"instances":[
    {"name":"site","interface":"eth0","vrid":51,"state":"BACKUP","since":1999808,"priority":{"base":90,"effective":70},
     "master":{"address":"10.0.0.7","priority":100},"addresses":[{"address":"10.0.0.100/24"}],
     "tracked":[{"name":"good","ok":true},{"name":"bad","ok":false},{"name":"new"}]}],
    "services":[{"service":"web","title":"10.0.0.100:80","protocol":"tcp","scheduler":"wrr","servers":[
     {"title":"10.0.1.1:80","state":"up","weight":3,"active":17,"since":1999940},
     {"title":"10.0.1.2:80","state":"down","weight":1}]}])"));
  CHECK(answer.status == 200);
  check_headers_and_refresh(answer);
  CHECK_THAT(answer.body, has_substring("<title>lb1: WARNING</title>"));
  const auto text = text_of(answer);
  for (const char *part : {"WARNING, bad fails, and 1 more WARNING: 1 of 2 servers of web is down",
                           "site eth0, VRID 51 10.0.0.100/24 BACKUP for 3m12s 10.0.0.7 priority 100, own 70",
                           "bad FAILS new has no result good OK", "1d ago 4h 30m 2m now",
                           "BACKUP 3m12s, unknown 23h56m", "MASTER BACKUP FAULT MAINT unknown",
                           "10.0.0.100:80 tcp wrr up quorum 1 10.0.1.2:80 down 1 - - 10.0.1.1:80 up 3 17 1m"})
    CHECK_THAT(text, has_substring(part));
}

TEST_CASE("a check that cannot run is not shown as OK") {
  const auto text = text_of(rendered(status_with(R"("time":2000000,"instances":[{"name":"site","state":"MASTER",
    "tracked":[{"name":"web","ok":true,"cannot_run":"/secret is missing"}]}])")));
  CHECK_THAT(text, has_substring("web CANNOT RUN") && !has_substring("web OK") && !has_substring("/secret"));
}

TEST_CASE("every name on the web page stays text") {
  const auto answer = rendered(status_with(R"("node":"<x>","time":2000000,"instances":[
    {"name":"<x>{}","interface":"<x>","state":"FAULT","group":"<x>","tracked":[{"name":"<x>","ok":false},{"name":"<x>"},
     {"name":"<x>","ok":true}]}],
    "services":[{"service":"<x>","protocol":"<x>","scheduler":"<x>","quorum":false,"servers":[{"server":"<x>"}]}])"));
  CHECK_THAT(answer.body, !has_substring("<x"));
  CHECK_THAT(text_of(answer), has_substring("CRITICAL: &lt;x&gt;{} is in fault with its sync group &lt;x&gt;"));
}

TEST_CASE("the web page shows none of the free texts of the status and the events") {
  auto page = status_with(R"("time":2000000,"daemon":{"config_file":"/SECRET","config_id":"SECRET"},
    "reload":{"errors":1,"delayed_by":"SECRET","unused_scripts":[{"path":"/SECRET","why":"SECRET"},
      {"path":"/SECRET","why":"SECRET","tracker":"/SECRET"}]},
    "processes":[{"name":"vrrp","problems":[{"text":"SECRET","kind":"notify_failed"},{"text":"SECRET 2","kind":"future"}]}],
    "instances":[
     {"name":"a","state":"FAULT","why":"SECRET","dropped_trackers":["/SECRET"],
      "tracked":[{"name":"chk","ok":false,"why":"SECRET","cannot_run":"SECRET"}]},
     {"name":"b","state":"FAULT","maintenance":{"by":"SECRET"},"faults":["SECRET"]},
     {"name":"c","state":"BACKUP","held":{"by":"SECRET"},"heard":[{"address":"10.0.0.1","rejected":"SECRET"}]},
     {"name":"d","state":"MASTER","refused":["SECRET 3"],"findings":[{"text":"SECRET","help":"SECRET"},
      {"level":"warning","text":"SECRET"}]}],
    "services":[{"service":"web","servers":[{"state":"off","why":"SECRET","order":{"state":"off","by":"SECRET"}}]}])");
  page.instances[0].faults = {"SECRET"};
  page.instances[0].fault_reasons = {{vrrp::FaultReason::no_key, "/SECRET"},
                                     {vrrp::FaultReason::source_not_here, "SECRET"},
                                     {vrrp::FaultReason::other, "SECRET"}};
  const auto answer = rendered(page, {{.kind = daemon::EventKind::fault, .name = "a", .text = "SECRET"}});
  CHECK_THAT(answer.body, !has_substring("SECRET"));
  CHECK_THAT(answer.body, !has_substring("keepalivedctl"));
  for (const char *part : {"a is in fault: source address is not on this host, no usable auth_hmac key",
                           "d: split brain", "notify failed", "a problem of another kind", "kernel error"})
    CHECK_THAT(text_of(answer), has_substring(part));
}

TEST_CASE("the web page shows planned work as MAINT") {
  const auto text = text_of(rendered(page_of("FAULT", R"("since":1999940,"maintenance":{"since":1999940})")));
  for (const char *part : {"WARNING, VI_1: maintenance", "1 MAINT", "MAINT for 1m", "MAINT 1m, unknown 23h59m"})
    CHECK_THAT(text, has_substring(part));
}

TEST_CASE("among a thousand instances and many services, those with problems come first") {
  StatusPage page{.time = test::now};
  for (int number = 0; number < 1000; ++number) {
    page.instances.push_back({.name = base::format("VI_{}_", number), .state = vrrp::State::master});
    page.services.push_back({.service = base::format("web_{}_", number), .servers = {{.server = "one"}}});
  }
  page.instances[500].maintenance.emplace();
  page.instances[700].tracked.push_back({.name = "chk", .ok = false});
  page.instances[999].state = vrrp::State::fault;
  page.services[600].servers[0].state = daemon::ServerState::down;
  page.services[800].quorum = false;
  const auto text = text_of(rendered(page));
  CHECK(has_in_order(
      text.substr(text.find("Instances with problems")),
      {"VI_999_", "VI_700_", "VI_500_", "web_800_", "web_600_", "VI_0_", "VI_998_", "web_0_", "web_999_"}));
}

TEST_CASE("the list of problems on the web page is bounded") {
  StatusPage page{.time = test::now};
  for (int number = 0; number < 100; ++number)
    page.instances.push_back({.name = std::to_string(number), .state = vrrp::State::fault});
  CHECK_THAT(text_of(rendered(page)), has_substring("CRITICAL: 7 is in fault and 92 more"));
}

TEST_CASE("the web page has status 503 and still refreshes while the daemon is absent or hangs") {
  using Kind = ctl::Reply::Kind;
  const auto absent = [](Kind kind) { return ctl::web::render_absence("lb1", kind, test::now); };
  const std::vector<std::pair<daemon::HttpAnswer, std::string>> cases{
      {absent(Kind::no_listener), "UNKNOWN, keepalived is not running"},
      {absent(Kind::forbidden), "UNKNOWN, the metrics service has no permission"},
      {absent(Kind::timed_out), "UNKNOWN, keepalived does not answer"},
      {rendered(status_with(R"("processes":[{"name":"vrrp","pid":7,"silent_for":3}])")),
       "CRITICAL, the vrrp process (7) has not answered for 3 s"}};
  for (const auto &[answer, line] : cases) {
    CHECK(answer.status == 503);
    check_headers_and_refresh(answer);
    CHECK_THAT(text_of(answer), has_substring(line));
  }
}

TEST_CASE("the page shows the sorry server, and says in fixed words why a server is down") {
  const auto text = text_of(rendered(status_with(R"("services":[{"service":"S","quorum":false,"servers":[
    {"server":"a","state":"down","why":"private","failure":{"kind":"status","code":503}},
    {"server":"b","state":"down","failure":{"kind":"refused"}},
    {"server":"c","state":"down","why":"private"}],"sorry_server":{"server":"z","weight":1}}])")));
  CHECK(has_in_order(text, {"z sorry server in use sorry 1", "a status 503 down", "b refused down", "c down"}));
  CHECK(text.find("private") == std::string::npos);
}

}  // namespace web_page_test
