#include "daemon/parent/config_reading.hpp"

#include <signal.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <new>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace config_reading_test {

using namespace sempervivum;
using namespace sempervivum::daemon;

namespace {

ConfigReading::Result read_by(const ConfigReading::Load &load, base::Duration timeout = std::chrono::minutes{1}) {
  boost::asio::io_context loop;
  ConfigReading::Result found = std::unexpected(std::string{"the callback was not called"});
  ConfigReading reading{loop, load, [&found](ConfigReading::Result result) { found = std::move(result); },
                        [](const std::string &) {}};
  reading.begin(timeout);
  CHECK(reading.busy());
  loop.run();
  CHECK_FALSE(reading.busy());
  return found;
}

}  // namespace

TEST_CASE("a configuration arrives from the side process with its log lines and errors") {
  const test::TemporaryDirectory directory;
  Options options;
  options.config_file = directory.path("keepalived.conf");
  std::ofstream{options.config_file}
      << "vrrp_instance VI_1 {\n interface eth0\n virtual_router_id 7\n priority 300\n}\n";
  const auto direct = load_configuration(options);
  const auto found = read_by([&options] { return load_configuration(options); });
  REQUIRE(found);
  REQUIRE(found->configuration);
  CHECK(found->configuration->config.instances.at(0).name == "VI_1");
  CHECK_FALSE(found->configuration->errors.empty());
  CHECK(found->configuration->errors == direct.configuration->errors);
  REQUIRE(found->lines.size() == direct.lines.size());
  CHECK(found->lines.back().text == direct.lines.back().text);
  CHECK(found->lines.back().severity == direct.lines.back().severity);
}

TEST_CASE("a missing file arrives as an exit status without a configuration") {
  Options options;
  options.config_file = "/nonexistent/keepalived.conf";
  const auto found = read_by([&options] { return load_configuration(options); });
  REQUIRE(found);
  CHECK(found->exit_status == load_configuration(options).exit_status);
  CHECK_FALSE(found->configuration);
}

TEST_CASE("a configuration reader that keeps dying or throwing is reported") {
  const bool is_killed = GENERATE(true, false);
  const auto found = read_by([is_killed]() -> LoadedConfiguration {
    if (is_killed) raise(SIGKILL);
    throw std::bad_alloc{};
  });
  REQUIRE(!found);
  CHECK(found.error() == "the process that reads the configuration has crashed or run out of memory");
}

TEST_CASE("the configuration is read again after a resource shortage or a crash of the reader") {
  const bool is_killed = GENERATE(true, false);
  const test::TemporaryDirectory directory;
  const auto found = read_by([&] {
    LoadedConfiguration loaded;
    loaded.loss = "second attempt";
    if (!std::filesystem::create_directory(directory.path("tried"))) return loaded;
    if (is_killed) raise(SIGKILL);
    loaded.loss.clear();
    loaded.shortage = "open a file: Too many open files";
    return loaded;
  });
  REQUIRE(found);
  CHECK(found->loss == "second attempt");
}

TEST_CASE("a configuration reader that hangs is abandoned after the timeout") {
  const auto hang = [] {
    pause();
    return LoadedConfiguration{};
  };
  const auto found = read_by(hang, std::chrono::milliseconds{1});
  REQUIRE(!found);
  CHECK(found.error() == "reading the configuration takes too long");
}

}  // namespace config_reading_test
