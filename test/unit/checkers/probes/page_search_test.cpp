#include "checkers/probes/page_search.hpp"

#include "catch.hpp"

namespace page_search_test {

using namespace sempervivum::checkers;

namespace {

constexpr std::size_t window = PageSearch::window;
const auto no_match = bad("Regex match failed");

PagePattern pattern(std::string text, std::vector<std::string> options = {}) {
  PagePattern pattern;
  pattern.text = std::move(text);
  pattern.options = std::move(options);
  return pattern;
}

Outcome evaluated(const PagePattern &pattern, std::string_view page, std::size_t piece = 100'000) {
  PageSearch search{pattern};
  for (std::size_t at = 0; at < page.size(); at += piece) search.add(page.substr(at, piece));
  return search.evaluate();
}

std::string far(std::size_t before, std::string_view text) {
  return std::string(before, '.') + std::string{text} + std::string(100, '.');
}

}  // namespace

TEST_CASE("a UTF-8 regex can search a page that is not valid UTF-8") {
  const std::string_view page{"caf\xe9: all services fine, BROKEN none\n"};
  CHECK(evaluated(pattern("fine", {"utf"}), page) == good());
  CHECK(evaluated(pattern("caf.:", {"utf"}), page) == no_match);
  auto unwanted = pattern("BROKEN", {"utf"});
  unwanted.no_match = true;
  CHECK(evaluated(unwanted, page) == no_match);
}

TEST_CASE("a regex offset may lie within a multi-byte character") {
  auto late = pattern("fine", {"utf"});
  for (late.min_offset = 0; late.min_offset < 6; ++late.min_offset) {
    CAPTURE(late.min_offset);
    CHECK(evaluated(late, "\xc3\xa9\xe2\x82\xac fine") == good());
  }
}

TEST_CASE("a regex that takes too long yields no verdict on the server") {
  const auto page = std::string(5000, 'a') + "b";
  CHECK(evaluated(pattern("(a+)+(a+)+$"), page).kind == Outcome::Kind::untried);
  auto unwanted = pattern("(a+)+(a+)+$");
  unwanted.no_match = true;
  CHECK(evaluated(unwanted, page).kind == Outcome::Kind::untried);
}

TEST_CASE("a long page is searched to its end") {
  for (const auto before : {window - 2, window, 2 * window + 7}) {
    CAPTURE(before);
    const auto page = far(before, "all fine");
    CHECK(evaluated(pattern("all fine"), page) == good());
    CHECK(evaluated(pattern("(?<=l )fine"), page) == good());
    CHECK(evaluated(pattern("fine\\.+$"), page) == good());
    CHECK(evaluated(pattern("^all"), page) == no_match);
    CHECK(evaluated(pattern("all bad"), page) == no_match);
  }
  CHECK(evaluated(pattern("^all", {"multiline"}), far(window, "\nall")) == good());
}

TEST_CASE("splitting a long page does not split characters") {
  for (std::size_t before = window - 6; before < window + 2; ++before) {
    CAPTURE(before);
    CHECK(evaluated(pattern("\xe2\x82\xac", {"utf"}), far(before, "\xe2\x82\xac")) == good());
  }
}

TEST_CASE("regex offsets count from the start of the page, however long it is") {
  const auto page = far(window + 10, "fine");
  auto late = pattern("fine");
  late.min_offset = window + 10;
  late.max_offset = window + 10;
  CHECK(evaluated(late, page) == good());
  late.min_offset = window + 11;
  CHECK(evaluated(late, page) == no_match);
  auto early = pattern("fine");
  early.max_offset = window + 9;
  CHECK(evaluated(early, page) == no_match);
}

TEST_CASE("a partial match is not buffered without limit") {
  const auto page = "begin" + far(2 * window, "fine");
  CHECK(evaluated(pattern("begin.*never|fine", {"dotall"}), page) == good());
}

}  // namespace page_search_test
