// Finds shell syntax in commands. It has no effect, because commands are executed without a shell.
#include "parser/model/commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "parser/check/checks.hpp"
#include "parser/schema/secrets.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

std::string_view base_name(std::string_view path) {
  const auto slash = path.rfind('/');
  return slash == std::string_view::npos ? path : path.substr(slash + 1);
}

/// Whether the program passes its arguments to a local or remote shell.
bool invokes_shell(std::string_view word) {
  constexpr auto shells = std::to_array<std::string_view>({"sh", "bash", "dash", "ash", "zsh", "ksh", "busybox", "ssh",
                                                           "su", "runuser", "eval", "watch", "xargs", "parallel"});
  return std::ranges::find(shells, base_name(word)) != shells.end();
}

/// `>`, `2>&1`, `>>/var/log/x`, `<file`; but `>5`, `>=` and `<title>` may be arguments.
bool is_redirection(std::string_view word) {
  const auto arrow = word.find_first_of("<>");
  if (arrow == std::string_view::npos || arrow > 1) return false;
  if (arrow == 1 && word[0] != '&' && (word[0] < '0' || word[0] > '9')) return false;
  const auto target = word.substr(std::min(word.find_first_not_of("<>", arrow), word.size()));
  return target.empty() || target.front() == '&' || target.front() == '/';
}

/// $NAME or ${NAME} in capitals, as is usual for environment variables.
bool is_variable(std::string_view word) {
  constexpr std::string_view capitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789{}";
  return word.size() > 2 && word.front() == '$' && word.find_first_not_of(capitals, 1) == std::string_view::npos;
}

bool is_shell_syntax(std::string_view word) {
  constexpr auto operators = std::to_array<std::string_view>({"|", "||", "&", "&&", "|&"});
  if (word.find_first_of(" \t\n") != std::string_view::npos) return false;  // it was in quotes of its own
  return std::ranges::find(operators, word) != operators.end() || is_redirection(word) || is_variable(word) ||
         word.find("$(") != std::string_view::npos || word.starts_with('`') ||
         (word.size() > 1 && word.ends_with(';') && !word.ends_with("\\;"));
}

/// Returns the first word that is shell syntax, or null.
const std::string *shell_word(const Command &command) {
  const auto &argv = command.argv;
  if (std::ranges::any_of(argv, invokes_shell)) return nullptr;
  const auto found = std::ranges::find_if(argv, is_shell_syntax);
  if (found != argv.end()) return &*found;
  // A lone `;` is valid for find(1), where it ends -exec.
  const auto separator = std::ranges::find(argv, ";");
  return separator != argv.end() && base_name(argv.front()) != "find" ? &*separator : nullptr;
}

std::string joined_words(const std::vector<std::string> &argv) {
  std::string line;
  for (const auto &word : argv) {
    if (!line.empty()) line += ' ';
    const bool grouped = word.empty() || word.find_first_of(" \t\n") != std::string::npos;
    line += grouped ? fmt::format("\\\"{}\\\"", word) : word;
  }
  return line;
}

}  // namespace

void check_commands(const Config &config, Diagnostics &diagnostics) {
  for_each_command(config, [&](const Command &command, const Identity *, CommandRole) {
    if (begins_with_typographic_quote(command.argv.front())) {
      diagnostics.add(FindingId::typographic_quotes, command.span,
                      fmt::format("the typographic quotes are a part of the name {}", command.argv.front()),
                      "keepalived does not treat them as quotes; type \"");
      return;
    }
    const auto *word = shell_word(command);
    if (!word) return;
    const auto shown = masked_command(command.argv);
    const auto &shown_word = shown[static_cast<std::size_t>(word - command.argv.data())];
    diagnostics.add(FindingId::shell_syntax, command.span,
                    fmt::format("no shell runs this: `{}` is handed to {} as an argument", shown_word, shown.front()),
                    fmt::format("write \"/bin/sh -c '{}'\"", joined_words(shown)));
  });
}

}  // namespace sempervivum::parser
