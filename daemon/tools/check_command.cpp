#include "daemon/tools/check_command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/fd.hpp"
#include "base/whole_file.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/options/exit_code.hpp"
#include "parser/cluster/cluster.hpp"
#include "parser/load.hpp"
#include "parser/output/dump.hpp"
#include "parser/output/render.hpp"
#include "parser/output/render_machine.hpp"
#include "parser/output/schema_json.hpp"

namespace sempervivum::daemon {
namespace {

/// Prints what accompanies a verdict.
void print_to(int stream, std::string_view text) {
  // The exit status is the verdict, also if the reader has closed the pipe.
  std::ignore = base::write_all(base::Fd{stream}, text);
}

parser::Loaded load(const Options &options, CheckScope scope) {
  parser::DiskFiles files;
  return check_file(options, scope, files);
}

/// NO_COLOR counts if it is set and not empty (no-color.org).
bool wants_colours() {
  const char *refused = std::getenv("NO_COLOR");
  return isatty(STDOUT_FILENO) == 1 && (refused == nullptr || *refused == '\0');
}

/// Appends to a file without following a symbolic link.
bool append_to(const std::string &path, std::string_view text) {
  const base::UniqueFd file{open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0644)};
  return file && base::write_all(file.borrow(), text);
}

bool is_there(const std::string &path) { return access(path.c_str(), F_OK) == 0; }

/// Detects the mistake `-t/etc/keepalived/keepalived.conf`, which would append the messages to the configuration.
bool is_configuration(const std::string &path) { return path.ends_with(".conf") && is_there(path); }

/// Returns a document for each configuration, unless the style merges them.
std::string findings_text(std::span<const parser::SourceFindings> all, const Options &options) {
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

/// Prints the findings of each file, then those of their comparison. Returns the exit status.
int report(std::span<const parser::Loaded> files, const parser::Comparison *comparison, const Options &options) {
  std::vector<parser::SourceFindings> all;
  for (const auto &file : files) all.push_back({file.diagnostics, file.source});
  if (comparison != nullptr) all.push_back({comparison->diagnostics, comparison->source});
  print_to(STDOUT_FILENO, findings_text(all, options));
  const auto fails = [&](const parser::SourceFindings &one) {
    return one.diagnostics.count(parser::Severity::error) > 0 ||
           (options.check_strict && one.diagnostics.count(parser::Severity::warning) > 0);
  };
  return std::ranges::any_of(all, fails) ? exit_fatal : exit_ok;
}

/// Returns the options for reading FILE or FILE@ID.
Options for_file(const Options &options, const std::string &argument) {
  auto one = options;
  const auto [file, config_id] = parser::parse_node_argument(argument);
  one.config_file = file;
  if (!config_id.empty()) one.config_id = config_id;
  return one;
}

/// Checks each file and then compares them. If they are not the files of one cluster, it prints and returns nothing.
std::optional<int> check_cluster(const std::vector<std::string> &files, const Options &options) {
  std::vector<parser::Loaded> loaded;
  for (const auto &file : files) loaded.push_back(load(for_file(options, file), CheckScope::any_host));
  const auto names = parser::node_names(files);
  std::vector<parser::NodeFile> nodes;
  for (std::size_t at = 0; at < files.size(); ++at)
    if (std::ranges::find(files, files[at]) == files.begin() + static_cast<std::ptrdiff_t>(at))
      nodes.push_back({names[at], &loaded[at]});
  const auto comparison = parser::compare_nodes(nodes);
  if (!comparison) return std::nullopt;
  parser::hide_shared_findings(loaded);
  return report(loaded, &*comparison, options);
}

}  // namespace

int run_check(const Options &options) {
  auto files = options.files_to_check;
  if (files.empty()) files.push_back(options.config_file);
  if (const auto status = files.size() > 1 ? check_cluster(files, options) : std::nullopt) return *status;
  std::vector<parser::Loaded> loaded;
  for (const auto &file : files) loaded.push_back(load(for_file(options, file), CheckScope::this_host));
  return report(loaded, nullptr, options);
}

std::string findings_of(const Options &options) {
  const auto loaded = load(options, CheckScope::this_host);
  return parser::render(loaded.diagnostics, loaded.source);
}

int run_dump(const Options &options) {
  const auto loaded = load(options, CheckScope::this_host);
  if (!loaded.valid()) print_to(STDERR_FILENO, parser::render(loaded.diagnostics, loaded.source));
  const auto &config = loaded.config;
  print_to(STDOUT_FILENO, options.style == Style::json ? parser::dump_json(config) : parser::dump_text(config));
  return loaded.valid() ? exit_ok : exit_fatal;
}

int run_schema() { return base::write_all(base::Fd{STDOUT_FILENO}, parser::schema_json()) ? exit_ok : exit_fatal; }

int run_config_test(const Options &options) {
  if (options.test_log && is_configuration(*options.test_log)) {
    print_to(STDERR_FILENO,
             fmt::format("{0} is not a log file; to test it as a configuration, use -t -f {0}\n", *options.test_log));
    return exit_fatal;
  }
  const auto loaded = load(options, CheckScope::config_test);
  const auto verdict = parser::render_test(loaded.diagnostics, loaded.source, options.all_config);
  const bool delivered = options.test_log ? append_to(*options.test_log, verdict.text)
                                          : base::write_all(base::Fd{STDERR_FILENO}, verdict.text);
  if (delivered) return verdict.exit_code;
  print_to(STDERR_FILENO, fmt::format("Cannot write {}\n", options.test_log.value_or("to stderr")));
  return exit_fatal;
}

}  // namespace sempervivum::daemon
