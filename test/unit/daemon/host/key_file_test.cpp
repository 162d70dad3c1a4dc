#include "daemon/host/key_file.hpp"

#include <sys/stat.h>

#include <string>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace key_file_test {

using sempervivum::daemon::read_key_file;

TEST_CASE("a key file is read only if it is private to its owner") {
  const sempervivum::test::TemporaryDirectory directory;
  const auto path = directory.write("key", "0123456789abcdef0123456789abcdef\n");
  ::chmod(path.c_str(), 0600);
  CHECK(read_key_file(path).value() == "0123456789abcdef0123456789abcdef\n");
  ::chmod(path.c_str(), 0640);
  CHECK(read_key_file(path).error() == path + " is accessible to group or others (use chmod 600)");
}

TEST_CASE("an unusable key file is rejected with the reason") {
  const sempervivum::test::TemporaryDirectory directory;
  const auto path = directory.path("key");
  CHECK(read_key_file(path).error() == path + " No such file or directory");
  CHECK(read_key_file("/dev/null").error() == "/dev/null is not a regular file");
  directory.write("key", std::string(100, 'x'));
  ::chmod(path.c_str(), 0600);
  CHECK(read_key_file(path).error() == path + " is too long for a key");
}

}  // namespace key_file_test
