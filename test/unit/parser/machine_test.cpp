// What machines read: findings as JSON and SARIF, the dump, the schema, the manual.
#include "catch.hpp"
#include "parse.hpp"
#include "parser/output/dump.hpp"
#include "parser/output/json.hpp"
#include "parser/output/render_machine.hpp"
#include "parser/output/schema_json.hpp"
#include "parser/schema/schema.hpp"

namespace machine_test {

using namespace sempervivum::parser;

TEST_CASE("JSON is escaped, and invalid UTF-8 is replaced") {
  JsonWriter json;
  json.begin_object()
      .member("a\"\\\n", "\xc3\xa4\xff\xe2\x82")
      .key("n")
      .begin_array()
      .number(-1)
      .boolean(true)
      .end_array();
  CHECK(json.end_object().take() ==
        "{\n  \"a\\\"\\\\\\u000a\": \"\xc3\xa4\\ufffd\\ufffd\\ufffd\",\n  \"n\": [\n    -1,\n    true\n  ]\n}\n");
}

TEST_CASE("findings as JSON have the location, the message and the suggestion") {
  const auto loaded = parse::files({{"main.conf", "$X=stat\ninclude a"},
                                    {"a",
                                     "vrrp_instance A {\ninterface e\n"
                                     "virtual_router_id 1\n ${X} B\n"
                                     "virtual_ipaddress { 192.0.2.1/32 }\n}"}});
  CHECK(render_json(loaded.diagnostics, loaded.source) == R"({
  "version": 1,
  "summary": {
    "errors": 1,
    "warnings": 0,
    "notes": 0,
    "not_shown": 0
  },
  "findings": [
    {
      "id": "unknown-keyword",
      "severity": "error",
      "file": "main.conf",
      "line": 1,
      "column": 4,
      "length": 4,
      "message": "unknown keyword `stat` in vrrp_instance",
      "help": "did you mean `state`?",
      "suggestion": "state",
      "trace": [
        {
          "kind": "expanded_from",
          "file": "a",
          "line": 4,
          "column": 2,
          "name": "$X"
        },
        {
          "kind": "included_from",
          "file": "main.conf",
          "line": 2,
          "column": 1
        }
      ]
    }
  ]
}
)");
}

TEST_CASE("SARIF has the version, the rule, the level and the region") {
  const auto loaded = parse::text("nonsense\n");
  const auto text = render_sarif(loaded.diagnostics, loaded.source, "1.2.3");
  for (const auto *part : {"\"version\": \"2.1.0\"", "\"ruleId\": \"unknown-keyword\"", "\"level\": \"error\"",
                           "\"startLine\": 1", "\"startColumn\": 1", "\"endColumn\": 9", "\"uri\": \"main.conf\""})
    CHECK(text.find(part) != std::string::npos);
}

TEST_CASE("JSON and SARIF name the cautions of a finding, and have them in its help") {
  const auto [line, names] = GENERATE(table<std::string, std::string>({
      {"advert_itn 2", R"("cautions":["all-nodes-together"])"},
      {"track_script {\nnothing\n}", R"("cautions":["backup-first"])"},
      {"include missing.conf", R"("cautions":["all-nodes-together","backup-first"])"},
  }));
  const auto loaded = parse::text(parse::instance(line));
  const auto caution = caution_text(cautions_of(loaded.diagnostics.findings().front()));
  for (auto text :
       {render_json(loaded.diagnostics, loaded.source), render_sarif(loaded.diagnostics, loaded.source, "1")}) {
    CAPTURE(text);
    CHECK(text.find(caution + '"') != text.npos);
    std::erase_if(text, [](char c) { return c == ' ' || c == '\n'; });
    CHECK(text.find(names) != text.npos);
  }
}

TEST_CASE("a dump includes default values") {
  const auto loaded = parse::text(parse::instance("priority 50"));
  const auto text = dump_text(loaded.config);
  for (const auto *line : {"vrrp_instance VI_1 {\n", "  priority 50\n", "  state BACKUP\n", "  advert_int 1\n",
                           "  version 2\n", "    192.0.2.100/24\n", "  garp_master_delay 5\n"})
    CHECK(text.find(line) != std::string::npos);
  const auto json = dump_json(loaded.config);
  CHECK(json.find("\"priority\": 50,") != std::string::npos);
  CHECK(json.find("\"strict_mode\": false") != std::string::npos);
}

TEST_CASE("the schema dump names every keyword") {
  const auto schema = schema_json();
  for (const auto *place : all_keyword_tables())
    for (const auto &row : place->rows) {
      CAPTURE(place->path, row.name);
      CHECK(schema.find("\"name\": \"" + std::string{row.name} + "\"") != std::string::npos);
    }
}

TEST_CASE("SARIF has a rule for every finding") {
  const auto loaded = parse::text("");
  const auto sarif = render_sarif(loaded.diagnostics, loaded.source, "0");
  for (const auto &kind : all_finding_kinds()) {
    CAPTURE(kind.name);
    CHECK(sarif.find("\"id\": \"" + std::string{kind.name} + "\"") != std::string::npos);
  }
}

TEST_CASE("SARIF counts characters and writes names as URIs") {
  MemoryFiles files{
      {{"/etc/a b.conf", "\xc3\xa4\xc3\xb6 { \xc3\xbc\n}\n$X=\xc3\xa4\nvrrp_instance A {\n\xc3\xa4 nonsense\n}\n"}}};
  LoadOptions options;
  options.source.file = std::string{"/etc/a b.conf"};
  const auto loaded = load(options, files);
  const auto text = render_sarif(loaded.diagnostics, loaded.source, "0");
  CHECK(text.find("\"uri\": \"file:///etc/a%20b.conf\"") != std::string::npos);
  CHECK(text.find("\"endColumn\": 3") != std::string::npos);
  CHECK(text.find("unicodeCodePoints") != std::string::npos);
}

}  // namespace machine_test
