#include "parser/schema/suggest.hpp"

#include <algorithm>
#include <array>
#include <random>

#include "base/text.hpp"
#include "catch.hpp"
#include "parse.hpp"

namespace suggest_test {

using namespace sempervivum::parser;

namespace {

/// The definition of the distance: the whole table.
std::size_t edits_between(std::string_view left, std::string_view right) {
  const auto same = [&](std::size_t i, std::size_t j) {
    return sempervivum::base::equal_ignoring_case(left.substr(i - 1, 1), right.substr(j - 1, 1));
  };
  std::vector table(left.size() + 1, std::vector<std::size_t>(right.size() + 1));
  for (std::size_t i = 0; i <= left.size(); ++i) {
    for (std::size_t j = 0; j <= right.size(); ++j) {
      auto &cell = table[i][j];
      cell = i + j;
      if (i == 0 || j == 0) continue;
      cell = std::min({table[i - 1][j] + 1, table[i][j - 1] + 1, table[i - 1][j - 1] + (same(i, j) ? 0 : 1)});
      if (i > 1 && j > 1 && same(i, j - 1) && same(i - 1, j)) cell = std::min(cell, table[i - 2][j - 2] + 1);
    }
  }
  return table.back().back();
}

std::string_view nearest_by_definition(std::string_view word, std::span<const std::string_view> candidates) {
  std::string_view best;
  std::size_t too_far = word.size() <= 3 ? 2 : word.size() <= 6 ? 3 : 4;
  for (const auto candidate : candidates) {
    const auto edits = edits_between(word, candidate);
    if (edits >= too_far || edits >= candidate.size()) continue;
    best = candidate;
    too_far = edits;
  }
  return best;
}

/// There are few letters, so that many of them match by chance.
char any_letter(std::mt19937 &random) { return "abcA\xe4"[random() % 5]; }

std::string misspelt(std::string word, std::mt19937 &random) {
  for (auto edits = random() % 6; edits > 0; --edits) {
    const std::size_t at = random() % (word.size() + 1);
    if (random() % 3 == 0 && at + 1 < word.size()) {
      std::swap(word[at], word[at + 1]);
      continue;
    }
    word.erase(at, random() % 2);
    if (random() % 2 == 0) word.insert(at, 1, any_letter(random));
  }
  return word;
}

}  // namespace

TEST_CASE("the nearest word is suggested, and none when nothing is near") {
  const std::vector<std::string_view> names{"virtual_router_id", "virtual_routes", "priority", "state", "ab"};
  CHECK(nearest("virtual_routr_id", names) == "virtual_router_id");
  CHECK(nearest("prioirty", names) == "priority");
  CHECK(nearest("State", names) == "state");
  CHECK(nearest("xyzzy", names).empty());
  CHECK(nearest("ba", names) == "ab");
}

TEST_CASE("the suggestion for a word of any length is the one that the whole table of distances gives") {
  std::mt19937 random{1};
  for (std::size_t round = 0; round < 650; ++round) {
    std::string word(round % 65, ' ');
    for (auto &letter : word) letter = any_letter(random);
    const std::array texts{misspelt(word, random), misspelt(word, random), misspelt(word, random)};
    const std::vector<std::string_view> candidates{texts.begin(), texts.end()};
    CAPTURE(word, texts);
    REQUIRE(nearest(word, candidates) == nearest_by_definition(word, candidates));
  }
}

TEST_CASE("a keyword with a blank in it is named, and only its secret value is hidden") {
  const auto [conf, shown, meant] = GENERATE(table<std::string, std::string, std::string>({
      {parse::instance("authentication {\nauth type PASS\nauth_pass sesame\n}"), "auth type PASS", "auth_type"},
      {parse::instance("authentication {\nauth_type PASS\nauth pass sesame\n}"), "auth pass ******", "auth_pass"},
      {parse::instance("authentication {\nauth _pass sesame\n}"), "auth _pass ******", "auth_pass"},
      {"global_defs {\nsmtp_ server 192.0.2.1\n}\n", "smtp_ server 192.0.2.1", "smtp_server"},
      {parse::instance("advert int 1"), "advert int 1", "advert_int"},
      {parse::instance("no preempt"), "no preempt", "nopreempt"},
      {parse::instance("track script {\nchk\n}"), "track script", "track_script"},
      {parse::instance("garp master refresh repeat 2"), "refresh repeat 2", "garp_master_refresh_repeat"},
      {parse::instance("notify_ master \"/x sesame\""), "notify_ master \"/x ******\"", "notify_master"},
      {parse::instance("notify master \"/x sesame\""), "notify master", "notify_master"},
      {"vrrp instance VI_1 {\n}\n", "vrrp instance VI_1", "vrrp_instance"},
  }));
  const auto text = parse::rendered(parse::text(conf));
  CAPTURE(text);
  CHECK(text.find("did you mean `" + meant + "`?") != text.npos);
  CHECK(text.find(shown) != text.npos);
  CHECK(text.find("sesame") == text.npos);
}

TEST_CASE("the help fits a guessed keyword, the end of a C comment, and a long password in single quotes") {
  const auto [conf, help] = GENERATE(table<std::string, std::string>({
      {parse::instance("unicast_dst_ip 192.0.2.2"), "the keyword for that is `unicast_peer`"},
      {parse::instance("*/"), "a comment begins with `#` or `!`"},
      {parse::instance("authentication {\nauth_type PASS\nauth_pass 'sesame123'\n}"), "including the single quote"},
  }));
  CHECK_THAT(parse::rendered(parse::text(conf)), has_substring(help));
}

TEST_CASE("the second half of a keyword is not reported as a word to remove") {
  CHECK(parse::findings(parse::text(parse::instance("preempt delay 5"))) == std::vector<std::string>{"split-keyword"});
}

}  // namespace suggest_test
