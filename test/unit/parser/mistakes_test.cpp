// Common mistakes as --check reports them: one finding each, at the right place and
// with advice. test/data/mistakes has each mistake and its expected output.
#include <filesystem>
#include <fstream>
#include <iterator>

#include "catch.hpp"
#include "parse.hpp"
#include "parser/check/checks.hpp"

namespace mistakes_test {

using namespace sempervivum::parser;
namespace base = sempervivum::base;

namespace {

namespace fs = std::filesystem;

/// A host with eth0 and eth1, root, every address and every program but those of /missing.
class FakeHost final : public HostFacts {
 public:
  bool user_exists(const std::string &name) const override { return name == "root"; }
  bool interface_exists(const std::string &name) const override { return name == "eth0" || name == "eth1"; }
  bool has_address(const base::IpAddress &) const override { return true; }
  ScriptFacts script(const Command &command, const Identity *, const GlobalDefs &) const override {
    if (!command.argv.front().starts_with("/missing/")) return {};
    return {ScriptFacts::Verdict::not_found, "No such file or directory"};
  }
};

std::string read(const fs::path &path) {
  std::ifstream stream{path};
  return {std::istreambuf_iterator<char>{stream}, {}};
}

Loaded check(const fs::path &path) {
  const FakeHost host;
  MemoryFiles files{{{path.filename().string(), read(path)}}};
  LoadOptions options;
  options.source.file = path.filename().string();
  options.host = &host;
  return load(options, files);
}

}  // namespace

TEST_CASE("a common mistake gives one finding at its location, with advice") {
  unsigned mistakes = 0;
  for (const auto &entry : fs::directory_iterator{MISTAKES_DATA}) {
    if (entry.path().extension() != ".conf") continue;
    ++mistakes;
    const auto loaded = check(entry.path());
    CAPTURE(entry.path().filename().string());
    CHECK(parse::rendered(loaded) == read(fs::path{entry.path()}.replace_extension(".expected")));
    // A mistake after which the file works as meant is a note.
    const auto serious = parse::findings(loaded).size();
    CHECK((serious > 0 ? serious : loaded.diagnostics.count(Severity::note)) == 1);
    for (const auto &finding : loaded.diagnostics.findings())
      if (!finding.implied && finding.severity != Severity::note) CHECK_FALSE(finding.help.empty());
  }
  CHECK(mistakes >= 12);
}

}  // namespace mistakes_test
