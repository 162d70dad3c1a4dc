#include "event/tracked_files.hpp"

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <limits>

#include "catch.hpp"
#include "fake_runner.hpp"
#include "problem_texts.hpp"
#include "without_descriptors.hpp"

namespace tracked_files_test {

using namespace sempervivum;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

namespace {

/// A temporary directory with one tracked file two levels below it.
struct Channel {
  Channel() {
    std::string pattern = (fs::temp_directory_path() / "tracked_files.XXXXXX").string();
    root = mkdtemp(pattern.data());
    put("0");
  }
  ~Channel() { fs::remove_all(root); }
  Channel(const Channel &) = delete;
  Channel &operator=(const Channel &) = delete;

  fs::path folder() const { return root / "app" / "state"; }
  void put(const std::string &text) const {
    fs::create_directories(folder());
    std::ofstream{file()} << text << '\n';
  }
  fs::path file() const { return folder() / "flag"; }
  void start(const sempervivum::event::TrackedFile &tracked) {
    files.initialise({tracked});
    files.watch({tracked});
  }
  void watch() { files.watch({{.name = "flag", .path = file().string()}}); }
  bool becomes(int number) {
    const auto deadline = std::chrono::steady_clock::now() + 10s;
    while (files.number("flag") != number && std::chrono::steady_clock::now() < deadline) io.run_one_until(deadline);
    return files.number("flag") == number;
  }

  fs::path root;
  boost::asio::io_context io;
  test::LogBook book;
  event::TrackedFiles files{io, base::Log{book}, [](const std::string &) {}};
};

}  // namespace

TEST_CASE("the number in a tracked file is parsed as a C integer literal") {
  struct Row {
    std::string contents;
    std::optional<int> number;
  };
  const Row rows[]{{"5", 5},
                   {" 7\n", 7},
                   {"5abc", 5},
                   {"0x10", 16},
                   {"010", 8},
                   {"-3", -3},
                   {"+4", 4},
                   {"1.5", 1},
                   {"abc", 0},
                   {"", 0},
                   {"3\n9\n", 3},
                   {"-0x10", -16},
                   {"0", 0},
                   {"0x", 0},
                   {"-", 0},
                   {"\n\n", 0},
                   {"08", 0},
                   {"99999999999", std::nullopt},
                   {"2147483648", std::nullopt},
                   {"-2147483648", std::numeric_limits<int>::min()}};
  for (const auto &row : rows) {
    CAPTURE(row.contents);
    CHECK(event::file_number(row.contents) == row.number);
  }
}

TEST_CASE("a file is still tracked after its directory is removed") {
  Channel channel;
  channel.watch();
  channel.put("1");
  REQUIRE(channel.becomes(1));
  SECTION("removed and recreated, as a service's directory in /run is at each restart") {
    fs::remove_all(channel.folder());
    REQUIRE(channel.becomes(0));
    channel.put("2");
    CHECK(channel.becomes(2));
  }
  SECTION("with its parent directory") {
    fs::remove_all(channel.root / "app");
    REQUIRE(channel.becomes(0));
    channel.put("2");
    REQUIRE(channel.becomes(2));
    channel.put("3");
    CHECK(channel.becomes(3));
  }
  SECTION("replaced by another one") {
    fs::rename(channel.folder(), channel.root / "old");
    channel.put("2");
    CHECK(channel.becomes(2));
  }
  SECTION("missing during a reload") {
    fs::remove_all(channel.folder());
    REQUIRE(channel.becomes(0));
    channel.watch();
    channel.put("2");
    CHECK(channel.becomes(2));
  }
}

TEST_CASE("a file whose directory is missing at the start is not tracked") {
  Channel channel;
  fs::remove_all(channel.folder());
  channel.watch();
  CHECK_FALSE(channel.files.number("flag"));
  CHECK(channel.book.has("Track file directory for flag does not exist - removing"));
}

TEST_CASE("a file on a file system without inotify support is refused") {
  Channel channel;
  channel.files.watch({{.name = "load", .path = "/proc/loadavg"}});
  CHECK_FALSE(channel.files.number("load"));
  CHECK(channel.book.has("Track file load is not tracked: its file system does not support inotify"));
}

TEST_CASE("an out-of-range number is ignored") {
  Channel channel;
  channel.watch();
  channel.put("3");
  REQUIRE(channel.becomes(3));
  channel.put("99999999999");
  while (channel.book.lines.empty()) channel.io.run_one();
  CHECK(channel.book.has("Invalid number 99999999999 read from " + channel.file().string() + " - ignoring"));
  CHECK(channel.becomes(3));
}

TEST_CASE("a link created at the tracked path takes effect at once") {
  Channel channel;
  channel.watch();
  std::ofstream{channel.folder() / "five"} << 5;
  fs::remove(channel.file());
  SECTION("to its name") { fs::create_symlink("five", channel.file()); }
  SECTION("to itself") { fs::create_hard_link(channel.folder() / "five", channel.file()); }
  CHECK(channel.becomes(5));
}

TEST_CASE("a change is detected after the inotify queue overflows") {
  Channel channel;
  channel.watch();
  std::size_t most = 0;
  std::ifstream{"/proc/sys/fs/inotify/max_queued_events"} >> most;
  // The kernel merges identical consecutive events.
  for (std::size_t count = 0; count <= most; ++count) std::ofstream{channel.folder() / (count % 2 == 0 ? "a" : "b")};
  channel.put("4");
  CHECK(channel.becomes(4));
}

TEST_CASE("at start a file gets its initial value unless it already has one") {
  Channel channel;
  const auto start = [&](bool overwrite) {
    channel.start({"flag", channel.file().string(), 7, overwrite});
    return channel.files.number("flag");
  };
  channel.put("3");
  CHECK(start(false) == 3);
  CHECK(start(true) == 7);
  fs::remove(channel.file());
  CHECK(start(false) == 7);
}

TEST_CASE("a file that cannot be read keeps its number, and is read again") {
  Channel channel;
  channel.put("3");
  channel.watch();
  channel.put("5");
  {
    const test::WithoutDescriptors none;
    channel.io.run_for(200ms);
    CHECK(channel.files.number("flag") == 3);
    REQUIRE(test::problem_texts(channel.files).size() == 1);
    CHECK(test::problem_texts(channel.files).front().starts_with("WARNING shortage: "));
  }
  CHECK(channel.becomes(5));
  CHECK(test::problem_texts(channel.files).empty());
  CHECK(channel.book.lines.size() == 1);
}

TEST_CASE("a file is initialised and watched once descriptors are available") {
  Channel channel;
  REQUIRE(base::prepare_loop(channel.io));
  const bool is_written_meanwhile = GENERATE(false, true);
  {
    const test::WithoutDescriptors none;
    channel.start({.name = "flag", .path = channel.file().string(), .initial_value = 7, .overwrite = true});
    CHECK(channel.files.number("flag") == 7);
  }
  if (is_written_meanwhile) channel.put("42");
  while (!test::problem_texts(channel.files).empty()) REQUIRE(channel.io.run_one_for(10s) != 0);
  CHECK(event::read_file_start(channel.file()) == (is_written_meanwhile ? "42\n" : "7\n"));
  channel.put("1");
  CHECK(channel.becomes(1));
}

TEST_CASE("a tracked link follows its target and each link on the way") {
  Channel site;
  const auto switch_link = [&](const std::string &target, const std::string &name) {
    fs::create_symlink(target, site.root / "new");
    fs::rename(site.root / "new", site.root / name);
  };
  switch_link("app/state", "data");
  switch_link("data/flag", "link");
  site.files.watch({{.name = "flag", .path = (site.root / "link").string()}});
  site.put("1");
  CHECK(site.becomes(1));
  fs::remove_all(site.root / "app");
  CHECK(site.becomes(0));
  site.put("2");
  CHECK(site.becomes(2));
  // This is how a ConfigMap is updated.
  fs::create_directory(site.root / "next");
  std::ofstream{site.root / "next/flag"} << 3;
  switch_link("next", "data");
  CHECK(site.becomes(3));
  std::ofstream{site.root / "next/flag"} << 4;
  CHECK(site.becomes(4));
  switch_link("app/state/flag", "link");
  CHECK(site.becomes(2));
  site.put("5");
  CHECK(site.becomes(5));
}

TEST_CASE("a tracked file follows the switch of a linked directory") {
  Channel site;
  site.put("1");
  fs::create_directory_symlink("app/state", site.root / "current");
  site.files.watch({{.name = "flag", .path = (site.root / "current/flag").string()}});
  fs::create_directory(site.root / "next");
  std::ofstream{site.root / "next/flag"} << 2;
  fs::create_directory_symlink("next", site.root / "new");
  fs::rename(site.root / "new", site.root / "current");
  CHECK(site.becomes(2));
  std::ofstream{site.root / "next/flag"} << 3;
  CHECK(site.becomes(3));
}

TEST_CASE("a tracked file follows a linked directory that is removed and linked again") {
  Channel site;
  site.put("1");
  fs::create_directory_symlink("app/state", site.root / "current");
  site.files.watch({{.name = "flag", .path = (site.root / "current/flag").string()}});
  fs::create_directory(site.root / "next");
  std::ofstream{site.root / "next/flag"} << 2;
  fs::remove(site.root / "current");
  CHECK(site.becomes(0));
  fs::create_directory_symlink("next", site.root / "current");
  CHECK(site.becomes(2));
  std::ofstream{site.root / "next/flag"} << 3;
  CHECK(site.becomes(3));
}

TEST_CASE("a file is still tracked after a directory above its own is renamed") {
  Channel site;
  site.put("1");
  fs::create_directory_symlink("app/state", site.root / "current");
  const auto path = GENERATE(as<std::string>{}, "app/state/flag", "current/flag");
  site.files.watch({{.name = "flag", .path = (site.root / path).string()}});
  for (const int number : {2, 4}) {
    fs::rename(site.root / "app", site.root / std::to_string(number));
    if (number == 2) CHECK(site.becomes(0));
    site.put(std::to_string(number));
    CHECK(site.becomes(number));
    site.put(std::to_string(number + 1));
    CHECK(site.becomes(number + 1));
  }
}

TEST_CASE("init_file replaces a link, and writes nothing through it") {
  Channel site;
  const auto link = site.root / "link";
  site.put("1");
  SECTION("to a file") { fs::create_symlink(site.file(), link); }
  SECTION("to nothing") { fs::create_symlink("missing", link); }
  const std::vector<event::TrackedFile> files{
      {.name = "flag", .path = link.string(), .initial_value = 7, .overwrite = true}};
  site.files.initialise(files);
  site.files.watch(files);
  CHECK(site.files.number("flag") == 7);
  CHECK(fs::is_regular_file(fs::symlink_status(link)));
  CHECK(std::ifstream{site.file()}.get() == '1');
  CHECK_FALSE(fs::exists(site.root / "missing"));
}

}  // namespace tracked_files_test
