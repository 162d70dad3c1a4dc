#include "base/escape.hpp"

#include <string>

#include "catch.hpp"

namespace escape_test {

using namespace sempervivum::base;

TEST_CASE("each output format escapes the characters that it cannot show") {
  struct Row {
    std::string text, terminal, log, json, xml, label;
  };
  const auto row = GENERATE(values<Row>({
      {"Büro 北京", "Büro 北京", "Büro 北京", "Büro 北京", "Büro 北京", "Büro 北京"},
      {"B\xfcro", R"(B\xfcro)", "B\xfcro", R"(B\ufffdro)", "B&#xfffd;ro", R"(B\\xfcro)"},
      {"\x1b[2J", R"(\x1b[2J)", R"(\x1b[2J)", R"(\u001b[2J)", "&#xfffd;[2J", R"(\\x1b[2J)"},
      {"\xc2\x9b", R"(\xc2\x9b)", R"(\xc2\x9b)", R"(\u009b)", "&#xfffd;", R"(\\xc2\\x9b)"},
      {"\x9b", R"(\x9b)", R"(\x9b)", R"(\ufffd)", "&#xfffd;", R"(\\x9b)"},
      {"\t\n", R"(\x09\x0a)", "\t\\x0a", R"(\u0009\u000a)", "&#xfffd;&#xfffd;", R"(\\x09\n)"},
      {R"(]]><"&\)", R"(]]><"&\)", R"(]]><"&\)", R"(]]><\"&\\)", R"(]]&gt;&lt;&quot;&amp;\)", R"(]]><\"&\\)"},
  }));
  CHECK(for_terminal(row.text) == row.terminal);
  CHECK(for_log(row.text) == row.log);
  CHECK(for_json(row.text) == row.json);
  CHECK(for_xml(row.text) == row.xml);
  CHECK(for_label(row.text) == row.label);
}

TEST_CASE("an ASCII character is escaped in the same way after a letter of ASCII as after any other") {
  for (auto *const escape : {for_terminal, for_log, for_json, for_xml, for_label})
    for (int code = 0; code < 0x80; ++code) {
      const std::string character(1, static_cast<char>(code));
      CHECK("ü" + escape("u" + character) == escape("üu" + character));
    }
}

TEST_CASE("overlong, truncated and out-of-range sequences are not UTF-8") {
  CHECK(for_terminal("\xc0\xaf") == R"(\xc0\xaf)");
  CHECK(for_terminal("\xe5\x8c") == R"(\xe5\x8c)");
  CHECK(for_terminal("\xed\xa0\x80") == R"(\xed\xa0\x80)");
  CHECK(for_terminal("\xf4\x90\x80\x80") == R"(\xf4\x90\x80\x80)");
}

TEST_CASE("a word for a shell is quoted only if it has to be") {
  CHECK(for_shell("/etc/keepalived/büro-1_a.conf") == "/etc/keepalived/büro-1_a.conf");
  CHECK(for_shell("a b") == "'a b'");
  CHECK(for_shell("up$(id)") == "'up$(id)'");
  CHECK(for_shell("a'b") == R"('a'\''b')");
  CHECK(for_shell("") == "''");
}

TEST_CASE("text width is counted in terminal columns") {
  CHECK(columns("Büro") == 4);
  CHECK(columns("北京") == 4);
  CHECK(columns("e\xcc\x81") == 1);
}

}  // namespace escape_test
