#include "catch.hpp"
#include "daemon/ctl/hosts/joint_report.hpp"
#include "daemon/ctl/hosts/merged_events.hpp"
#include "daemon/ctl/hosts/remote_files.hpp"

namespace hosts_test {

using namespace sempervivum;
using namespace std::string_literals;
using Names = std::vector<std::string>;

namespace {

base::IpAddress address(const std::string &text) { return base::IpAddress::parse(text).value(); }

/// A node with the address 10.0.0.NUMBER whose instance is master, and hears nobody.
ctl::NodeExamination master(int number) {
  const ctl::AdvertReport instance{.name = "VI_1",
                                   .interface = "eth0",
                                   .vrid = base::Vrid{51},
                                   .vips = {address("10.0.0.100")},
                                   .state = vrrp::State::master,
                                   .has_vip = true,
                                   .examined = true,
                                   .sources = {address("10.0.0." + std::to_string(number))},
                                   .destinations = {address("224.0.0.18")},
                                   .interval = 1,
                                   .sent = 3,
                                   .vip_answered = true};
  return {"lb" + std::to_string(number),
          ctl::DoctorReport{.seconds = 3.3, .instances = {{instance}}, .complete = true}};
}

ctl::AdvertReport &instance_of(ctl::NodeExamination &node) { return node.report.value().instances.value().front(); }

ctl::NodeExamination deaf_backup(int number) {
  auto node = master(number);
  instance_of(node).state = vrrp::State::fault;
  instance_of(node).has_vip = false;
  instance_of(node).sent = 0;
  return node;
}

Names names_of(const std::vector<ctl::NodeExamination> &nodes) {
  Names names;
  for (const auto &cause : ctl::joint_causes(nodes, {})) names.push_back(cause.finding.name);
  return names;
}

}  // namespace

TEST_CASE("the network is blamed for adverts that leave one node and do not reach the other") {
  const auto causes = ctl::joint_causes(std::vector{master(1), deaf_backup(2)}, {});
  REQUIRE(causes.size() == 1);
  CHECK(causes[0].finding.text ==
        "lb1 sends adverts, and none reaches lb2's eth0: the network between them drops them");
}

TEST_CASE("the network is not blamed without evidence") {
  auto sender = master(1);
  auto receiver = deaf_backup(2);
  SECTION("the adverts arrive") { instance_of(receiver).heard = {address("10.0.0.1")}; }
  SECTION("the receiver has listened for less than two intervals") { instance_of(sender).interval = 2; }
  SECTION("the receiver's link is down") { instance_of(receiver).examined = false; }
  SECTION("the sender has become backup") { instance_of(sender).state = vrrp::State::backup; }
  SECTION("both have the same address") { instance_of(receiver).sources = instance_of(sender).sources; }
  SECTION("the receiver has lost the address to which the adverts are sent") {
    instance_of(sender).destinations = {address("10.0.0.2")};
    instance_of(receiver).has_source = false;
  }
  SECTION("the receiver has an older release") { receiver.report.value().instances.reset(); }
  SECTION("the instances belong to different clusters") { instance_of(receiver).vips = {address("10.0.0.200")}; }
  SECTION("NAT changes both addresses of unicast adverts") {
    instance_of(sender).destinations = {address("198.51.100.2")};
    instance_of(receiver).heard = {address("198.51.100.1")};
  }
  CHECK(names_of({sender, receiver}).empty());
}

TEST_CASE("a wrong unicast peer on a backup is named before the failover") {
  auto sender = master(1);
  auto receiver = deaf_backup(2);
  instance_of(sender).destinations = {address("10.0.0.2")};
  instance_of(receiver).heard = {address("10.0.0.1")};
  instance_of(receiver).destinations = {address("10.0.0.1")};
  CHECK(names_of({sender, receiver}).empty());
  instance_of(receiver).destinations = {address("10.0.0.11")};
  CHECK(names_of({sender, receiver}) == Names{"wrong-unicast-peer"});
  sender.report.value().addresses = {address("10.0.0.11")};
  CHECK(names_of({sender, receiver}).empty());
}

TEST_CASE("a backup that does not list the other backup as a unicast peer is named") {
  auto nodes = std::vector{master(1), deaf_backup(2), deaf_backup(3)};
  instance_of(nodes[0]).destinations = {address("10.0.0.2"), address("10.0.0.3")};
  instance_of(nodes[1]).destinations = {address("10.0.0.1")};
  instance_of(nodes[2]).destinations = {address("10.0.0.1"), address("10.0.0.2")};
  instance_of(nodes[1]).heard = instance_of(nodes[2]).heard = {address("10.0.0.1")};
  const auto causes = ctl::joint_causes(nodes, {});
  REQUIRE(causes.size() == 1);
  CHECK(causes[0].finding.text.starts_with("lb2 sends its adverts to 10.0.0.1, and lb3's eth0 has 10.0.0.3"));
}

TEST_CASE("a node that is cut off from two others is reported once") {
  auto nodes = std::vector{master(1), master(2), deaf_backup(3)};
  instance_of(nodes[0]).vip_answered = false;
  instance_of(nodes[2]).heard = {address("10.0.0.2")};
  SECTION("multicast") {}
  SECTION("unicast, which is not sent without address resolution") {
    instance_of(nodes[0]).destinations = {address("10.0.0.2"), address("10.0.0.3")};
    instance_of(nodes[1]).destinations = {address("10.0.0.1"), address("10.0.0.3")};
    instance_of(nodes[2]).destinations = {address("10.0.0.1"), address("10.0.0.2")};
    instance_of(nodes[0]).sent = 0;
  }
  REQUIRE(names_of(nodes) == Names{"network-is-split"});
  CHECK(ctl::joint_causes(nodes, {}).front().finding.text.starts_with("lb1's eth0 is cut off"));
}

TEST_CASE("a node whose adverts may arrive through NAT is not cut off") {
  auto nodes = std::vector{master(1), master(2), deaf_backup(3)};
  for (auto &node : nodes)
    instance_of(node).destinations = {address("10.0.0.1"), address("10.0.0.2"), address("10.0.0.3")};
  instance_of(nodes[0]).vip_answered = false;
  instance_of(nodes[2]).heard = {address("10.0.0.2"), address("198.51.100.1")};
  CHECK(names_of(nodes) == Names(2, "network-drops-adverts"));
}

TEST_CASE("a node that still gets answers for the VIP is not cut off") {
  auto nodes = std::vector{master(1), master(2), deaf_backup(3)};
  instance_of(nodes[2]).heard = {address("10.0.0.2")};
  CHECK(names_of(nodes) == Names(3, "network-drops-adverts"));
}

TEST_CASE("a cause that many instances share is reported once") {
  auto nodes = std::vector{master(1), deaf_backup(2)};
  for (auto &node : nodes)
    for (int number = 2; number <= 30; ++number) {
      auto another = instance_of(node);
      another.name = "VI_" + std::to_string(number);
      another.vips = {address("10.0.1." + std::to_string(number))};
      node.report.value().instances.value().push_back(another);
    }
  const auto causes = ctl::joint_causes(nodes, {});
  REQUIRE(causes.size() == 1);
  CHECK(causes[0].finding.instance == "VI_1 and 29 more");
}

TEST_CASE("a joint report says that nothing is wrong only if every node was examined and no note explains an outage") {
  auto backup = deaf_backup(2);
  instance_of(backup).heard = {address("10.0.0.1")};
  ctl::JointReport report{.nodes = {master(1), backup}};
  const auto is_well = [&] { return ctl::to_text(report).find("nothing wrong") != std::string::npos; };
  auto &notes = report.nodes[0].report.value().notes;
  notes.push_back({"VI_1", "no peer was heard", "no-peer-heard", true});
  CHECK(is_well());
  SECTION("a note") { notes.push_back({"VI_1", "no service listens", {}, true}); }
  SECTION("a node") { report.nodes.push_back({"lb3", std::nullopt, "cannot be reached"}); }
  CHECK_FALSE(is_well());
}

TEST_CASE("events are merged by time, and those of a node whose clock was set back keep their order") {
  const std::vector<ctl::NodeHistory> histories{
      {"lb1", {{.at = 1, .text = "a"}, {.at = 5, .text = "c"}, {.at = 2, .text = "d"}}},
      {"lb2", {{.at = 3, .text = "b"}, {.at = 6, .text = "e"}}}};
  std::string order;
  for (const auto &one : ctl::merge_events(histories)) order += one.event->text;
  CHECK(order == "abcde");
}

TEST_CASE("only a difference between the nodes' clocks is a reason to warn") {
  CHECK(ctl::clock_warning(std::vector<ctl::NodeHistory>{{"lb1", {}, 60}, {"lb2", {}, 60.2}}).empty());
  CHECK(ctl::clock_warning(std::vector<ctl::NodeHistory>{{"lb1", {}, 0}, {"slow", {}, -1, 1.2}}).empty());
  CHECK(ctl::clock_warning(std::vector<ctl::NodeHistory>{{"lb1", {}, -0.5}, {"lb2", {}, 2}})
            .starts_with("the clock of lb2 is 2.5s ahead of that of lb1"));
}

TEST_CASE("remote files are fetched once, and the answer of sudo replaces a refused one") {
  ctl::RemoteFiles files;
  CHECK(files.glob("/etc/{a,b}/*").empty());
  CHECK(files.fetch_command().find(" '/etc/a/*' '/etc/b/*'") != std::string::npos);
  CHECK_FALSE(files.store("Welcome\n"));
  const auto first = "pattern\0/etc/a/*\0\0file\0/etc/a/1\0 68 69\n 0a\n\0"s;
  REQUIRE(files.store(first + "refused\0/etc/a/2\0\0"s + first + "executable\0/etc/a/2\0\0pattern\0/etc/b/*\0\0"s));
  CHECK(files.glob("/etc/{a,b}/*") == Names{"/etc/a/1", "/etc/a/2"});
  CHECK(files.read("/etc/a/1").value() == "hi\n");
  CHECK(files.read("/etc/a/2").error().kind == parser::FileFailure::Kind::executable);
  CHECK(files.needs_root());
  CHECK(files.fetch_command().empty());
}

}  // namespace hosts_test
