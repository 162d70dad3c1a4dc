#include "daemon/parent/start_report.hpp"

#include <unistd.h>

#include <chrono>
#include <tuple>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/whole_file.hpp"
#include "daemon/host/service_manager.hpp"
#include "daemon/options/exit_code.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::chrono::milliseconds startup_script_wait{500};
constexpr std::chrono::seconds children_wait{5};
/// This covers the default times for the stop of the other children and for a shutdown_script.
constexpr std::chrono::seconds failed_exit_wait{20};

std::string terminal_line(std::string_view line) { return base::format("keepalived: {}\n", base::for_terminal(line)); }

void print_start_text(std::string_view text) {
  // The log has the reasons too.
  std::ignore = base::write_all(base::Fd{STDERR_FILENO}, text);
}

bool is_logged_to_journal(const Options &options) {
  return options.syslog && is_journal_stream(base::Fd{STDERR_FILENO});
}

}  // namespace

std::string check_advice(std::string_view program, const Options &options) {
  auto command = base::for_shell(program) + " --check";
  if (options.all_config) command += " -e";
  if (options.config_id) command += " -i " + base::for_shell(*options.config_id);
  if (options.net_namespace) command += " -s " + base::for_shell(*options.net_namespace);
  return base::format("To see the place and a fix, run: {} {}", command, base::for_shell(options.config_file));
}

StartReport::StartReport(const Options &options)
    : options_{options}, is_log_on_standard_error_{options.log_console || is_logged_to_journal(options)} {}

void StartReport::warn(std::string_view line) const {
  if (!is_log_on_standard_error_) print_start_text(terminal_line(line));
}

void StartReport::add_reason(std::string_view line) {
  if (!is_log_on_standard_error_) text_ += terminal_line(line);
}

void StartReport::add_advice(std::string_view line) { text_ += terminal_line(line); }

void StartReport::add_reason_for_terminal(std::string_view line) {
  if (isatty(STDERR_FILENO) == 1) add_reason(line);
}

void StartReport::on_detached(bool has_startup_script) {
  if (!options_.foreground) is_log_on_standard_error_ = is_logged_to_journal(options_);
  launcher_.release_after(has_startup_script ? startup_script_wait : children_wait, exit_ok);
}

void StartReport::on_starting_children() { launcher_.release_after(children_wait, exit_ok); }

void StartReport::on_started() { launcher_.release(exit_ok); }

void StartReport::on_failing(int status) { launcher_.release_after(failed_exit_wait, status); }

void StartReport::on_exit(int status) {
  if (launcher_.pid() == 0)
    print_start_text(text_);
  else
    launcher_.release(status, text_);
}

}  // namespace sempervivum::daemon
