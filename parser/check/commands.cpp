// Finds shell syntax in commands. It has no effect, because commands other than `< FILE` and `> FILE` are executed
// without a shell.
#include "parser/model/commands.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>

#include "base/format.hpp"
#include "base/text.hpp"
#include "parser/check/checks.hpp"
#include "parser/check/script_facts.hpp"
#include "parser/check/shell_syntax.hpp"
#include "parser/grammar/words.hpp"
#include "parser/schema/command_secrets.hpp"
#include "parser/schema/secrets.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

using CommandLine = std::vector<std::string>;

/// Only the written text shows which characters are in quotes.
std::optional<ShellSyntax> syntax_of(const Command &command, const Source &source) {
  const auto written = source.text(command.span);
  const auto split = split_escaped(written);
  if (is_redirection_command(command.argv) || split.words.empty()) return std::nullopt;
  const auto syntax = find_intended_syntax(split.words.front().text);
  return syntax ? syntax : find_lost_backslash(without_grouping_quotes(written));
}

/// For a word whose quotes are gone. If it has a blank, it was in quotes of its own.
bool is_shell_syntax(std::string_view word) {
  return word.find_first_of(" \t\n") == word.npos && find_intended_syntax(word);
}

/// Makes each `|` a word of its own.
CommandLine with_separate_pipes(const CommandLine &argv) {
  CommandLine words;
  for (std::string_view rest : argv) {
    while (rest.contains('|') && !rest.contains("||")) {
      if (const auto part = base::take_field(rest, '|'); !part.empty()) words.emplace_back(part);
      words.emplace_back("|");
    }
    if (!rest.empty() || words.empty()) words.emplace_back(rest);
  }
  return words;
}

bool names_connection(std::string_view word) { return word.contains("/dev/tcp/") || word.contains("/dev/udp/"); }

/// /bin/sh is dash on Debian, which reads `&>` as `&` and `>`, so that a check always succeeds.
bool needs_bash(std::string_view word) {
  const auto has = [=](std::string_view part) { return word.contains(part); };
  return has("&>") || has("|&") || names_connection(word) || has("<<<") || has("<(") || has(">&/") || word == ">&" ||
         word == "[[" || word == "==" || word == "source";
}

/// Whether the word means the same inside the two pairs of quotes of a proposed line.
bool needs_no_quoting(std::string_view word) { return !word.empty() && word.find_first_of(" \t\n\"'\\$") == word.npos; }

/// Returns advice for a check that would succeed in a shell even while its service is down, or an empty string.
std::string always_succeeds(const CommandLine &argv) {
  const auto has = [&](std::string_view name) { return std::ranges::contains(argv, name, program_name); };
  const auto is_full = [](std::string_view word) {
    return word == "--full" || (word.starts_with('-') && !word.starts_with("--") && word.contains('f'));
  };
  if ((has("ps") && (has("grep") || has("egrep"))) || (has("pgrep") && std::ranges::any_of(argv, is_full)))
    return "in a shell this search may find itself and always succeed; write \"/usr/bin/pgrep -x NAME\" with the name "
           "of the process";
  if (argv.back() == "&") return "remove the `&`: a check in the background always succeeds";
  constexpr auto filters = std::to_array<std::string_view>({"wc", "head", "tail", "cut", "tee", "cat", "sed", "tr"});
  const auto pipe = std::find(argv.rbegin(), argv.rend(), "|");
  // In a command substitution it is the output of the pipeline that counts.
  const auto substitutes = [](std::string_view word) { return word.contains("$(") || word.contains('`'); };
  if (pipe == argv.rend() || pipe == argv.rbegin() || std::ranges::any_of(argv, substitutes)) return {};
  const auto last = std::ranges::find(filters, program_name(*pipe.base()));
  if (last == filters.end()) return {};
  return base::format("only the exit status counts, and that of {0} is always 0; remove {0} and its `|`", *last);
}

/// The daemon appends arguments to these commands, which `sh -c` would not pass on.
std::set<const Command *> commands_with_appended_arguments(const Config &config) {
  std::set<const Command *> commands;
  const auto add = [&](const OptionalCommand &command) {
    if (command) commands.insert(&*command);
  };
  for (const auto &instance : config.instances) add(instance.notify.notify);
  for (const auto &group : config.sync_groups) add(group.notify.notify);
  for (const auto *fifo : {&config.global.notify_fifo, &config.global.vrrp_notify_fifo, &config.global.lvs_notify_fifo})
    add(fifo->script);
  return commands;
}

/// Proposes a line only if it can be pasted as it is.
std::string shell_advice(const CommandLine &argv, bool gets_arguments, bool may_propose) {
  const std::string_view shell = std::ranges::any_of(argv, needs_bash) ? "/bin/bash" : "/bin/sh";
  if (may_propose && !gets_arguments && masked_command(argv) == argv && std::ranges::all_of(argv, needs_no_quoting))
    return base::format("write \"{} -c '{}'\"", shell, base::join(argv, " "));
  return base::format("move the command into a script that begins with #!{}{}, and name that script here", shell,
                      gets_arguments ? " and passes \"$@\" to the program" : "");
}

/// Reports shell syntax after the command's closing quote, as in `notify_master "/x" > /tmp/y`.
bool check_identity(const Command &command, bool gets_arguments, Diagnostics &diagnostics) {
  if (!has_shell_syntax_as_user(command)) return false;
  auto argv = command.argv;
  argv.push_back(command.run_as->user);
  if (command.run_as->group) argv.push_back(*command.run_as->group);
  diagnostics.add(FindingId::shell_syntax, command.span,
                  "no shell runs this: the words after the command are read as its user and group, so it is not run",
                  shell_advice(argv, gets_arguments, false));
  return true;
}

std::string effect_of(const ShellSyntax &syntax, const CommandLine &argv) {
  if (syntax.name == backslash_syntax) return "a backslash begins an escape even in single quotes";
  const auto shown = masked_command(argv);
  const bool is_public = syntax.word < argv.size() && shown[syntax.word] == argv[syntax.word];
  const auto name = is_public ? base::format("`{}`", argv[syntax.word]) : std::string{syntax.name};
  if (syntax.word == 0) return name + " is read as the name of a program";
  return base::format("{} is handed to {} as an argument", name, shown.front());
}

void check_shell_syntax(const Command &command, const Source &source, CommandRole role, bool gets_arguments,
                        Diagnostics &diagnostics) {
  const auto syntax = syntax_of(command, source);
  if (!syntax) return;
  auto help = role == CommandRole::notify ? std::string{} : always_succeeds(with_separate_pipes(command.argv));
  if (source.text(command.span).ends_with(';')) help = value_advice(";", {});
  // A proposal is made of the arguments, which have lost their quotes and backslashes.
  const bool may_propose =
      without_grouping_quotes(source.text(command.span)).find_first_of("'\"\\") == std::string::npos;
  if (help.empty()) help = shell_advice(command.argv, gets_arguments, may_propose);
  diagnostics.add(FindingId::shell_syntax, command.span, "no shell runs this: " + effect_of(*syntax, command.argv),
                  std::move(help));
}

}  // namespace

bool is_redirection_command(const CommandLine &argv) {
  return argv.front().starts_with('<') || argv.front().starts_with('>');
}

bool opens_connection(const CommandLine &argv) { return std::ranges::any_of(argv, names_connection); }

std::string redirection_advice(const CommandLine &argv) { return shell_advice(argv, false, true); }

bool has_shell_syntax_as_user(const Command &command) {
  return command.run_as && (is_shell_syntax(command.run_as->user) || command.argv.back().ends_with('>'));
}

bool has_shell_syntax_as_program(const Command &command) {
  return !is_redirection_command(command.argv) && is_shell_syntax(command.argv.front());
}

void check_commands(const Config &config, const Source &source, Diagnostics &diagnostics) {
  const auto with_arguments = commands_with_appended_arguments(config);
  for_each_command(config, [&](const Command &command, const Identity *, CommandRole role) {
    if (begins_with_typographic_quote(command.argv.front())) {
      diagnostics.add(
          FindingId::typographic_quotes, command.span,
          base::format("the typographic quotes are a part of the name {}", masked_program(command.argv.front())),
          "keepalived does not treat them as quotes; type \"");
      return;
    }
    const bool gets_arguments = with_arguments.contains(&command);
    if (!check_identity(command, gets_arguments, diagnostics))
      check_shell_syntax(command, source, role, gets_arguments, diagnostics);
  });
}

}  // namespace sempervivum::parser
