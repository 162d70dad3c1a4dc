#include "base/paths.hpp"

#include <filesystem>
#include <string>
#include <vector>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace paths_test {

using namespace sempervivum;
namespace fs = std::filesystem;

TEST_CASE("an absolute path keeps each part that may be a symbolic link") {
  const auto here = fs::current_path();
  CHECK(base::absolute_path("/a/./b") == "/a/./b");
  CHECK(base::absolute_path("./a/./b") == (here / "a/b").string());
  CHECK(base::absolute_path("../a") == (here.parent_path() / "a").string());
  CHECK(base::absolute_path("link/../a") == (here / "link/../a").string());
}

TEST_CASE("the route of a link has each link on the way, and then the target") {
  const test::TemporaryDirectory directory;
  const auto root = fs::canonical(directory.path(""));
  fs::create_directory(root / "v1");
  fs::create_directory_symlink("v1", root / "data");
  fs::create_symlink("v1/../data/value", root / "value");
  CHECK(base::link_route(root / "value") == std::vector<std::string>{root / "value", root / "data", root / "v1/value"});
  CHECK(base::link_route(root / "data/value") == std::vector<std::string>{root / "data", root / "v1/value"});
  CHECK(base::link_route(root / "v1/value").empty());
  CHECK(base::link_route("/var/run/value").empty());
  fs::create_symlink("loop", root / "loop");
  CHECK(base::link_route(root / "loop").back() == root / "loop");
}

}  // namespace paths_test
