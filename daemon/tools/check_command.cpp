#include "daemon/tools/check_command.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <string_view>

#include "base/fd.hpp"
#include "base/format.hpp"
#include "base/paths.hpp"
#include "base/whole_file.hpp"
#include "daemon/config/check_report.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/config/piped_files.hpp"
#include "daemon/options/exit_code.hpp"
#include "parser/load.hpp"
#include "parser/output/dump.hpp"
#include "parser/output/render.hpp"
#include "parser/output/schema_json.hpp"

namespace sempervivum::daemon {
namespace {

/// Prints what accompanies a verdict.
void print_to(int stream, std::string_view text) {
  // The exit status is the verdict, also if the reader has closed the pipe.
  std::ignore = base::write_all(base::Fd{stream}, text);
}

/// Appends to a file without following a symbolic link.
bool append_to(const std::string &path, std::string_view text) {
  const base::UniqueFd file{open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0644)};
  return file && base::write_all(file.borrow(), text);
}

}  // namespace

std::string findings_of(const Options &options) {
  parser::DiskFiles files;
  const auto loaded = check_file(options, CheckScope::this_host, files);
  return parser::render(loaded.diagnostics, loaded.source);
}

int run_dump(const Options &options) {
  const auto loaded = check_file(options);
  if (!loaded.valid()) print_to(STDERR_FILENO, parser::render(loaded.diagnostics, loaded.source));
  const auto &config = loaded.config;
  const bool is_printed =
      print_result(options.style == Style::json ? parser::dump_json(config) : parser::dump_text(config));
  return is_printed && loaded.valid() ? exit_ok : exit_fatal;
}

int run_schema() { return print_result(parser::schema_json()) ? exit_ok : exit_fatal; }

int run_config_test(const Options &options) {
  PipedFiles files;
  // The daemon reads a default file where it is, so that one is no copy.
  if (options.config_file_given && !base::is_same_file(options.config_file, own_default_files())) {
    files.add(options.config_file);
    files.add_executable(options.config_file);
  }
  const auto loaded = check_file(options, CheckScope::config_test, files);
  if (options.test_log && base::is_configuration_file(*options.test_log, file_names(loaded.source))) {
    print_to(STDERR_FILENO,
             base::format("{0} is not a log file; to test it as a configuration, use -t -f {0}\n", *options.test_log));
    return exit_fatal;
  }
  auto verdict = parser::render_test(loaded.diagnostics, loaded.source);
  // keepalived 2.2.7 passes such a copy unread, so tools like Ansible test copies of running files that have warnings.
  if (files.has(options.config_file) && !would_not_start(check_file(options, CheckScope::this_host, files)))
    verdict.exit_code = exit_ok;
  const bool delivered = options.test_log ? append_to(*options.test_log, verdict.text)
                                          : base::write_all(base::Fd{STDERR_FILENO}, verdict.text);
  if (delivered) return verdict.exit_code;
  print_to(STDERR_FILENO, base::format("Cannot write {}\n", options.test_log.value_or("to stderr")));
  return exit_fatal;
}

}  // namespace sempervivum::daemon
