// The JSON and the metrics of a recorded daemon. Programs read them, so they must not change.
#include <algorithm>
#include <sstream>

#include "catch.hpp"
#include "daemon/api/event.hpp"
#include "daemon/api/metrics.hpp"
#include "status/data.hpp"

namespace pinned_test {

using namespace sempervivum;
using test::data_file;
using test::normalized;

namespace {

/// Returns `later` without the keys that it has after those of `earlier`, at any depth.
boost::json::value without_new_keys(boost::json::value later, const boost::json::value &earlier) {
  if (later.is_array() && earlier.is_array())
    for (std::size_t at = 0; at < std::min(later.get_array().size(), earlier.get_array().size()); ++at)
      later.at(at) = without_new_keys(later.at(at), earlier.at(at));
  if (!later.is_object() || !earlier.is_object()) return later;
  boost::json::object kept;
  for (const auto &[key, value] : later.get_object())
    if (kept.size() < earlier.get_object().size()) kept[key] = without_new_keys(value, earlier.at(key));
  return kept;
}

}  // namespace

TEST_CASE("a status page keeps its keys, their order and its values") {
  const auto text = data_file(GENERATE("status/lb1.json", "status/lb2.json"));
  daemon::StatusPage page;
  CHECK(record::read(read_json(text), page));
  CHECK(record::to_json(without_new_keys(read_json(record::to_json(page)), read_json(text))) == normalized(text));
}

TEST_CASE("an event keeps its keys, their order and its values") {
  std::istringstream lines{data_file("status/lb1.events")};
  for (std::string line; std::getline(lines, line);)
    CHECK(record::to_json(record::from_json<daemon::EventRecord>(line).value()) == normalized(line));
}

TEST_CASE("the metrics of a status page keep their names, labels and values") {
  const auto page = record::from_json<daemon::StatusPage>(normalized(data_file("status/lb1.json")));
  const auto metrics = "\n" + daemon::metrics_text(page.value());
  std::istringstream lines{data_file("status/lb1.metrics")};
  for (std::string line; std::getline(lines, line);) CHECK_THAT(metrics, has_substring("\n" + line + "\n"));
}

}  // namespace pinned_test
