#include "daemon/host/left_programs.hpp"

#include "catch.hpp"

namespace left_programs_test {

using namespace sempervivum::daemon;

TEST_CASE("left programs are ended only if the service stays down") {
  struct Row {
    ServiceEnding ending;
    bool ends;
  };
  const auto row = GENERATE(values<Row>({
      {{"stop running", "no", "success", "0"}, true},
      {{"stop running", "always", "success", "0"}, true},
      {{"stop running", "no", "success", "0", true}, false},
      {{"restart running", "no", "success", "0"}, false},
      {{"start waiting", "no", "success", "0"}, false},
      {{"start running", "no", "exit-code", "2"}, true},
      {{"", "no", "success", "0"}, true},
      {{"", "no", "signal", "KILL"}, true},
      {{"", "no", "core-dump", "SEGV"}, false},
      {{"", "always", "success", "0"}, false},
      {{"", "on-success", "success", "0"}, false},
      {{"", "on-failure", "success", "0"}, true},
      {{"", "on-failure", "exit-code", "1"}, false},
      {{"", "on-abnormal", "exit-code", "1"}, true},
      {{"", "on-abort", "signal", "KILL"}, false},
      {{"", "on-abort", "timeout", "KILL"}, true},
  }));
  CAPTURE(row.ending.job, row.ending.restart, row.ending.result);
  CHECK(should_end_programs(row.ending) == row.ends);
}

TEST_CASE("the job and the Restart setting are read from the output of systemctl") {
  const auto ending = read_service_ending("812 keepalived.service restart running", "Restart=always\nDropInPaths=");
  CHECK(ending.job == "restart running");
  CHECK(ending.restart == "always");
  CHECK_FALSE(ending.has_own_kill_mode);
  CHECK(read_service_ending("No jobs running now.", "").job.empty());
}

TEST_CASE("a control group counts only if it has the name of the unit") {
  CHECK(control_group_of("0::/system.slice/a.service\n", "a.service") == "0::/system.slice/a.service");
  CHECK(control_group_of("0::/system.slice/a.service/.control\n", "a.service") == "0::/system.slice/a.service");
  CHECK(control_group_of("2:cpu:/\n1:name=systemd:/a.service\n0::/\n", "a.service") == "1:name=systemd:/a.service");
  CHECK_FALSE(control_group_of("0::/system.slice/data.service\n", "a.service"));
}

}  // namespace left_programs_test
