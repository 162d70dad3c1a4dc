// The texts here are those of releases up to 1.2.0. They stay when today's texts are reworded.
#include "daemon/ctl/common/released_records.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "catch.hpp"
#include "daemon/ctl/doctor/causes.hpp"
#include "daemon/ctl/hosts/cluster.hpp"
#include "status/data.hpp"

namespace released_records_test {

using namespace sempervivum;
using enum vrrp::FaultReason;

namespace {

vrrp::FaultSet faults_of_event(const std::string &members) {
  return ctl::read_event(R"({"at":1,"kind":"fault","name":"VI_1",)" + members + "}").value().fault_reasons.value();
}

/// Returns "kind instance,others subject" for each problem.
std::vector<std::string> identities(const daemon::StatusPage &page) {
  std::vector<std::string> all;
  for (const auto &problem : page.problems) {
    auto text = record::to_text(problem.kind) + " " + problem.instance.value_or("-");
    for (const auto &other : problem.other_instances.value_or(std::vector<std::string>{})) text += "," + other;
    all.push_back(text + " " + problem.subject.value_or("-"));
  }
  return all;
}

daemon::StatusPage page_with(const std::string &instances, const std::string &problems) {
  return ctl::read_status_page(
             base::format(R"({{"time":2000000,"daemon":{{"pid":7,"started":1000}},"instances":[{}],"problems":[{}]}})",
                          instances, problems))
      .value();
}

}  // namespace

TEST_CASE("each released text of a fault yields its reason and subject, alone and in a list") {
  const std::vector<std::pair<std::string, vrrp::Fault>> rows{
      {"interface missing (eth0)", {interface_missing, "eth0"}},
      {"interface down (eth0)", {interface_down, "eth0"}},
      {"no source address (eth0)", {no_source_address, "eth0"}},
      {"source address 10.0.0.1 is not on this host", {source_not_here, "10.0.0.1"}},
      {"no socket (eth0: Too many open files, or so)", {no_socket, "eth0: Too many open files, or so"}},
      {"tracked interface down (eth1)", {tracked_interface_down, "eth1"}},
      {"tracked script failed (chk (web))", {tracked_script_failed, "chk (web)"}},
      {"no unicast peer", {no_unicast_peer, ""}},
      {"no multicast (tun0)", {no_multicast, "tun0"}},
      {"tracked file (load)", {tracked_file, "load"}},
      {"tracked process (nginx)", {tracked_process, "nginx"}},
      {"tracked BFD session down (peer)", {tracked_bfd_down, "peer"}},
      {"maintenance, set by root (login anna)", {maintenance, "root (login anna)"}},
      {"maintenance, ordered by root", {maintenance, "root"}},
      {"no usable auth_hmac key (it has expired)", {no_key, "it has expired"}}};
  std::string list;
  vrrp::FaultSet all;
  for (const auto &[text, fault] : rows) {
    CAPTURE(text);
    CHECK(page_with(R"({"faults":[")" + text + R"("]})", "").instances.at(0).fault_reasons == vrrp::FaultSet{fault});
    list += (list.empty() ? "" : ", ") + text;
    all.push_back(fault);
  }
  CHECK(faults_of_event(R"("text":")" + list + '"') == all);
  CHECK(faults_of_event(R"("text":"fault cleared")").empty());
  CHECK(faults_of_event(R"("text":"on fire")") == vrrp::FaultSet{{other, "on fire"}});
  CHECK(faults_of_event(R"-("text":"tracked file (a), tracked file (long_na")-") ==
        vrrp::FaultSet{{tracked_file, "a"}, {other, "tracked file (long_na"}});
}

TEST_CASE("the text of a record that has reasons is not read, and an unknown reason is kept as another") {
  CHECK(faults_of_event(R"("text":"interface down","fault_reasons":[])").empty());
  CHECK(faults_of_event(R"("text":"fault cleared","fault_reasons":[{"reason":"on_fire","subject":"eth0"}])") ==
        vrrp::FaultSet{{other, "eth0"}});
  CHECK_FALSE(ctl::read_event(R"({"kind":"check","text":"interface down"})").value().fault_reasons);
}

TEST_CASE("the problems of an earlier release get their instances, however they were worded") {
  const auto page = page_with(
      R"({"name":"a","state":"MASTER","tracked":[{"name":"x","ok":false}],"vip_traffic":"service_blocked"},
         {"name":"a2","state":"MASTER","tracked":[{"name":"y","ok":false},{"name":"x","ok":false}]},
         {"name":"b","state":"FAULT","maintenance":{"by":"root","since":1000}},
         {"name":"c","state":"FAULT","maintenance":{"by":"root","since":90000}},
         {"name":"d","state":"FAULT"}, {"name":"f","state":"INIT"})",
      R"({"kind":"fault","text":"d has failed"}, {"kind":"file_changed","text":"newer"},
         {"kind":"vip_blocked","text":"strict mode drops the packets to the VIPs of a"},
         {"kind":"check_fails","text":"x is down"}, {"kind":"check_fails","text":"y is down"},
         {"kind":"maintenance","text":"in another time zone"}, {"kind":"maintenance","text":"and later"},
         {"kind":"waiting","text":"e has heard no master for 40 s"}, {"kind":"waiting","text":"f has been in INIT"})");
  CHECK(identities(page) == std::vector<std::string>{"fault d -", "file_changed - -", "vip_blocked a -",
                                                     "check_fails a,a2 x", "check_fails a2 y", "maintenance b -",
                                                     "maintenance c -", "waiting - -", "waiting f -"});
  CHECK(page.problems.front().text == "d has failed");
}

TEST_CASE("a file that 1.1.0 lists once for several weights shifts no other problem") {
  const auto tracking = [](std::string_view instance, std::string_view file, int weight) {
    return base::format(
        R"({{"name":"{}","state":"MASTER","tracked":[{{"kind":"file","name":"{}","ok":false,"weight":{}}}]}})",
        instance, file, weight);
  };
  const auto page = page_with(tracking("a", "x", -10) + "," + tracking("b", "x", -20) + "," + tracking("c", "y", -10),
                              R"({"kind":"check_fails","text":"x fails"},{"kind":"check_fails","text":"y fails"})");
  CHECK(identities(page) == std::vector<std::string>{"check_fails a,b x", "check_fails c y"});
}

TEST_CASE("a recorded page keeps its problems, and its faults get their reasons") {
  const auto text = test::data_file("status/lb1.json");
  const auto before = record::from_json<daemon::StatusPage>(text).value();
  const auto after = ctl::read_status_page(text).value();
  CHECK(std::ranges::equal(before.problems, after.problems, {}, &daemon::Problem::text, &daemon::Problem::text));
  const auto away = std::ranges::find(after.instances, "AWAY", &vrrp::InstanceStatus::name);
  REQUIRE(away != after.instances.end());
  CHECK(away->fault_reasons == vrrp::FaultSet{{maintenance, "root"}});
}

TEST_CASE("a row of the cluster's table stands for a node's problem that the daemon words differently") {
  const auto instance = [](std::string_view state, std::string_view more) {
    return base::format(R"({{"name":"a","state":"{}","addresses":[{{"address":"10.0.0.1/24"}}]{}}})", state, more);
  };
  const auto backup = instance("BACKUP", R"(,"master":{},"tracked":[{"name":"x","ok":false},{"name":"y","ok":false}])");
  const std::vector<ctl::NodeAnswer> nodes{
      {"lb1", page_with(instance("MASTER", ""), "")},
      {"lb2",
       page_with(backup, R"({"kind":"check_fails","text":"x FIRST"},{"kind":"check_fails","text":"y SECOND"})")}};
  const auto table = ctl::cluster_table(nodes, ctl::join(nodes), {});
  CHECK_THAT(table, !has_substring("FIRST"));
  CHECK_THAT(table, has_substring("SECOND"));
  CHECK(ctl::problems_of(nodes, ctl::join(nodes)).size() == 2);
}

TEST_CASE("doctor lists a problem once that the daemon words differently, and keeps one of a later release") {
  const bool is_later = GENERATE(false, true);
  const auto *problems =
      is_later ? R"({"kind":"fault","text":"broken","instance":"a"},{"kind":"on_fire","text":"hot","instance":"a"})"
               : R"({"kind":"fault","text":"a is broken"})";
  ctl::Evidence evidence{.daemon = {ctl::Presence::answers, page_with(R"({"name":"a","state":"FAULT"})", problems)}};
  evidence.instances.emplace_back().plan.name = "a";
  std::string names;
  for (const auto &cause : ctl::rank_causes(evidence, std::vector<vrrp::Diagnosis>(1))) names += cause.name + " ";
  CHECK(names == (is_later ? "fault other " : "fault "));
}

}  // namespace released_records_test
