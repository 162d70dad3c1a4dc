#include "vrrp/engine/state_counter.hpp"

#include <vector>

#include "catch.hpp"

namespace state_counter_test {

using namespace sempervivum::vrrp;

TEST_CASE("the summary counts states, masters first") {
  CHECK(to_string(StateCounts{}) == "no instance");
  StateCounts counts{};
  counts[static_cast<std::size_t>(State::init)] = 7;
  counts[static_cast<std::size_t>(State::backup)] = 2;
  CHECK(to_string(counts) == "2 BACKUP");
  counts[static_cast<std::size_t>(State::master)] = 1;
  counts[static_cast<std::size_t>(State::fault)] = 3;
  CHECK(to_string(counts) == "1 MASTER, 2 BACKUP, 3 FAULT");
  CHECK(to_string(counts, {.in_maintenance = 1}) == "1 MASTER, 2 BACKUP, 1 MAINT, 2 FAULT");
  CHECK(to_string(counts, {.in_maintenance = 1, .standbys = 2}) == "1 MASTER, 2 BACKUP, 2 STANDBY, 1 MAINT");
  CHECK(to_string(counts, {.in_maintenance = 4}) == "1 MASTER, 2 BACKUP, 3 MAINT");
}

TEST_CASE("all changes in one turn of the loop cause one report") {
  boost::asio::io_context io;
  std::vector<std::string> lines;
  StateCounter state_counter{io, [&](const std::string &line) { lines.push_back(line); }};
  state_counter.move("VI", State::init, State::backup);
  state_counter.move("VI", State::init, State::backup);
  state_counter.move("VI", State::backup, State::master);
  CHECK(lines.empty());
  io.run();
  CHECK(lines == std::vector<std::string>{"1 MASTER, 1 BACKUP"});
  io.restart();
  state_counter.move("VI", State::master, State::master);
  io.run();
  CHECK(lines.size() == 1);
  io.restart();
  state_counter.move("VI", State::master, State::init);
  state_counter.move("VI", State::backup, State::fault);
  io.run();
  CHECK(lines.back() == "1 FAULT");
}

TEST_CASE("an observer of instances is notified of each change at once") {
  boost::asio::io_context io;
  std::vector<std::pair<std::string, State>> seen;
  StateCounter state_counter{
      io, {}, [&](std::string_view instance, State state) { seen.emplace_back(instance, state); }};
  state_counter.move("A", State::init, State::backup);
  state_counter.move("A", State::backup, State::backup);
  state_counter.move("B", State::backup, State::master);
  CHECK(seen == std::vector<std::pair<std::string, State>>{{"A", State::backup}, {"B", State::master}});
}

}  // namespace state_counter_test
