#include "daemon/config/check_report.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <optional>
#include <ranges>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/escape.hpp"
#include "base/fd.hpp"
#include "base/format.hpp"
#include "base/host_name.hpp"
#include "base/whole_file.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/config/piped_files.hpp"
#include "daemon/options/exit_code.hpp"
#include "parser/cluster/cluster.hpp"
#include "parser/grammar/directives.hpp"
#include "parser/output/render.hpp"
#include "parser/output/render_machine.hpp"

namespace sempervivum::daemon {
namespace {

/// NO_COLOR counts if it is set and not empty (no-color.org).
bool wants_colours() {
  const char *refused = std::getenv("NO_COLOR");
  return isatty(STDOUT_FILENO) == 1 && (refused == nullptr || *refused == '\0');
}

/// Returns a document for each configuration, unless the style merges them.
std::string findings_text(std::span<const parser::SourceFindings> all, const Options &options) {
  if (options.style == Style::json_merged) return parser::render_json(all);
  if (options.style == Style::sarif_merged) return parser::render_sarif(all, SEMPERVIVUM_VERSION);
  std::string text;
  for (const auto &[findings, source] : all)
    if (options.style == Style::json)
      text += parser::render_json(findings, source);
    else if (options.style == Style::sarif)
      text += parser::render_sarif(findings, source, SEMPERVIVUM_VERSION);
    else
      text += parser::render(findings, source, {.colours = options.colours.value_or(wants_colours())});
  return text;
}

/// Returns the line for files without findings. `scope` says what has been checked.
std::string success_line(std::span<const std::string> names, std::string_view scope = {}) {
  return base::format("{}: no problems found{}\n", base::for_terminal(base::join(names, ", ")), scope);
}

/// Prints the findings of each file, then those of their comparison, or else `success`. Returns the exit status.
int report_findings(std::span<const parser::Loaded> files, const parser::Comparison *comparison, const Options &options,
                    std::string_view success) {
  std::vector<parser::SourceFindings> all;
  for (const auto &file : files) all.push_back({file.diagnostics, file.source});
  if (comparison != nullptr) all.push_back({comparison->diagnostics, comparison->source});
  auto text = findings_text(all, options);
  // Scripts and cron jobs take any output for a problem.
  if (text.empty() && isatty(STDOUT_FILENO) == 1) text = success;
  // A program reads JSON and SARIF in place of the exit status.
  if (!print_result(text) && options.style != Style::text) return exit_fatal;
  const auto fails = [&](const parser::SourceFindings &one) {
    return one.diagnostics.count(parser::Severity::error) > 0 ||
           (options.check_strict && one.diagnostics.count(parser::Severity::warning) > 0);
  };
  return std::ranges::any_of(all, fails) ? exit_fatal : exit_ok;
}

/// Loads each FILE or FILE@ID.
std::vector<parser::Loaded> check_each(const Options &options, CheckScope scope, PipedFiles &reader) {
  std::vector<parser::Loaded> loaded;
  for (const auto &argument : options.files_to_check) {
    auto one = options;
    const auto [file, config_id] = parser::parse_node_argument(argument);
    one.config_file = file;
    if (!config_id.empty()) one.config_id = config_id;
    loaded.push_back(check_file(one, scope, reader));
  }
  return loaded;
}

/// Reports the findings of several files and of their comparison.
int report_cluster(std::span<parser::Loaded> loaded, const Options &options) {
  const auto &files = options.files_to_check;
  const auto names = parser::node_names(files, parser::config_id_of(base::host_name()));
  std::vector<parser::NodeFile> nodes;
  for (std::size_t at = 0; at < files.size(); ++at)
    if (std::ranges::find(files, files[at]) == files.begin() + static_cast<std::ptrdiff_t>(at))
      nodes.push_back({names[at], &loaded[at]});
  auto comparison = parser::compare_nodes(nodes);
  const auto scope = base::format("{}{}", comparison ? " in or between the files" : "",
                                  options.check_host ? "" : "; their hosts were not examined");
  if (comparison) parser::hide_shared_findings(loaded);
  if (!comparison && nodes.size() > 1) comparison = parser::unrelated_nodes(nodes);
  return report_findings(loaded, comparison ? &*comparison : nullptr, options, success_line(files, scope));
}

/// A service finds programs in directories that the PATH of cron or of an ordinary user lacks.
void append_service_path() {
  const char *own = std::getenv("PATH");
  const std::string service = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
  setenv("PATH", (own == nullptr ? service : own + (":" + service)).c_str(), 1);
}

/// Says why a file without errors fails, and returns the exit status.
int fail_check(std::string_view why) {
  // The exit status is the verdict, also if the reader has closed the pipe.
  std::ignore = base::write_all(base::Fd{STDERR_FILENO}, base::format("the check fails, because {}\n", why));
  return exit_fatal;
}

/// Returns the exit status for files without errors. `lacks` are kinds of findings.
int report_lacks(const std::vector<std::string_view> &lacks) {
  return lacks.empty() ? exit_ok : fail_check("this host lacks what the file needs: " + base::join(lacks, ", "));
}

/// These files are yet to be started, and a start without a source address leads to FAULT state.
std::vector<std::string_view> lacks_at_start(std::span<const parser::Loaded> files) {
  std::set<std::string_view> lacks;
  for (const auto &file : files) {
    lacks.insert_range(file.diagnostics.lacks());
    for (const auto id : {parser::FindingId::foreign_source, parser::FindingId::vip_is_only_address})
      if (file.diagnostics.seen(id)) lacks.insert(kind_of(id).name);
  }
  return {lacks.begin(), lacks.end()};
}

/// Returns whether the file serves nothing, and has an include without a wildcard whose file is missing.
bool is_idle_without_its_include(const parser::Loaded &file) {
  const auto names_missing_file = [&](const parser::Finding &finding) {
    if (finding.id != parser::FindingId::include_no_match && finding.id != parser::FindingId::quoted_include)
      return false;
    const auto include = parser::grammar::parse_include(file.source.text(finding.span));
    return include && include->pattern.find_first_of("*?[") == std::string_view::npos;
  };
  return std::ranges::any_of(file.diagnostics.findings(), names_missing_file) &&
         parser::serves_nothing(file.config, file.source);
}

int report_missing_include(std::string_view name) {
  return fail_check(base::format("an included file is missing, and without it {} has no VIP and no virtual server",
                                 base::for_terminal(name)));
}

/// A template whose variable is unset renders a file that removes all VIPs. A file whose wildcard matches nothing
/// passes, because a tool may check it before it installs the included files.
int report_idle_files(std::span<const parser::Loaded> files, std::span<const std::string> names) {
  int status = exit_ok;
  for (const auto &[file, name] : std::views::zip(files, names)) {
    if (is_idle_without_its_include(file))
      status = report_missing_include(name);
    else if (parser::serves_nothing(file.config, file.source) &&
             !file.diagnostics.seen(parser::FindingId::include_no_match))
      status = fail_check(base::format(
          "{} has no VIP and no virtual server; an instance that needs no VIP says so with `no_virtual_ipaddress`",
          base::for_terminal(name)));
  }
  return status;
}

bool prevents_start(const parser::Finding &finding) { return finding.kind().fatal && !finding.allows_start; }

/// The daemon may be able to read a file that this user cannot.
bool surely_prevents_start(const parser::Finding &finding) {
  return prevents_start(finding) && finding.id != parser::FindingId::file_unreadable &&
         finding.id != parser::FindingId::include_unreadable;
}

void report_failing_start(const parser::Loaded &file) {
  if (std::ranges::none_of(file.diagnostics.findings(), surely_prevents_start)) return;
  // The exit status is the verdict, also if the reader has closed the pipe.
  std::ignore = base::write_all(base::Fd{STDOUT_FILENO}, "the daemon would not start on this host with this file\n");
}

}  // namespace

bool would_not_start(const parser::Loaded &file) {
  return std::ranges::any_of(file.diagnostics.findings(), prevents_start);
}

bool print_result(std::string_view text, base::Fd stream) {
  if (base::write_all(stream, text)) return true;
  const base::SystemError error{errno, "write to standard output"};
  if (!base::is_output_wanted(stream)) return true;
  // If this message is lost too, the exit status remains.
  std::ignore = base::write_all(base::Fd{STDERR_FILENO}, base::format("Cannot {}\n", error.message()));
  return false;
}

int check_nodes(std::span<const parser::Loaded> loaded, std::span<const std::string> names, bool hosts_pass,
                const Options &options) {
  std::vector<parser::NodeFile> nodes;
  for (const auto &[name, file] : std::views::zip(names, loaded)) nodes.push_back({name, &file});
  auto comparison = parser::compare_nodes(nodes);
  if (!comparison && nodes.size() > 1) comparison = parser::unrelated_nodes(nodes);
  return report_findings(loaded, comparison ? &*comparison : nullptr, options,
                         hosts_pass ? success_line(names, comparison ? " in or between the files" : "") : "");
}

int run_host_check(const Options &options, const std::optional<parser::ReplacedDaemon> &replaced) {
  append_service_path();
  parser::DiskFiles reader;
  const auto loaded = check_file(options, CheckScope::this_host, reader, replaced);
  const auto status = report_findings({&loaded, 1}, nullptr, options, success_line({&options.config_file, 1}));
  if (status != exit_ok) return status;
  if (is_idle_without_its_include(loaded)) return report_missing_include(options.config_file);
  return report_lacks(loaded.diagnostics.lacks());
}

int run_check(const Options &options) {
  auto all = options;
  if (all.files_to_check.empty()) all.files_to_check.push_back(options.config_file);
  PipedFiles reader;
  if (options.config_file_given || !options.files_to_check.empty())
    for (const auto &argument : all.files_to_check) reader.add(parser::parse_node_argument(argument).file);
  else
    all.check_host = true;
  if (all.check_host) append_service_path();
  const bool is_single = all.files_to_check.size() == 1;
  auto loaded = check_each(all, is_single || all.check_host ? CheckScope::this_host : CheckScope::any_host, reader);
  const auto status =
      is_single ? report_findings(loaded, nullptr, all, success_line(all.files_to_check)) : report_cluster(loaded, all);
  if (is_single && all.style == Style::text) report_failing_start(loaded.front());
  if (status != exit_ok || !all.check_host) return status;
  const auto for_lacks = report_lacks(lacks_at_start(loaded));
  return for_lacks == exit_ok ? report_idle_files(loaded, all.files_to_check) : for_lacks;
}

}  // namespace sempervivum::daemon
