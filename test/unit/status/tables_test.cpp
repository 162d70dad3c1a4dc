#include "daemon/ctl/common/tables.hpp"

#include "catch.hpp"
#include "status/pages.hpp"

namespace tables_test {

using namespace sempervivum;
using ctl::duration_text;
using ctl::instance_table;
using test::status_with;

namespace {

const auto backup = status_with(R"("time":2000000,"instances":[
  {"name":"VI_1","interface":"eth0","vrid":51,"state":"BACKUP","since":1999808,
   "priority":{"base":90,"effective":70},"master":{"address":"10.0.0.7","priority":100},
   "addresses":[{"address":"10.0.0.100/24","present":false}],"source":"10.0.0.8",
   "tracked":[{"name":"chk","ok":false,"since":1999808,"why":"exit status 1"}],
   "peers":["10.0.0.7","10.0.0.9"],
   "heard":[{"address":"10.0.0.7","at":1999999.6},{"address":"10.0.0.5","at":1999990,"rejected":"wrong password"}],
   "refused":["10.0.0.101/24 on eth0: Permission denied"]}])");

std::string many(std::size_t masters) {
  std::string text =
      R"x("time":2000000,"instances":[{"name":"odd","state":"FAULT","faults":["interface down (eth1)"]})x";
  for (std::size_t at = 0; at < masters; ++at) text += R"(,{"name":"VI","state":"MASTER","since":1996400})";
  return text + "]";
}

}  // namespace

TEST_CASE("a row shows the master, with the problems below it") {
  CHECK(instance_table(backup, {}) ==
        "NAME  INTERFACE  VRID  STATE   PRIORITY    SINCE  MASTER          ADDRESSES\n"
        "VI_1  eth0       51    BACKUP  70 (90-20)  3m12s  10.0.0.7 (100)  10.0.0.100/24\n"
        "      chk fails for 3m12s: exit status 1\n"
        "      10.0.0.101/24 on eth0: Permission denied\n"
        "      drops the adverts of 10.0.0.5: wrong password, 10s ago\n");
}

TEST_CASE("the exit status of a failing script, and not its text, decides whether 'try' is suggested") {
  const auto suggests_try = [](const std::string &members) {
    const auto page =
        status_with(R"("instances":[{"name":"VI_1","tracked":[{"name":"chk","ok":false,)" + members + "}]}]");
    const auto table = instance_table(page, {});
    REQUIRE(table.find("chk fails: ") != std::string::npos);
    return table.find("'keepalivedctl try chk' shows more") != std::string::npos;
  };
  CHECK(suggests_try(R"("why":"reworded","exit_status":126)"));
  CHECK(suggests_try(R"("why":"reworded","exit_status":127)"));
  CHECK_FALSE(suggests_try(R"("why":"exit status 1","exit_status":1)"));
  // An earlier release sends only the text.
  CHECK_FALSE(suggests_try(R"("why":"exit status 127")"));
}

TEST_CASE("a selected instance also shows its source address and its peers") {
  CHECK(instance_table(backup, {.all = true}) == instance_table(backup, {.only = {"VI_1"}}));
  CHECK(instance_table(backup, {.all = true}) ==
        "NAME  INTERFACE  VRID  STATE   PRIORITY    SINCE  MASTER          ADDRESSES      SOURCE    HEARD\n"
        "VI_1  eth0       51    BACKUP  70 (90-20)  3m12s  10.0.0.7 (100)  10.0.0.100/24  10.0.0.8  "
        "10.0.0.7 0.4s ago, 10.0.0.5 10s ago (wrong password), 10.0.0.9 silent (as a backup is)\n"
        "      chk fails for 3m12s: exit status 1\n"
        "      10.0.0.101/24 on eth0: Permission denied\n"
        "      drops the adverts of 10.0.0.5: wrong password, 10s ago\n");
}

TEST_CASE("CSV has no headings or notes, and has timestamps instead of durations") {
  const auto text = instance_table(backup, {.csv = true});
  CHECK(text.starts_with("VI_1,eth0,51,BACKUP,70,1999808.000,10.0.0.7,10.0.0.100/24,10.0.0.8,\""));
  CHECK(ctl::csv({{{"a,b", "say \"x\"", "c"}}}) == "\"a,b\",\"say \"\"x\"\"\",c\n");
}

TEST_CASE("with many instances, those in the most common state are only counted") {
  const auto brief = instance_table(status_with(many(39)), {});
  CHECK(brief.find("odd") != std::string::npos);
  CHECK(brief.find("VI ") == std::string::npos);
  CHECK(brief.ends_with("39 more are MASTER, for 1h or longer (-a lists them)\n"));
  CHECK(instance_table(status_with(many(39)), {.all = true}).find("more are") == std::string::npos);
  CHECK(instance_table(status_with(many(19)), {}).find("more are") == std::string::npos);
}

TEST_CASE("instances are chosen by name and by address") {
  CHECK_FALSE(instance_table(backup, {.only = {"VI_1"}}).empty());
  CHECK_FALSE(instance_table(backup, {.only = {"10.0.0.100"}}).empty());
  CHECK(instance_table(backup, {.only = {"VI_9"}}).empty());
}

TEST_CASE("a duration is printed with at most two units") {
  CHECK(duration_text(0.42) == "0.4s");
  CHECK(duration_text(-3) == "0.0s");
  CHECK(duration_text(59.9) == "59s");
  CHECK(duration_text(192) == "3m12s");
  CHECK(duration_text(12.0 * 86400 + 4 * 3600 + 59) == "12d4h");
  CHECK(duration_text(3600) == "1h");
}

TEST_CASE("real servers are listed below their service") {
  const auto page = status_with(R"("time":2000000,"services":[{"service":"[10.0.0.1]:tcp:443","quorum":true,"servers":[
    {"server":"[10.0.1.11]:tcp:443","state":"up","weight":10,"active":812,"title":"10.0.1.11:443","since":1996400},
    {"server":"[10.0.1.12]:tcp:443","state":"down","weight":10,"active":null,"why":"TCP_CHECK: Connection refused"}],
    "title":"10.0.0.1:443","needs":1,"scheduler":"wrr","protocol":"tcp"}])");
  CHECK(ctl::server_table(page, {}) ==
        "SERVICE / SERVER       STATE  WEIGHT  ACTIVE  SINCE  WHY\n"
        "10.0.0.1:443 tcp wrr   up     10      812            quorum 1\n"
        "  10.0.1.11:443        up     10      812     1h\n"
        "  [10.0.1.12]:tcp:443  down   10      -       -      TCP_CHECK: Connection refused\n");
  CHECK(ctl::server_table(page, {.csv = true}) ==
        "[10.0.0.1]:tcp:443,[10.0.1.11]:tcp:443,up,10,812,1996400.000,\n"
        "[10.0.0.1]:tcp:443,[10.0.1.12]:tcp:443,down,10,-,-,TCP_CHECK: Connection refused\n");
}

TEST_CASE("the table of servers shows what is missing or not checked, and CSV keeps its values") {
  const auto page = test::status_with(R"("services":[
    {"service":"S","servers":[{"server":"a","weight":1,"not_checked":{"why":"TCP_CHECK: no socket"}}]},
    {"service":"T","servers":[{"server":"b","foreign":{"change":"removed"}}]},
    {"service":"U","missing":true,"refused":"add it"}])");
  CHECK(ctl::server_table(page, {}) ==
        "SERVICE / SERVER  STATE        WEIGHT  ACTIVE  SINCE  WHY\n"
        "S                 up           1       -              quorum 1\n"
        "  a               not checked  1       -       -      TCP_CHECK: no socket\n"
        "T                 empty        0       -              quorum 1\n"
        "  b               missing      0       -       -\n"
        "U                 missing      -       -              quorum 1; IPVS refuses to add it\n");
  CHECK(ctl::server_table(page, {.csv = true}) == "S,a,up,1,-,-,\nT,b,up,0,-,-,\n");
}

TEST_CASE("maintenance is shown as MAINT with the master that is heard, except in CSV") {
  const auto page = status_with(R"("time":2000000,"instances":[
    {"name":"A","interface":"eth0","vrid":51,"state":"FAULT","priority":{"base":90,"effective":90},
     "maintenance":{"by":"root"},"heard_master":{"address":"10.0.0.7","priority":100}},
    {"name":"B","interface":"eth0","vrid":52,"state":"FAULT","priority":{"base":90,"effective":90}}])");
  CHECK(instance_table(page, {}) ==
        "NAME  INTERFACE  VRID  STATE  PRIORITY  SINCE  MASTER          ADDRESSES\n"
        "A     eth0       51    MAINT  90        -      10.0.0.7 (100)  -\n"
        "B     eth0       52    FAULT  90        -      -               -\n");
  CHECK(instance_table(page, {.csv = true, .only = {"A"}}) == "A,eth0,51,FAULT,90,-,-,-,-,-\n");
}

TEST_CASE("a cell that begins like a formula stays text in CSV") {
  CHECK(ctl::csv({{{"=1+1", "+a", "-1+1", "@a", "\t=a", "=f(1,2)"}}}) == "'=1+1,'+a,'-1+1,'@a,'\t=a,\"'=f(1,2)\"\n");
  CHECK(ctl::csv({{{"-", "-20", "-0.5", "", "a=b"}}}) == "-,-20,-0.5,,a=b\n");
}

}  // namespace tables_test
