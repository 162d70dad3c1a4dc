// One smallest configuration for each complaint of keepalived 2.2.7, and similar ones that it accepts.
//
//   complaints CONTEXTS TABLE DIFFERENCES
//
// TABLE is tab separated and has a heading. Its columns:
//   context, statement  the configuration: that context of CONTEXTS with the statement in place of @@, where
//                       " ; " ends a line
//   rc_2.2.7            the exit status of keepalived's -t (see record_complaints)
//   runs_2.2.7          whether keepalived runs the configuration; if it does, we must
//   finding             what --check must show; "-" if nothing is required
//   ours, difference    our exit status where it differs on purpose, and the subject of its entry in DIFFERENCES

#include <print>

#include "base/format.hpp"
#include "parser/load.hpp"
#include "parser/output/dump.hpp"
#include "parser/output/render.hpp"
#include "table_host.hpp"

namespace {

using namespace corpus;

/// The configuration, and the directory /tmp.
class CaseFiles final : public FileReader {
 public:
  explicit CaseFiles(std::string text) : files_{{{"main.conf", std::move(text)}, {"/tmp", ""}}} {}
  std::expected<std::string, FileFailure> read(const std::string &path) override {
    if (path == "/tmp") return std::unexpected(FileFailure{FileFailure::Kind::directory, 0});
    return files_.read(path);
  }
  std::vector<std::string> glob(const std::string &pattern) override { return files_.glob(pattern); }

 private:
  MemoryFiles files_;
};

/// `host` is null for a start of the daemon, which does not ask it.
Loaded load_case(const std::string &text, const HostFacts *host, bool testing) {
  CaseFiles files{text};
  LoadOptions options;
  options.source.file = std::string{"main.conf"};
  options.testing = testing;
  options.host = host;
  return load(options, files);
}

bool shows(const Loaded &loaded, std::string_view name) {
  return std::ranges::any_of(loaded.diagnostics.findings(),
                             [=](const Finding &finding) { return !finding.implied && finding.kind().name == name; });
}

/// Returns the words of a page with one blank after each, because a subject may span two lines.
std::string read_unwrapped(const char *path) {
  std::ifstream page{path};
  std::string text;
  for (std::string word; page >> word;) text += word + ' ';
  return text;
}

/// Returns how our results for one case differ from the table; empty if they match.
std::string check_row(const std::string &text, Row row, const std::string &differences) {
  const TableHost host{"eth0,eth1,tun0,nomcast0", false};
  const auto tested = load_case(text, &host, true);
  const auto verdict = render_test(tested.diagnostics, tested.source);
  const auto &wanted = row["ours"].empty() ? row["rc_2.2.7"] : row["ours"];
  if (std::to_string(verdict.exit_code) != wanted)
    return sempervivum::base::format("-t ends with {} instead of {}\n{}", verdict.exit_code, wanted, verdict.text);
  if (!row["ours"].empty() &&
      differences.find(sempervivum::base::format("**{}**", row["difference"])) == std::string::npos)
    return "its difference is not documented";
  const auto checked = load_case(text, &host, false);
  if (row["finding"] == "-" ? verdict.exit_code != 0 : !shows(checked, row["finding"]))
    return sempervivum::base::format("--check does not show {}\n{}", row["finding"],
                                     render(checked.diagnostics, checked.source));
  const auto started = load_case(text, nullptr, false);
  if (row["runs_2.2.7"] == "yes" && !started.runnable()) return "keepalived runs it, and we do not";
  if (load_case(dump_text(started.config), nullptr, false).config != started.config)
    return "the dump reads back as something else";
  return {};
}

}  // namespace

int main(int count, char **arguments) {
  if (count != 4) {
    std::print("complaints CONTEXTS TABLE DIFFERENCES\n");
    return 2;
  }
  const auto contexts = read_contexts(arguments[1]);
  const auto rows = read_table(arguments[2]);
  const auto differences = read_unwrapped(arguments[3]);
  std::size_t wrong = 0;
  std::size_t reviewed = 0;
  for (const auto &row : rows) {
    const auto fault = check_row(complaint_case(contexts, row), row, differences);
    if (!fault.empty()) std::print("{}: {}: {}\n", row.at("context"), row.at("statement"), fault);
    wrong += !fault.empty();
    reviewed += row.contains("ours") && !row.at("ours").empty();
  }
  std::print("{} cases, {} reviewed differences, {} wrong\n", rows.size(), reviewed, wrong);
  return wrong == 0 && !rows.empty() ? 0 : 1;
}
