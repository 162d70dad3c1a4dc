#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <new>
#include <span>
#include <string>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/paths.hpp"
#include "daemon/config/check_report.hpp"
#include "daemon/config/default_config.hpp"
#include "daemon/config/file_check.hpp"
#include "daemon/fetch/fetch_server.hpp"
#include "daemon/options/absolute_paths.hpp"
#include "daemon/options/command_names.hpp"
#include "daemon/options/commit.hpp"
#include "daemon/options/exit_code.hpp"
#include "daemon/options/options.hpp"
#include "daemon/options/version.hpp"
#include "daemon/parent/run.hpp"
#include "daemon/parent/service_end.hpp"
#include "daemon/status/status_server.hpp"
#include "daemon/tools/check_command.hpp"
#include "daemon/tools/genhash.hpp"
#include "daemon/tools/trial_command.hpp"
#include "event/side_thread.hpp"
#include "event/signals.hpp"

namespace {

using namespace sempervivum::daemon;
namespace base = sempervivum::base;

constexpr int exit_out_of_memory = 204;

void print(std::FILE *stream, const std::string &text) { std::fputs(text.c_str(), stream); }

int print_answer(const std::string &text, int stream) {
  return print_result(text, base::Fd{stream}) ? exit_ok : exit_fatal;
}

void report(const ParsedOptions &parsed) {
  for (const auto &line : parsed.remarks) print(stderr, line + "\n");
  for (const auto &line : parsed.errors) print(stderr, line + "\n");
  if (parsed.unexpected.empty()) return;
  std::string line = "Unexpected argument(s):";
  for (const auto &word : parsed.unexpected) line += " " + word;
  print(stdout, line + "\n");
  std::fflush(stdout);
}

/// Without -f, selects one of the default files, and warns if others exist too.
void find_config_file(ParsedOptions &parsed) {
  auto &options = parsed.options;
  const std::array reading{Action::run, Action::check, Action::config_test, Action::dump_config};
  if (options.config_file_given || !std::ranges::contains(reading, options.action)) return;
  const auto found = find_default_config();
  options.config_file = found.file;
  if (!found.warning.empty()) parsed.remarks.push_back(found.warning + "; -f names the file to read");
}

/// The log is opened before the daemon reads its configuration, and it cannot recognise each included file by itself.
void spare_included_file(ParsedOptions &parsed) {
  auto &log_file = parsed.options.log_file;
  std::error_code ignored;
  if (!log_file || !std::filesystem::is_regular_file(*log_file, ignored) || base::is_configuration_file(*log_file) ||
      !base::is_same_file(*log_file, files_to_read(parsed.options)))
    return;
  parsed.remarks.push_back(base::format("Cannot open log file {}: it is a configuration file", *log_file));
  log_file.reset();
}

/// The tools name a file as the user has typed it.
void fix_paths_of_daemon(ParsedOptions &parsed) {
  if (parsed.options.action != Action::run) return;
  if (const auto made = make_paths_absolute(parsed.options); !made)
    parsed.errors.push_back("Cannot " + made.error().message());
  for (auto &remark : separate_pid_files(parsed.options)) parsed.remarks.push_back(std::move(remark));
  spare_included_file(parsed);
}

// A SIGHUP must not kill a daemon that has just started, so signals are blocked before any of our code runs, including
// static constructors.
[[gnu::section(".preinit_array"), gnu::used]] void (*const hold_signals_first)() = sempervivum::event::block_signals;

void take_signals_as_a_tool() {
  sempervivum::event::unblock_signals();
  sempervivum::event::allow_job_control();
}

int perform(const Options &options, std::span<char *const> argv) {
  if (options.action != Action::run) take_signals_as_a_tool();
  switch (options.action) {
    case Action::print_usage: return print_answer(usage_text(), STDERR_FILENO);
    case Action::print_version: return print_answer(version_text(source_commit()), STDERR_FILENO);
    case Action::print_signal: return print_answer(std::to_string(options.signal) + "\n", STDOUT_FILENO);
    case Action::check: return run_check(options);
    case Action::config_test: return run_config_test(options);
    case Action::dump_config: return run_dump(options);
    case Action::dump_schema: return run_schema();
    case Action::run: break;
  }
  sempervivum::event::use_side_stacks();
  return run_daemon(options, argv);
}

/// An argument that is not an option. keepalived ignores it and starts.
struct StrayArgument {
  std::string word;
  /// The word is a command of keepalivedctl.
  bool is_command = false;
  /// The word names a regular file other than `config_file`.
  bool is_other_file = false;
  /// The command line has no other word.
  bool is_alone = false;
  /// This argument or a later one is keepalivedctl itself, as in `podman run IMAGE keepalivedctl check`.
  bool names_ctl = false;
  /// The daemon would be started, and not only its file be tested.
  bool would_start = false;
  /// See ParsedOptions.
  std::string meant_option{};
};

struct StrayVerdict {
  /// The line for stderr.
  std::string message;
  bool prevents_start = false;
};

/// `stop`, keepalivedctl or one of its commands prevents the start, which would take the VIPs on a node that was
/// stopped for repair. So does `keepalived FILE`, which would run another file than it names. Any other command line
/// may be that of a service that has always run, and only gets a hint. `config_file` is the file that the daemon reads.
StrayVerdict evaluate_stray_argument(const StrayArgument &argument, const std::string &config_file) {
  const auto &word = argument.word;
  if (argument.names_ctl)
    return {"Nothing is started: keepalivedctl is a program of its own, and not an argument of keepalived", true};
  if (argument.is_command)
    return {base::format("Nothing is started: use 'keepalivedctl {}' for this command", word), true};
  if (argument.would_start && word == "stop")
    return {
        "Nothing is started or stopped: to stop the daemon, use 'systemctl stop keepalived' or "
        "'service keepalived stop', or send SIGTERM to the process in its pid file",
        true};
  if (!argument.meant_option.empty())
    return {base::format("The option has its default value, because its value must follow a '=': write {}",
                         argument.meant_option),
            false};
  if (argument.is_other_file && argument.is_alone)
    return {
        base::format("Nothing is started: 'keepalived -f {0}' runs this file, and 'keepalivedctl check {0}' checks it",
                     base::for_shell(word)),
        true};
  return {base::format("Reading {}; -f names another file, and keepalivedctl has the commands", config_file), false};
}

/// Explains an argument that is not an option, and returns whether it prevents the start.
bool refuses_arguments(const ParsedOptions &parsed, std::span<char *const> argv) {
  const auto &options = parsed.options;
  if (parsed.unexpected.empty() || (options.action != Action::run && options.action != Action::config_test))
    return false;
  namespace fs = std::filesystem;
  const auto &word = parsed.unexpected.front();
  const auto is_ctl = [](const std::string &one) { return fs::path{one}.filename() == "keepalivedctl"; };
  std::error_code ignored;
  const auto verdict = evaluate_stray_argument(
      {.word = word,
       .is_command = options.action == Action::run && sempervivum::ctl::is_command(word),
       .is_other_file = fs::is_regular_file(word, ignored) && !fs::equivalent(word, options.config_file, ignored),
       .is_alone = argv.size() == 2,
       .names_ctl = options.action == Action::run && std::ranges::any_of(parsed.unexpected, is_ctl),
       .would_start = options.action == Action::run,
       .meant_option = parsed.meant_option},
      options.config_file);
  print(stderr, verdict.message + "\n");
  return verdict.prevents_start;
}

/// --check has its own exit status for wrong usage.
int usage_status(const ParsedOptions &parsed) {
  return parsed.options.action == Action::check ? exit_config : exit_fatal;
}

}  // namespace

int main(int argc, char *argv[]) try {
  const std::span<char *const> words{argv, static_cast<std::size_t>(argc)};
  if (is_genhash(words)) {
    take_signals_as_a_tool();
    return run_genhash(words);
  }
  if (is_trial(words)) {
    take_signals_as_a_tool();
    return run_trial(words);
  }
  if (is_fetch_server(words)) run_fetch_server(FetchOrigin::executed);
  if (is_status_server(words)) return run_status_server(words);
  if (is_service_end(words)) return run_service_end(words);
  auto parsed = parse_options(words);
  find_config_file(parsed);
  fix_paths_of_daemon(parsed);
  report(parsed);
  if (refuses_arguments(parsed, words)) return exit_fatal;
  return parsed.errors.empty() ? perform(parsed.options, words) : usage_status(parsed);
} catch (const std::bad_alloc &) {
  print(stderr, "keepalived: out of memory\n");
  return exit_out_of_memory;
} catch (const std::exception &error) {
  print(stderr, std::string{"keepalived: "} + error.what() + "\n");
  return exit_internal;
}
