// Any bytes are read in bounded time and memory, and an error is never lost among others.
#include <ctime>

#include "catch.hpp"
#include "parse.hpp"

namespace bounds_test {

using namespace sempervivum::parser;
using Lines = std::vector<std::string>;

namespace {

std::string repeated(std::string_view text, std::size_t count) {
  std::string all;
  all.reserve(text.size() * count);
  for (std::size_t i = 0; i < count; ++i) all += text;
  return all;
}

/// Returns the CPU time that an ordinary file of a megabyte needs in this build and on this host.
std::clock_t ordinary_time() {
  std::string conf;
  for (int i = 0; i < 8000; ++i) {
    conf += "vrrp_instance A" + std::to_string(i) + " {\n interface eth" + std::to_string(i) +
            "\n virtual_router_id 51\n priority 100\n advert_int 1\n virtual_ipaddress {\n  10.0." +
            std::to_string(i / 250) + "." + std::to_string(i % 250 + 1) + "\n }\n}\n";
  }
  const auto begin = std::clock();
  REQUIRE(parse::text(conf).valid());
  return std::clock() - begin;
}

struct Case {
  std::string name;
  std::string conf;
  /// The finding that must be reported; none for input that is only long.
  std::string finding;
};

std::vector<Case> deeply_nested() {
  return {
      {"ten thousand unknown blocks in one another", repeated("a {\n", 10000) + repeated("}\n", 10000),
       "unknown-keyword"},
      {"a hundred thousand blocks never closed", repeated("a {\n", 100000), "missing-close-brace"},
      {"a hundred thousand instances in one another", repeated("vrrp_instance A {\n", 100000), "missing-close-brace"},
      {"ten thousand real servers never closed",
       "virtual_server 192.0.2.1 80 {\n" + repeated("real_server 192.0.2.2 80 {\n", 10000), "missing-close-brace"},
      {"a hundred thousand opening braces", std::string(100'000, '{'), "extra-open-brace"},
      {"a repetition with a hundred thousand parentheses",
       "~SEQ" + std::string(50'000, '(') + std::string(50'000, ')') + "\n", "unknown-keyword"},
      {"a list with a hundred thousand braces", "~LST(A, " + std::string(100'000, '{') + ") x\n", "unknown-keyword"},
      {"a hundred thousand superfluous braces", repeated("}\n", 100000), "extra-close-brace"},
  };
}

std::vector<Case> oversized() {
  return {
      {"one line of a megabyte", "global_defs {\nrouter_id " + std::string(1 << 20, 'x') + "\n}\n", "long-line"},
      {"a keyword of a megabyte", std::string(1 << 20, 'x') + "\n", "unknown-keyword"},
      {"a megabyte of words", "vrrp_instance " + repeated("a ", 1 << 19) + "{\n}\n", "bad-value"},
      {"a megabyte of quotes", repeated("\"", (1 << 20) + 1) + "\n", "unknown-keyword"},
      {"a repetition of a thousand million", "~SEQ(X, 1, 1000000000) a\n", "bad-repetition"},
      {"repetitions of repetitions of nothing", "~SEQ(A, 90000) ~SEQ(B, 90000) ~SEQ(C, 90000) @nobody x\n",
       "expansion-too-large"},
      {"a megabyte repeated", "~SEQ(A, 90000) " + std::string(1 << 20, 'x') + "\n", "expansion-too-large"},
      {"a megabyte used again and again", "$A=" + std::string(1 << 19, 'x') + "\n" + repeated("x ${A} y\n", 1000),
       "expansion-too-large"},
      {"a parameter that grows by itself", "$A=x $A $A\n" + repeated("$A\n", 1000), "expansion-too-large"},
      {"a parameter that begins with itself", "$A=$A x $A\n" + repeated("$A\n", 1000), "recursive-parameter"},
      {"parameters that double each other", "$A= \\\n$B \\\n$B\n$B= \\\n$C \\\n$C\n$C= \\\n$A \\\n$A\n$A\n",
       "expansion-too-large"},
      {"a file that includes itself twice", "include main.conf\ninclude main.conf\n", "include-too-deep"},
      {"a file that includes itself by other names", "include ./main.conf\ninclude a/../main.conf\n",
       "include-no-match"},
      {"names without end", "include " + repeated("{a,b}", 200) + "\n", "expansion-too-large"},
      {"names within names", "include " + repeated("{a,", 5000) + repeated("}", 5000) + "\n", "expansion-too-large"},
      {"directories without end", "include /*/*/*/*/*/*/*/*/*/*\n", "expansion-too-large"},
      {"every byte there is",
       [] {
         std::string all = "x";
         for (int i = 0; i < 65536; ++i) (all += static_cast<char>(i & 0xff)) += static_cast<char>(i >> 8);
         return all;
       }(),
       "nul-byte"},
      {"text that is no UTF-8", "\xfe\xc0\x80 \xed\xa0\x80 {\n\x80\x80\n}\n", "unknown-keyword"},
      {"ten thousand unknown names among ten thousand",
       [] {
         std::string all;
         for (int i = 0; i < 10000; ++i) all += "vrrp_script s" + std::to_string(i) + " {\n script /x\n}\n";
         all += "vrrp_instance A {\ntrack_script {\n";
         for (int i = 0; i < 10000; ++i) all += "t" + std::to_string(i) + "\n";
         return all + "}\n}\n";
       }(),
       "unknown-tracked-object"},
      {"twenty thousand unicast instances of one ID",
       [] {
         std::string all;
         for (int i = 0; i < 20000; ++i) {
           const auto peer = "10.0." + std::to_string(i / 250) + "." + std::to_string(i % 250 + 1);
           all += "vrrp_instance A" + std::to_string(i) +
                  " {\n interface eth0\n virtual_router_id 51\n unicast_peer {\n  " + peer + "\n }\n}\n";
         }
         return all +
                "vrrp_instance B {\n interface eth0\n virtual_router_id 51\n unicast_peer {\n 10.0.79.250\n}\n}\n";
       }(),
       "duplicate-vrid"},
      {"ten thousand errors behind a million lines", repeated("\n", 1000000) + repeated("x\n", 10000),
       "unknown-keyword"},
  };
}

}  // namespace

TEST_CASE("pathological input is parsed in bounded time", "[lengthy]") {
  // The slowest case needs about six times as long as the ordinary file, with and without sanitizers.
  static const auto limit = 20 * ordinary_time();
  const auto make_cases = GENERATE(&deeply_nested, &oversized);
  for (const auto &[name, conf, finding] : make_cases()) {
    const auto begin = std::clock();
    const auto loaded = parse::text(conf);
    const auto text = parse::rendered(loaded);
    CAPTURE(name, text.substr(0, 2000));
    CHECK(parse::found(loaded, finding));
    CHECK(std::clock() - begin < limit);
    // Each of at most 5,000 findings of each severity has a few short lines.
    CHECK(text.size() < 20'000'000);
  }
}

TEST_CASE("includes, repetitions and parameters share one depth") {
  const auto chain = [](unsigned files, std::size_t repetitions) {
    std::map<std::string, std::string> texts{{"main.conf", "include 1\n"}, {std::to_string(files), "! the end\n"}};
    for (unsigned file = 1; file < files; ++file)
      texts[std::to_string(file)] = repeated("~SEQ(i,1) ", repetitions) + "include " + std::to_string(file + 1) + "\n";
    return parse::files(texts);
  };
  CHECK(chain(max_depth, 0).valid());
  CHECK(chain(10, 10).valid());
  for (const auto &loaded : {chain(max_depth + 1, 0), chain(10, 90), chain(99, 6)})
    CHECK(parse::rendered(loaded).find("nested more than 100 deep") != std::string::npos);
}

TEST_CASE("a limit that ends the reading is named with its number, and is the only finding") {
  std::map<std::string, std::string> doubling{{"main.conf", "include 0\n"}};
  for (int file = 0; file < 30; ++file)
    doubling[std::to_string(file)] = "nonsense\n" + repeated("include " + std::to_string(file + 1) + "\n", 2);
  const auto loaded = parse::files(doubling);
  CHECK(parse::findings(loaded) == Lines{"expansion-too-large"});
  CHECK(loaded.diagnostics.count(Severity::error) == 1);
  CHECK(parse::rendered(loaded).find("more than 20000 files are read") != std::string::npos);
}

TEST_CASE("nested repetitions that must exceed the limit are refused before their first round") {
  const std::string nest =
      GENERATE("~SEQ(A,1,1000) ~SEQ(B,1,1000) ~SEQ(C,1,1000)", "~LST(A, a, b) ~SEQx(B,999) ~SEQ(C,999)",
               "~SEQ(A,1) ~SEQ(B,5) ~SEQ(C,100000)", "~SEQ(A,1000,1001) ~SEQ(B,$A) ~SEQ(C,1000)");
  const auto loaded = parse::text(nest + " x $A $B $C\n");
  CHECK(parse::findings(loaded) == Lines{"expansion-too-large"});
  CHECK(parse::rendered(loaded).find("more than 500000 iterations") != std::string::npos);
  CHECK(loaded.source.lines().size() == 1);
}

TEST_CASE("each variable of a list counts as an iteration") {
  const auto loaded = parse::text("~LST({a" + repeated(",b", 1000) + "}" + repeated(",{1}", 1000) + ") $c=1\n");
  CHECK(parse::findings(loaded) == Lines{"expansion-too-large"});
}

TEST_CASE("parameters may expand to their limit in bytes") {
  const auto exceeds_limit = [](std::size_t uses) {
    MemoryFiles files{{{"main.conf", "$A=" + std::string(1000, 'x') + "\n" + repeated("$A\n", uses)}}};
    LoadOptions options;
    options.source.file = std::string{"main.conf"};
    options.source.limits.bytes = 10'000;
    return parse::found(load(options, files), "expansion-too-large");
  };
  CHECK_FALSE(exceeds_limit(10));
  CHECK(exceeds_limit(11));
}

TEST_CASE("nested repetitions are read if they reach the limit but do not exceed it") {
  const auto load_with_limit = [](const std::string &text, std::size_t expansions) {
    MemoryFiles files{{{"main.conf", text}}};
    LoadOptions options;
    options.source.file = std::string{"main.conf"};
    options.source.limits.expansions = expansions;
    return load(options, files);
  };
  const std::string nest = "~SEQ(A,4) ~LST(B,x,y) ~SEQ(C,3) use_pid_dir\n";
  CHECK(load_with_limit(nest, 4 + 8 + 24).source.lines().size() == 24);
  CHECK(parse::found(load_with_limit(nest, 4 + 8 + 23), "expansion-too-large"));
  CHECK(load_with_limit("~SEQ(A,30) @nobody ~SEQ(B,30) x\n", 30).valid());
  // The limit also holds within the substitution of one line.
  const auto doubling = load_with_limit("$A=x $A $A\n$A\n", 100);
  CHECK(parse::findings(doubling) == Lines{"expansion-too-large"});
  CHECK(doubling.source.expansions().size() < 200);
}

TEST_CASE("each include of a file that includes itself is reported once") {
  const auto loaded = parse::text("include main.conf\ninclude main.conf\n");
  CHECK(parse::findings(loaded) == Lines{"include-too-deep", "include-too-deep"});
}

TEST_CASE("an error is not lost behind any number of warnings and notes") {
  const auto many = repeated("linkbeat_use_polling\nglobal_defs {\n lvs_process_name x\n}\n", 6000);
  const auto loaded = parse::text(many + parse::instance("priority 300"));
  CHECK(loaded.diagnostics.dropped() > 0);
  CHECK_FALSE(loaded.valid());
  CHECK(parse::found(loaded, "out-of-range"));
}

TEST_CASE("a fatal error is detected even beyond the limit of stored errors") {
  const auto loaded = parse::text(repeated("nonsense\n", 6000) + parse::instance("priority"));
  CHECK_FALSE(loaded.runnable());
  CHECK(loaded.diagnostics.count(Severity::error) == 6001);
  CHECK(parse::render_test(loaded.diagnostics, loaded.source).exit_code == 2);
  CHECK(parse::rendered(loaded).ends_with("6001 errors; 1001 of them not shown\n"));
}

TEST_CASE("quoted input is shortened and has no control bytes") {
  const auto loaded = parse::text("\x1b[31m" + std::string(5000, 'x') + "\xc3\xa4\n");
  const auto text = parse::rendered(loaded);
  CHECK(text.find('\x1b') == std::string::npos);
  CHECK(text.size() < 2500);
  CHECK(parse::render_test(loaded.diagnostics, loaded.source).text.find('\x1b') == std::string::npos);
  CHECK(render_line(loaded.diagnostics.findings().front(), loaded.source).find('\x1b') == std::string::npos);
}

TEST_CASE("an escape character that was pasted from a terminal is named") {
  const auto text = parse::rendered(parse::text(parse::instance("\x1b[32mnopreempt\x1b[0m")));
  CHECK(text.find("unknown keyword `<U+001B>[32mnopreempt<U+001B>[0m`") != std::string::npos);
  CHECK(text.find("U+001B, the escape character") != std::string::npos);
}

TEST_CASE("a finding names only the nearest of many includes") {
  std::map<std::string, std::string> texts{{"main.conf", "include 1\n"}, {"50", "nonsense\n"}};
  for (int file = 1; file < 50; ++file) texts[std::to_string(file)] = "include " + std::to_string(file + 1) + "\n";
  const auto text = parse::rendered(parse::files(texts));
  CHECK(text.ends_with("included from 41:1:1\n1 error\n"));
}

TEST_CASE("a line far down a file is shown as it is") {
  for (const auto lines : {0U, 1U, 62U, 63U, 64U, 65U, 127U, 128U, 1000U}) {
    const auto loaded = parse::text(repeated("! nothing\n", lines) + "track_it\n! and more\n");
    CAPTURE(lines);
    CHECK(parse::rendered(loaded).find("main.conf:" + std::to_string(lines + 1) +
                                       ":1: error: unknown keyword `track_it` here [unknown-keyword]\n"
                                       "    track_it\n    ^~~~~~~~\n") == 0);
  }
}

}  // namespace bounds_test
