// What people read of keepalived.conf(5): its examples are right, and its order is theirs.
#include "parser/manual.hpp"

#include "catch.hpp"
#include "parse.hpp"
#include "parser/manual_text.hpp"

namespace manual_test {

using namespace sempervivum::parser;

TEST_CASE("every example of the manual is right as it stands") {
  REQUIRE(manual_examples().size() >= 5);
  for (const auto &example : manual_examples())
    for (const auto *machine : {"first", "second", "other"}) {
      CAPTURE(example.title, machine);
      const auto loaded = parse::text(std::string{example.text}, machine);
      INFO(parse::rendered(loaded));
      CHECK(parse::findings(loaded).empty());
      CHECK_FALSE((loaded.config.instances.empty() && loaded.config.virtual_servers.empty()));
    }
}

TEST_CASE("the example for two machines means another priority on each") {
  const auto &examples = manual_examples();
  const auto both = std::ranges::find_if(
      examples, [](const Example &example) { return example.text.find("@first") != std::string_view::npos; });
  REQUIRE(both != examples.end());
  const auto priority = [&](const char *machine) {
    return parse::text(std::string{both->text}, machine).config.instances.front().priority->value();
  };
  CHECK(priority("first") > priority("second"));
}

TEST_CASE("examples come first, and an instance before what is for everything") {
  const auto manual = manual_page("0");
  std::size_t before = 0;
  for (const auto *section : {"EXAMPLES", "WEIGHTS", "SCRIPTS", "vrrp_instance", "virtual_server", "global_defs",
                              "FINDINGS", "FILES", "\"SEE ALSO\""}) {
    CAPTURE(section);
    const auto at = manual.find(".SH " + std::string{section} + "\n");
    REQUIRE(at != std::string::npos);
    CHECK(at > before);
    before = at;
  }
  CHECK(manual.find("(line)") == std::string::npos);
}

}  // namespace manual_test
