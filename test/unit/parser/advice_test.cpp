// Follows the advice of every kind of finding. test/data/advice has the cases, and its README their format.
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>

#include "catch.hpp"
#include "fake_host.hpp"
#include "nodes.hpp"
#include "parser/output/dump.hpp"
#include "parser/schema/suggest.hpp"

namespace advice_test {

using namespace sempervivum::parser;

namespace {

struct Step {
  std::string verb;
  std::string text;
};

/// A line without indentation, and the indented lines below it.
struct Entry {
  Step head;
  std::string place;
  std::vector<Step> steps{};

  bool has(std::string_view verb) const { return std::ranges::find(steps, verb, &Step::verb) != steps.end(); }
  /// Returns the text of the first step with this verb, or an empty string.
  std::string text_of(std::string_view verb) const {
    const auto step = std::ranges::find(steps, verb, &Step::verb);
    return step == steps.end() ? std::string{} : step->text;
  }
};

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (auto at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

std::string as_lines(const std::string &text) {
  return replaced(replaced(replaced(text, " ; ", "\n"), "<NBSP>", "\xc2\xa0"), "<NUL>", {"\0", 1});
}

Step step_of(const std::string &line) {
  const auto begin = line.find_first_not_of(' ');
  const auto end = std::min(line.find(' ', begin), line.size());
  return {line.substr(begin, end - begin), line.substr(std::min(line.find_first_not_of(' ', end), line.size()))};
}

std::vector<Entry> read_entries() {
  std::vector<Entry> entries;
  for (const auto &file : std::filesystem::directory_iterator{ADVICE_DATA}) {
    if (file.path().extension() != ".txt") continue;
    std::ifstream stream{file.path()};
    int number = 0;
    for (std::string line; std::getline(stream, line);) {
      ++number;
      if (line.empty() || line.starts_with('#')) continue;
      if (line.starts_with(' '))
        entries.back().steps.push_back(step_of(line));
      else
        entries.push_back({step_of(line), file.path().filename().string() + ':' + std::to_string(number)});
    }
  }
  return entries;
}

/// A file without findings. Each <NAME> is a place where a case may add lines.
const std::string sound_file = as_lines(
    "global_defs { ; enable_script_security ; <global> ; } ; <top> ; vrrp_script chk { ; script /x ; <script> ; } ; "
    "vrrp_instance VI_1 { ; interface eth0 ; virtual_router_id 51 ; priority 100 ; track_script { ; chk ; } ; "
    "virtual_ipaddress { ; 192.0.2.100/24 ; <vip> ; } ; <instance> ; } ; <end> ; ");
const std::string sound_service = as_lines(
    "virtual_server 192.0.2.100 80 { ; lb_algo rr ; lb_kind DR ; protocol TCP ; <service> ; "
    "real_server 192.0.2.8 80 { ; TCP_CHECK { ; <check> ; } ; <real> ; } ; } ; ");
const std::string second_instance = as_lines(
    "vrrp_instance VI_2 { ; interface eth0 ; virtual_router_id 52 ; priority 100 ; "
    "virtual_ipaddress { ; 192.0.2.101/24 ; } ; <second> ; } ; ");
const std::set<std::string> slots{"global", "top",     "script", "vip",  "instance",
                                  "end",    "service", "check",  "real", "second"};

using Files = std::vector<std::string>;

/// Applies "FROM => TO" to each file that the verb's number selects. FROM must occur.
void edit(Files &files, const Step &step, const std::smatch *help = nullptr) {
  const auto arrow = step.text.find(" =>");
  REQUIRE(arrow != std::string::npos);
  const auto from = as_lines(step.text.substr(0, arrow));
  const auto written = step.text.substr(std::min(arrow + 4, step.text.size()));
  const auto to = as_lines(help != nullptr ? help->format(written) : written);
  bool is_applied = false;
  for (std::size_t node = 0; node < files.size(); ++node) {
    const bool is_selected = std::isdigit(step.verb.back()) == 0 || step.verb.ends_with(std::to_string(node + 1));
    if (!is_selected || files[node].find(from) == std::string::npos) continue;
    files[node] = parse::changed(files[node], from, to);
    is_applied = true;
  }
  CAPTURE(from);
  REQUIRE(is_applied);
}

/// Returns the files of the case as their author meant them, before the steps `spoil`.
Files intended_files(const Entry &entry) {
  auto text = sound_file;
  if (entry.has("second")) text = replaced(text, "<end>", second_instance + "<end>");
  if (entry.has("service") || entry.has("check") || entry.has("real")) text += sound_service;
  for (const auto &step : entry.steps)
    if (slots.contains(step.verb) && !step.text.empty())
      text = replaced(text, '<' + step.verb + '>', as_lines(step.text) + "\n<" + step.verb + '>');
  for (const auto &slot : slots) text = replaced(text, '<' + slot + ">\n", "");
  Files files{text};
  if (entry.has("pair")) files.push_back(replaced(text, "priority 100", "priority 90"));
  return files;
}

/// Returns the bytes that are on the disk after a step `saved`.
std::string saved_as(const std::string &form, const std::string &text) {
  if (form == "with byte order mark") return "\xef\xbb\xbf" + text;
  if (form == "with carriage returns") return replaced(text, "\n", "\r");
  if (form == "as NUL bytes") return std::string(text.size(), '\0');
  REQUIRE(form == "as UTF-16");
  std::string wide = "\xff\xfe";
  for (const char character : text) wide += {character, '\0'};
  return wide;
}

/// The files of a case, of which one may be executable.
class CaseFiles final : public FileReader {
 public:
  CaseFiles(const std::string &text, std::string executable) : files_{text}, executable_{std::move(executable)} {}
  sempervivum::base::Expected<std::string, FileFailure> read(const std::string &path) override {
    if (path == executable_) return sempervivum::base::unexpected(FileFailure{FileFailure::Kind::executable, 0});
    return files_.read(path);
  }
  KeyFile read_key(const std::string &path) override { return files_.read_key(path); }
  std::vector<std::string> glob(const std::string &pattern) override { return files_.glob(pattern); }

 private:
  parse::FakeFiles files_;
  std::string executable_;
};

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

/// As with --check, only a single file is checked against the host.
Outcome check(const Files &files, const Entry &entry, const std::string &executable = {}) {
  const parse::FakeHost host;
  Outcome outcome;
  for (const auto &text : files) {
    CaseFiles reader{text, executable};
    LoadOptions options;
    options.source.file = "main.conf";
    options.host = files.size() == 1 ? &host : nullptr;
    options.fast_failover = entry.head.text.starts_with("fast-failover-");
    const auto loaded = load(options, reader);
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
  auto files = intended_files(entry);
  const auto intended = check(files, entry);
  for (const auto &step : entry.steps)
    if (step.verb.starts_with("spoil")) edit(files, step);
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

  for (const auto &step : entry.steps)
    if (step.verb.starts_with("fix")) edit(files, step, &help);
  if (help.format(entry.text_of("chmod")) == executable) executable.clear();
  const auto after = check(files, entry, executable);
  CAPTURE(after.rendered);
  for (const auto &finding : after.findings) {
    CHECK(finding.kind().name != kind);
    CHECK(finding.kind().severity == Severity::note);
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
