#include "parser/schema/schema.hpp"

#include <set>

#include "catch.hpp"
#include "parse.hpp"
#include "parser/schema/argument.hpp"

namespace schema_test {

using namespace sempervivum::parser;

TEST_CASE("every keyword has a sentence of help") {
  for (const auto *place : all_keyword_tables())
    for (const auto &row : place->rows) {
      CAPTURE(place->path, row.name);
      CHECK(row.help.size() > 5);
      CHECK(row.help.ends_with('.'));
    }
}

TEST_CASE("a keyword is unique in its table, and aliases refer to a row of that table") {
  for (const auto *place : all_keyword_tables()) {
    std::set<std::string_view> names;
    for (const auto &row : place->rows) {
      CAPTURE(place->path, row.name);
      CHECK(names.insert(row.name).second);
      CHECK((row.alias_of.empty() || find_keyword(*place, row.alias_of) != nullptr));
    }
  }
}

TEST_CASE("every keyword has a reader, and every block has a keyword table") {
  for (const auto *place : all_keyword_tables())
    for (const auto &row : place->rows) {
      CAPTURE(place->path, row.name);
      const bool value = row.shape == Shape::value || row.shape == Shape::words;
      CHECK(value == (row.fills.read != nullptr));
      CHECK(value == (row.inside == nullptr));
      CHECK(value == (row.opens.open == nullptr));
      CHECK((row.takes.kind != Argument::Kind::choice || !row.takes.choices.empty()));
    }
}

TEST_CASE("positional arguments come first in their keyword table") {
  for (const auto *place : all_keyword_tables()) {
    bool options = false;
    for (const auto &row : place->rows) {
      CAPTURE(place->path, row.name);
      CHECK_FALSE((row.positional && options));
      options = options || !row.positional;
    }
  }
}

TEST_CASE("every kind of finding has a name of its own") {
  std::set<std::string_view> names;
  for (const auto &kind : all_finding_kinds()) CHECK(names.insert(kind.name).second);
}

TEST_CASE("limits are shown in configuration syntax") {
  CHECK(describe(seconds(10'000, 255'000'000)) == "SECONDS within 0.01..255");
  CHECK(describe(integer(1, 255, "VRID")) == "VRID within 1..255");
  CHECK(describe(word("NAME")) == "NAME");
}

}  // namespace schema_test
