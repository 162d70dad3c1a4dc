// Follows the advice of every kind of finding. test/data/advice has the cases, and its README their format.
#include <map>
#include <regex>
#include <set>

#include "advice_cases.hpp"
#include "catch.hpp"
#include "nodes.hpp"
#include "parser/output/dump.hpp"
#include "parser/schema/suggest.hpp"

namespace advice_test {

using namespace advice_cases;

namespace {

struct Outcome {
  /// The findings that are shown; of a pair, those of both files and of their comparison.
  std::vector<Finding> findings;
  std::vector<std::string> dumps;
  std::string rendered;

  void add(const Diagnostics &diagnostics, const Source &source) {
    for (const auto &finding : diagnostics.findings())
      if (!finding.implied) findings.push_back(finding);
    rendered += render(diagnostics, source);
  }
};

Outcome check(const Files &files, const Entry &entry, const std::string &executable = {}) {
  Outcome outcome;
  for (const auto &text : files) {
    const auto loaded = load_file(text, entry, executable);
    outcome.add(loaded.diagnostics, loaded.source);
    outcome.dumps.push_back(std::regex_replace('\n' + dump_text(loaded.config), std::regex{"\n +"}, "\n"));
  }
  if (const parse::Nodes nodes{files}; nodes.are_cluster())
    outcome.add(nodes.comparison().diagnostics, nodes.comparison().source);
  return outcome;
}

struct Dumps {
  std::vector<std::string> intended;
  std::vector<std::string> before;
  std::vector<std::string> after;
};

void check_meaning(const std::string &meaning, const Dumps &dumps) {
  CAPTURE(meaning);
  if (meaning == "as intended") {
    CHECK(dumps.after == dumps.intended);
  } else if (meaning == "as before") {
    CHECK(dumps.after == dumps.before);
  } else {
    const bool is_wanted = !meaning.starts_with("not ");
    const auto lines = '\n' + as_lines(meaning.substr(is_wanted ? 0 : 4)) + '\n';
    CAPTURE(dumps.after.back());
    CHECK((dumps.after.back().find(lines) != std::string::npos) == is_wanted);
  }
}

void follow(const Entry &entry) {
  const auto &kind = entry.head.text;
  const auto intended = check(intended_files(entry), entry);
  const auto files = spoilt_files(entry);
  auto executable = entry.text_of("executable");
  const auto before =
      check(entry.has("saved") ? Files{saved_as(entry.text_of("saved"), files.front())} : files, entry, executable);
  CAPTURE(before.rendered);
  const std::regex pattern{entry.text_of("help")};
  std::smatch help;
  const auto has_that_help = [&](const Finding &finding) {
    return finding.kind().name == kind && std::regex_match(finding.help, help, pattern);
  };
  REQUIRE(std::ranges::any_of(before.findings, has_that_help));
  CHECK(help.str().find("**") == std::string::npos);

  if (help.format(entry.text_of("chmod")) == executable) executable.clear();
  const auto after = check(fixed_files(entry, help), entry, executable);
  CAPTURE(after.rendered);
  for (const auto &finding : after.findings) {
    CHECK(finding.kind().name != kind);
    CHECK(finding.severity == Severity::note);
  }
  for (const auto &step : entry.steps)
    if (step.verb == "means") check_meaning(step.text, {intended.dumps, before.dumps, after.dumps});
}

bool is_known_verb(const Step &step) {
  static const std::regex verbs{"pair|saved|executable|chmod|help|means|(spoil|fix)[12]?"};
  return slots.contains(step.verb) || std::regex_match(step.verb, verbs);
}

}  // namespace

TEST_CASE("following the advice removes the finding, leaves no error or warning, and keeps the meaning") {
  static const auto entries = read_entries();
  const auto &entry = entries[GENERATE(range(std::size_t{0}, entries.size()))];
  if (entry.head.verb != "case") return;
  CAPTURE(entry.place, entry.head.text);
  REQUIRE(std::ranges::all_of(entry.steps, is_known_verb));
  REQUIRE(entry.has("help"));
  REQUIRE(entry.has("means"));
  follow(entry);
}

TEST_CASE("every kind of finding has a case that follows its advice, or a reason why it has no concrete fix") {
  std::map<std::string, std::set<std::string>> verbs;
  for (const auto &entry : read_entries()) {
    const auto [kind, reason] = step_of(entry.head.text);
    CAPTURE(entry.place);
    CHECK(std::set<std::string>{"case", "followed-in", "no-fix"}.contains(entry.head.verb));
    CHECK(reason.empty() == (entry.head.verb == "case"));
    verbs[kind].insert(entry.head.verb);
  }
  for (const auto &kind : all_finding_kinds()) {
    CAPTURE(kind.name);
    const auto &own = verbs[std::string{kind.name}];
    CHECK_FALSE(own.empty());
    CHECK((!own.contains("no-fix") || own.size() == 1));
  }
  CHECK(verbs.size() == finding_kinds);
}

TEST_CASE("every advised weight causes a failover in both directions") {
  const auto difference = GENERATE(10, 40, 99);
  const auto *weight = GENERATE("weight 2", "weight -5");
  const auto *command = GENERATE("/x", "\"/bin/ping 10.0.0.254\"");
  const auto nopreempt = GENERATE(0U, 1U, 2U, 3U);
  Files files{parse::node(100 + difference, (nopreempt & 1U) != 0 ? "nopreempt" : ""),
              parse::node(100, (nopreempt & 2U) != 0 ? "nopreempt" : "")};
  for (auto &file : files) file = replaced(replaced(file, "weight -20", weight), "/x", command);
  const auto help = parse::Nodes{files}.rendered();
  CAPTURE(help);
  std::smatch advised;
  const bool advises_weight = std::regex_search(help, advised, std::regex{"use `(weight -\\d+)` on all nodes"});
  REQUIRE((advises_weight || help.find("remove `weight` on all nodes") != help.npos));
  for (auto &file : files) {
    file = replaced(file, weight, advises_weight ? advised.str(1) : "");
    if (help.find("remove `nopreempt`") != help.npos) file = replaced(file, "nopreempt", "");
  }
  CHECK(parse::Nodes{files}.rendered().empty());
}

TEST_CASE("a line that works as meant is no error, and -t complains about it as keepalived does") {
  const auto [slot, line] = GENERATE(table<std::string, std::string>({
      {"service", "persistence_timeout 0"},
      {"service", "lb_kind nat"},
      {"service", "lb_algo WLC"},
      {"check", "bind_port 0"},
      {"global", "vrrp_startup_delay 0"},
      {"global", "vrrp_garp_interval 0.0"},
      {"top", "vrrp_track_process p { ; process x ; delay 0 ; }"},
      {"instance", "state backup"},
      {"instance", "state SLAVE"},
      {"vip", "192.0.2.9/24 // the new shop"},
  }));
  const auto loaded = parse::text(intended_files({{}, {}, {{slot, line}}}).front());
  CAPTURE(line, parse::rendered(loaded));
  CHECK(loaded.valid());
  CHECK(loaded.diagnostics.count(Severity::warning) + loaded.diagnostics.count(Severity::note) == 1);
  CHECK(render_test(loaded.diagnostics, loaded.source).exit_code == 5);
}

TEST_CASE("no suggestion changes what the author meant") {
  const auto [slot, line] = GENERATE(table<std::string, std::string>({
      {"service", "lb_kind FNAT"},
      {"global", "email_faults"},
      {"script", "weight=0"},
      {"end", "vrrp_sync_group G { ; group { ; VI_1 ; VI_2 ; } ; }"},
  }));
  const auto loaded = parse::text(intended_files({{}, {}, {{slot, line}}}).front());
  CAPTURE(line, parse::rendered(loaded));
  CHECK_FALSE(loaded.valid());
  CHECK(parse::rendered(loaded).find("did you mean") == std::string::npos);
}

TEST_CASE("every deprecated keyword says what to write instead") {
  for (const auto *table : all_keyword_tables())
    for (const auto &row : table->rows) {
      CAPTURE(row.name);
      if (row.deprecated || row.discouraged) CHECK_FALSE(successor_advice(row).empty());
    }
}

}  // namespace advice_test
