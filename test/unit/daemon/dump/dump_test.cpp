#include "daemon/dump/dump.hpp"

#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "base/fd.hpp"
#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace dump_test {

using namespace sempervivum;

namespace {

std::string read_all(const std::string &path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

/// Watches for a file to be closed after writing.
class Watcher {
 public:
  explicit Watcher(const std::string &path) : inotify_{inotify_init1(IN_CLOEXEC | IN_NONBLOCK)} {
    REQUIRE(inotify_add_watch(inotify_.number(), path.c_str(), IN_CLOSE_WRITE) >= 0);
  }
  bool heard() {
    std::array<char, 4096> events{};
    return read(inotify_.number(), events.data(), events.size()) > 0;
  }

 private:
  base::UniqueFd inotify_;
};

std::size_t files_in(const std::string &directory) {
  return static_cast<std::size_t>(std::distance(std::filesystem::directory_iterator{directory}, {}));
}

}  // namespace

TEST_CASE("an inotify watch on the dump file or its directory sees every dump") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("keepalived.json");
  Watcher folder{directory.path("")};
  REQUIRE(daemon::write_dump(path, "first"));
  CHECK(folder.heard());
  Watcher file{path};
  for (const std::string text : {"second, which is longer", "third", ""}) {
    REQUIRE(daemon::write_dump(path, text));
    CHECK(file.heard());
    CHECK(folder.heard());
    CHECK(read_all(path) == text);
    CHECK(files_in(directory.path("")) == 1);
  }
}

TEST_CASE("an open dump stays readable when the next one is written") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("keepalived.data");
  REQUIRE(daemon::write_dump(path, "old and whole"));
  std::ifstream reader{path};
  CHECK(reader.get() == 'o');
  REQUIRE(daemon::write_dump(path, "new"));
  CHECK(std::string{std::istreambuf_iterator<char>{reader}, {}} == "ld and whole");
  CHECK(read_all(path) == "new");
  CHECK(files_in(directory.path("")) == 1);
}

TEST_CASE("each dump has the mode 0666 less the present umask") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("keepalived.data");
  for (const mode_t mask : {0022U, 0177U, 0U, 0027U}) {
    const auto before = umask(mask);
    const auto written = daemon::write_dump(path, "dump");
    umask(before);
    REQUIRE(written);
    CHECK(static_cast<mode_t>(std::filesystem::status(path).permissions()) == (0666 & ~mask));
  }
}

TEST_CASE("a dump replaces a link instead of following it") {
  const test::TemporaryDirectory directory;
  const auto path = directory.path("keepalived.stats");
  const auto precious = directory.path("precious");
  std::ofstream{precious} << "mine";
  std::filesystem::create_symlink(precious, path);
  REQUIRE(daemon::write_dump(path, "dump"));
  CHECK(read_all(precious) == "mine");
  CHECK(read_all(path) == "dump");
  std::filesystem::remove(path);
  std::filesystem::create_hard_link(precious, path);
  REQUIRE(daemon::write_dump(path, "dump"));
  CHECK(read_all(precious) == "mine");
}

}  // namespace dump_test
