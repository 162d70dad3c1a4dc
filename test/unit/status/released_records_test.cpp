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

daemon::StatusPage page_with(const std::string &instances, const std::string &problems) {
  return record::from_json<daemon::StatusPage>(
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
    CHECK(faults_of_event(R"("text":")" + text + '"') == vrrp::FaultSet{fault});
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

TEST_CASE("a row of the cluster's table stands for a node's problem that the daemon words differently") {
  const auto instance = [](std::string_view state, std::string_view more) {
    return base::format(R"({{"name":"a","state":"{}","addresses":[{{"address":"10.0.0.1/24"}}]{}}})", state, more);
  };
  const auto backup = instance("BACKUP", R"(,"master":{},"tracked":[{"name":"x","ok":false},{"name":"y","ok":false}])");
  const std::vector<ctl::NodeAnswer> nodes{
      {"lb1", page_with(instance("MASTER", ""), "")},
      {"lb2", page_with(backup, R"({"kind":"check_fails","text":"x FIRST","instance":"a","subject":"x"},
                            {"kind":"check_fails","text":"y SECOND","instance":"a","subject":"y"})")}};
  const auto table = ctl::cluster_table(nodes, ctl::join(nodes), {});
  CHECK_THAT(table, !has_substring("FIRST"));
  CHECK_THAT(table, has_substring("SECOND"));
  CHECK(ctl::problems_of(nodes, ctl::join(nodes)).size() == 2);
}

TEST_CASE("a node whose problems name no instance does not look healthy") {
  const auto instance = [](std::string_view state) {
    return base::format(R"({{"name":"a","state":"{}","addresses":[{{"address":"10.0.0.1/24"}}]}})", state);
  };
  const auto old = page_with(instance("FAULT"), R"({"level":"critical","kind":"fault","text":"a is BROKEN"})");
  const std::vector<ctl::NodeAnswer> nodes{{"lb1", page_with(instance("MASTER"), "")}, {"lb2", old}};
  CHECK_THAT(ctl::cluster_table(nodes, ctl::join(nodes), {}), has_substring("BROKEN"));
  const auto problems = ctl::problems_of(nodes, ctl::join(nodes));
  CHECK(std::ranges::count(problems, daemon::HealthLevel::critical, &daemon::Problem::level) == 1);
}

TEST_CASE("doctor lists a problem once that the daemon words differently, and keeps one of a later release") {
  const bool is_later = GENERATE(false, true);
  const auto *problems =
      is_later ? R"({"kind":"fault","text":"broken","instance":"a"},{"kind":"on_fire","text":"hot","instance":"a"})"
               : R"({"kind":"fault","text":"a is broken","instance":"a"})";
  ctl::Evidence evidence{.daemon = {ctl::Presence::answers, page_with(R"({"name":"a","state":"FAULT"})", problems)}};
  evidence.instances.emplace_back().plan.name = "a";
  std::string names;
  for (const auto &cause : ctl::rank_causes(evidence, std::vector<vrrp::Diagnosis>(1))) names += cause.name + " ";
  CHECK(names == (is_later ? "fault other " : "fault "));
}

}  // namespace released_records_test
