#include "base/whole_file.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <iterator>
#include <string>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace whole_file_test {

using namespace sempervivum;
namespace fs = std::filesystem;

namespace {

constexpr mode_t readable_by_all = 0644;

auto files_in(const test::TemporaryDirectory &directory) {
  return std::distance(fs::directory_iterator{directory.path("")}, {});
}

}  // namespace

TEST_CASE("a replaced file has the given mode, and not that of the umask or of the old file") {
  const auto mode = GENERATE(base::owner_only, readable_by_all);
  const auto mask = GENERATE(mode_t{0}, mode_t{0177});
  const auto sync = GENERATE(false, true);
  const test::TemporaryDirectory directory;
  const auto path = directory.write("state", "old and longer");
  fs::permissions(path, fs::perms::all);
  const auto before = umask(mask);
  const auto replaced = base::replace_file(path, "new", {.mode = mode, .sync = sync});
  umask(before);
  REQUIRE(replaced);
  CHECK(base::read_file(path) == "new");
  CHECK(static_cast<mode_t>(fs::status(path).permissions()) == mode);
  CHECK(files_in(directory) == 1);
}

TEST_CASE("a symbolic link is replaced, and its target is left alone") {
  const test::TemporaryDirectory directory;
  const auto target = directory.write("target", "mine");
  const auto path = directory.path("state");
  fs::create_symlink(target, path);
  REQUIRE(base::replace_file(path, "new", {.mode = base::owner_only, .sync = false}));
  CHECK(base::read_file(path) == "new");
  CHECK(base::read_file(target) == "mine");
}

TEST_CASE("a failed replacement names the file, keeps the old one and leaves no other") {
  const test::TemporaryDirectory directory;
  const auto path = directory.write("state", "old");
  const auto refuse = [](const std::string &temporary) {
    CHECK(base::read_file(temporary) == "new");
    errno = EROFS;
    return false;
  };
  const auto replaced =
      base::replace_file(path, "new", {.mode = base::owner_only, .sync = false, .move_into_place = refuse});
  REQUIRE_FALSE(replaced);
  CHECK(replaced.error().code == EROFS);
  CHECK(replaced.error().action == "write " + path);
  CHECK(base::read_file(path) == "old");
  CHECK(files_in(directory) == 1);
}

TEST_CASE("only a regular file that is no configuration is replaced or removed") {
  const test::TemporaryDirectory directory;
  REQUIRE(mkfifo(directory.path("fifo").c_str(), base::owner_only) == 0);
  fs::create_symlink("fifo", directory.path("link to fifo"));
  fs::create_symlink("/proc/self/exe", directory.path("link to proc"));
  directory.write("site.conf", "global_defs");
  const auto path = directory.path(GENERATE("fifo", "link to fifo", "link to proc", "site.conf"));
  const auto type = fs::symlink_status(path).type();
  CHECK(base::replace_file(path, "new", {.mode = base::owner_only, .sync = false}).error().code == EEXIST);
  CHECK(base::remove_file(path).error().code == EEXIST);
  CHECK(fs::symlink_status(path).type() == type);
  CHECK(base::read_file(directory.path("site.conf")) == "global_defs");
  CHECK(base::remove_file(directory.write("state", "1")));
  CHECK_FALSE(fs::exists(directory.path("state")));
  CHECK(base::remove_file(directory.path("state")));
}

}  // namespace whole_file_test
