#include "checkers/plan/group_marks.hpp"

#include "catch.hpp"
#include "checkers/plans.hpp"

namespace group_marks_test {

using namespace sempervivum;
using namespace sempervivum::checkers;

namespace {

using Lines = std::vector<std::string>;

parser::Config config_of(const std::string &blocks, const std::string &settings = "nftables_ipvs") {
  parser::MemoryFiles files{{{"main.conf", "global_defs {\n" + settings + "\n}\n" + blocks}}};
  parser::LoadOptions options;
  options.source.file = "main.conf";
  return parser::load(options, files).config;
}

std::string service(const std::string &name, const std::string &lines = "protocol TCP") {
  return base::format("virtual_server {} {{\n lb_algo rr\n{}\n real_server 10.0.0.1 80 {{\n }}\n}}\n", name, lines);
}

std::string group(const std::string &name, const std::string &entries, const std::string &lines = "protocol TCP") {
  return base::format("virtual_server_group {} {{\n{}\n}}\n", name, entries) + service("group " + name, lines);
}

/// Applies one file after another, as reloads do.
struct Director {
  Lines services(const parser::Config &config) {
    auto plan = make_plan(config, test::as_written);
    rules = marks.apply(config, plan);
    Lines lines;
    for (const auto &planned : plan.services)
      for (const auto &entry : planned.entries) lines.push_back(test::to_text(entry));
    return lines;
  }

  GroupMarks marks;
  netlink::MarkRules rules;
};

const std::string first = group("first", "192.0.2.1-3 80\n192.0.2.1 443");
const std::string second = group("second", "192.0.2.9 80");
const std::string third = group("third", "192.0.2.10 80");

}  // namespace

TEST_CASE("each group and protocol gets the next mark, in the order of the virtual servers") {
  Director director;
  CHECK(director.services(config_of(first + second + service("group first", "protocol UDP"))) ==
        Lines{"-A -f 1000 -s rr", "-A -f 1001 -s rr", "-A -f 1002 -s rr"});
  CHECK(director.rules.marks.size() == 5);
}

TEST_CASE("the families of a group share its mark, and port 0 makes both persistent") {
  CHECK(Director{}.services(config_of(group("both", "2001:db8::1 80\n192.0.2.1", "protocol TCP\nlb_kind TUN"))) ==
        Lines{"-A -f 1000 -s rr -p 360 -6", "-A -f 1000 -s rr -p 360"});
}

TEST_CASE("a group with an fwmark entry gets no mark, and no group gets a mark that the file names") {
  CHECK(Director{}.services(config_of(group("given", "192.0.2.1 80\nfwmark 1000") + second)) ==
        Lines{"-A -t 192.0.2.1:80 -s rr", "-A -f 1000 -s rr", "-A -f 1001 -s rr"});
  Director director;
  director.services(config_of(second));
  CHECK(director.services(config_of(second + service("fwmark 1000", ""))) ==
        Lines{"-A -f 1001 -s rr", "-A -f 1000 -s rr"});
}

TEST_CASE("a reload keeps the marks, and does not give out that of a removed group") {
  Director director;
  director.services(config_of(first + second));
  CHECK(director.services(config_of(third + first)) == Lines{"-A -f 1002 -s rr", "-A -f 1000 -s rr"});
}

TEST_CASE("the mark after the highest is 1") {
  CHECK(Director{}.services(config_of(first + second, "nftables_ipvs\nnftables_ipvs_start_fwmark 4294967295")) ==
        Lines{"-A -f 4294967295 -s rr", "-A -f 1 -s rr"});
}

TEST_CASE("an address of two groups belongs to the first, also when the marks are adopted") {
  const auto config =
      config_of(second + group("wider", "192.0.2.9-10 80"), "nftables_ipvs\nnftables_ipvs_start_fwmark 7");
  Director before;
  before.services(config_of(first));
  const auto services = before.services(config);
  CHECK(before.rules.marks.begin()->second == 1001);
  Director after;
  after.marks.adopt(config, make_plan(config, test::as_written), before.rules.marks);
  CHECK(after.services(config) == services);
}

TEST_CASE("nftables_ipvs resets the settings before it") {
  const auto settings =
      mark_settings(config_of("", "nftables_ipvs_start_fwmark 7\nnftables_ipvs_priority 5\nnftables_ipvs"));
  CHECK(settings.first_mark == 1000);
  CHECK(settings.priority == -1);
}

TEST_CASE("the marks are never in the table of the VRRP process") {
  CHECK(mark_settings(config_of("", "nftables_ipvs keepalived")).table == "keepalived_ipvs");
  CHECK(mark_settings(config_of("", "nftables own\nnftables_ipvs own")).table == "own_ipvs");
}

TEST_CASE("a range gets the addresses that no earlier group has") {
  Director director;
  director.services(config_of(group("a", "10.0.0.0-3 80\n10.1.0.0/16 80\n10.2.0.0 443") + group("b", "10.0.0.0/8 80") +
                              group("c", "10.0.0.2-9 80")));
  Lines lines;
  for (const auto &[range, mark] : director.rules.marks)
    lines.push_back(base::format("{}-{} {} {}", range.first.to_string(), range.last.to_string(), range.port, mark));
  CHECK(lines == Lines{"10.0.0.0-10.0.0.3 80 1000", "10.0.0.4-10.0.255.255 80 1001", "10.1.0.0-10.1.255.255 80 1000",
                       "10.2.0.0-10.255.255.255 80 1001", "10.2.0.0-10.2.0.0 443 1000"});
}

}  // namespace group_marks_test
