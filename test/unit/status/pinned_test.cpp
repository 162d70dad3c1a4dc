// The JSON and the metrics of a recorded daemon. Programs read them, so they must not change.
#include <sstream>

#include "catch.hpp"
#include "daemon/status/event.hpp"
#include "daemon/status/metrics.hpp"
#include "status/data.hpp"

namespace pinned_test {

using namespace sempervivum;
using test::data_file;
using test::normalized;

TEST_CASE("a status page keeps its keys, their order and its values") {
  const auto text = data_file(GENERATE("status/lb1.json", "status/lb2.json"));
  daemon::StatusPage page;
  CHECK(record::read(read_json(text), page));
  CHECK(record::to_json(page) == normalized(text));
}

TEST_CASE("an event keeps its keys, their order and its values") {
  std::istringstream lines{data_file("status/lb1.events")};
  for (std::string line; std::getline(lines, line);)
    CHECK(record::to_json(record::from_json<daemon::EventRecord>(line).value()) == normalized(line));
}

TEST_CASE("the metrics of a status page keep their names, labels and values") {
  const auto page = record::from_json<daemon::StatusPage>(normalized(data_file("status/lb1.json")));
  CHECK(daemon::metrics_text(page.value()) == data_file("status/lb1.metrics"));
}

}  // namespace pinned_test
