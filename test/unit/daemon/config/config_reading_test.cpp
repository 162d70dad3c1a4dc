#include "daemon/config/config_reading.hpp"

#include <catch2/catch.hpp>
#include <latch>
#include <stdexcept>

namespace config_reading_test {

using namespace sempervivum;
using namespace sempervivum::daemon;

namespace {

ConfigReading::Result read_by(const ConfigReading::Load &load, base::Duration limit) {
  boost::asio::io_context loop;
  ConfigReading::Result found = base::unexpected(std::string{"nobody was told"});
  ConfigReading reading{loop, [&](ConfigReading::Result result) { found = std::move(result); }};
  REQUIRE(reading.begin(load, limit));
  loop.run();
  return found;
}

TEST_CASE("A configuration that is read beside the loop arrives") {
  const auto found = read_by(
      [] {
        LoadedConfiguration loaded;
        loaded.lines.push_back({base::Severity::info, "read"});
        return loaded;
      },
      std::chrono::minutes{1});
  REQUIRE(found);
  CHECK(found->lines.at(0).text == "read");
}

TEST_CASE("A reading that fails says why") {
  const auto found =
      read_by([]() -> LoadedConfiguration { throw std::runtime_error{"no room"}; }, std::chrono::minutes{1});
  REQUIRE(!found);
  CHECK(found.error() == "reading the configuration has failed: no room");
}

TEST_CASE("A reading that does not end is no longer waited for") {
  const auto gate = std::make_shared<std::latch>(1);
  const auto hang = [gate] {
    gate->wait();
    return LoadedConfiguration{};
  };
  const auto found = read_by(hang, std::chrono::milliseconds{1});
  gate->count_down();
  REQUIRE(!found);
  CHECK(found.error() == "reading the configuration takes too long");
}

}  // namespace

}  // namespace config_reading_test
