#include "daemon/parent/event_store.hpp"

#include <string>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace event_store_test {

using namespace sempervivum;
using daemon::EventHistory;

namespace {

/// Runs a daemon that has this many events, and returns its history.
EventHistory run_with_events(const std::string &path, std::size_t count) {
  boost::asio::io_context io;
  EventHistory history;
  daemon::EventStore store{io, {}, path, history};
  for (std::size_t number = 0; number < count; ++number) {
    history.add({.kind = daemon::EventKind::reload, .text = std::to_string(number)});
    store.on_change();
  }
  bool is_flushed = false;
  store.flush([&] { is_flushed = true; });
  while (!is_flushed) REQUIRE(io.run_one() == 1);
  return history;
}

}  // namespace

TEST_CASE("the next daemon has the last events of the earlier ones, and no more than the limit") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("events");
  const auto first = run_with_events(path, 600);
  CHECK(run_with_events(path, 0).lines_after(0) == first.lines_after(0));
  run_with_events(path, 600);
  const auto all = run_with_events(path, 0).after(0);
  REQUIRE(all.size() == EventHistory::max_events);
  CHECK((all.front().text == "200" && all.back().text == "599"));
}

TEST_CASE("a file that cannot be written does not hold up the stop") {
  const test::TemporaryDirectory directory;
  CHECK(run_with_events(directory.path("missing/events"), 1).after(0).size() == 1);
}

TEST_CASE("the events of another boot are dropped, and a damaged line is skipped") {
  EventHistory history;
  history.add({.kind = daemon::EventKind::reload, .text = "reloaded"});
  const auto text = daemon::event_file_text(history, "one") + "{\"id\":";
  EventHistory next;
  daemon::read_event_file(text, "two", next);
  CHECK(next.last() == 0);
  daemon::read_event_file(text, "one", next);
  CHECK(next.lines_after(0) == history.lines_after(0));
}

}  // namespace event_store_test
