// Which files are read from disk, and which are refused.
#include "parser/source/file_reader.hpp"

#include <sys/stat.h>
#include <sys/types.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "catch.hpp"
#include "parse.hpp"

namespace file_reader_test {

using namespace sempervivum::parser;

namespace {

namespace fs = std::filesystem;

/// A temporary directory, removed by the destructor.
class ScratchDirectory {
 public:
  ScratchDirectory() {
    std::string pattern = (fs::temp_directory_path() / "sempervivum-parser-XXXXXX").string();
    if (mkdtemp(pattern.data()) == nullptr)
      throw fs::filesystem_error{pattern, std::error_code{errno, std::generic_category()}};
    path_ = pattern;
  }
  ScratchDirectory(const ScratchDirectory &) = delete;
  ScratchDirectory &operator=(const ScratchDirectory &) = delete;
  ~ScratchDirectory() { fs::remove_all(path_); }

  std::string at(std::string_view name) const { return (path_ / name).string(); }
  std::string write(std::string_view name, std::string_view text, mode_t mode = 0644) const {
    auto path = at(name);
    std::ofstream{path} << text;
    chmod(path.c_str(), mode);
    return path;
  }

 private:
  fs::path path_;
};

Loaded load_file(const std::string &path) {
  DiskFiles files;
  LoadOptions options;
  options.source.file = path;
  return load(options, files);
}

}  // namespace

TEST_CASE("only regular files without execute bits are read, and reading never blocks") {
  using Kind = FileFailure::Kind;
  const ScratchDirectory directory;
  DiskFiles files;
  CHECK(files.read(directory.write("good", "text")) == "text");
  CHECK(files.read(directory.write("empty", "")) == "");
  REQUIRE(mkfifo(directory.at("fifo").c_str(), 0644) == 0);
  fs::create_directory(directory.at("folder"));
  fs::create_symlink("loop", directory.at("loop"));
  fs::create_symlink("good", directory.at("link"));
  fs::resize_file(directory.write("huge", ""), DiskFiles::limit + 1);
  CHECK(files.read(directory.at("link")) == "text");
  const auto kind = [&](const std::string &path) { return files.read(path).error().kind; };
  CHECK(kind(directory.at("missing")) == Kind::missing);
  CHECK(kind(directory.at("folder")) == Kind::directory);
  CHECK(kind(directory.at("fifo")) == Kind::not_regular);
  CHECK(kind("/dev/zero") == Kind::not_regular);
  CHECK(kind(directory.write("program", "x", 0755)) == Kind::executable);
  CHECK(kind(directory.at("loop")) == Kind::unreadable);
  CHECK(kind(directory.at("huge")) == Kind::too_large);
  if (geteuid() != 0) CHECK(kind(directory.write("secret", "x", 0)) == Kind::unreadable);
}

TEST_CASE("an unreadable include is skipped or refused, depending on the statement") {
  const ScratchDirectory directory;
  REQUIRE(mkfifo(directory.at("fifo").c_str(), 0644) == 0);
  fs::create_directory(directory.at("folder"));
  fs::create_symlink("loop", directory.at("loop"));
  directory.write("program", "x", 0755);
  for (const auto *name : {"fifo", "folder", "loop", "program"}) {
    CAPTURE(name);
    const auto passed = load_file(directory.write("a.conf", "include " + std::string{name} + "\nnonsense\n"));
    CHECK(parse::findings(passed) == std::vector<std::string>{"include-skipped", "unknown-keyword"});
    CHECK(passed.runnable());
    const auto refused = load_file(directory.write("b.conf", "includer " + std::string{name} + "\n"));
    CHECK(parse::findings(refused) == std::vector<std::string>{"include-unreadable"});
    CHECK_FALSE(refused.runnable());
  }
}

TEST_CASE("a file cannot include itself under any name") {
  const ScratchDirectory directory;
  fs::create_directory(directory.at("d"));
  directory.write("d/b.conf", "include ../a.conf\ninclude ./../d/b.conf\n");
  const auto loaded = load_file(directory.write("a.conf", "include d/b.conf\ninclude a.conf\ninclude *.conf\n"));
  CHECK(parse::findings(loaded) == std::vector<std::string>(4, "include-too-deep"));
}

TEST_CASE("braces and wildcards are followed in glob's order") {
  const ScratchDirectory directory;
  directory.write("1.conf", "one\n");
  directory.write("2.conf", "two\n");
  const auto loaded = load_file(directory.write("main", "include {2,1}.conf\ninclude ?.conf\n"));
  std::vector<std::string> lines;
  for (const auto &line : loaded.source.lines()) lines.emplace_back(line.text);
  CHECK(lines == std::vector<std::string>{"two", "one", "one", "two"});
}

}  // namespace file_reader_test
