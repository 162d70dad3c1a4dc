#include "parser/check/shell_syntax.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <vector>

#include "parser/grammar/characters.hpp"
#include "parser/schema/command_secrets.hpp"

namespace sempervivum::parser {

namespace {

constexpr std::string_view name_characters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_";
constexpr auto shell_programs =
    std::to_array<std::string_view>({"sh", "bash", "dash", "ash", "zsh", "ksh", "su", "runuser", "flock"});
/// These join all their arguments, and give them to a local or remote shell.
constexpr auto relaying_programs = std::to_array<std::string_view>({"ssh", "eval", "watch", "parallel"});
constexpr auto matching_programs = std::to_array<std::string_view>({"pgrep", "pkill", "killall", "find"});
constexpr auto searching_programs = std::to_array<std::string_view>({"grep", "egrep"});
constexpr auto filter_programs =
    std::to_array<std::string_view>({"grep", "egrep", "wc", "head", "tail", "awk", "sed", "cut", "xargs"});

/// A word as a shell splits it.
struct ShellWord {
  /// The word with a dot for each quote, and for each character that a quote or a backslash protects.
  std::string active;
  /// The characters whose backslash a shell reads otherwise: any in single quotes, and a blank, quote or backslash.
  std::string after_backslashes;
};

bool is_listed_program(std::span<const std::string_view> programs, std::string_view word) {
  return std::ranges::contains(programs, program_name(word));
}

bool begins_name(std::string_view text) { return text.find_first_of(name_characters) == 0; }

/// Variables and commands are substituted in double quotes too.
bool is_active_in_double_quotes(std::string_view before, std::string_view character) {
  return before.ends_with('$') || begins_name(character) || character == "$" || character == "`";
}

std::vector<ShellWord> split_as_shell(std::string_view line) {
  std::vector<ShellWord> words(1);
  char quote = '\0';
  for (std::size_t at = 0; at < line.size(); ++at) {
    auto &word = words.back();
    const char one = line[at];
    if (quote == '\0' && is_blank(one)) {
      if (!word.active.empty()) words.emplace_back();
      continue;
    }
    bool is_active = false;
    if (one == '\\' && at + 1 < line.size()) {
      ++at;
      if (quote == '\'' || std::string_view{" \\\"'"}.contains(line[at])) word.after_backslashes += line[at];
    } else if (one == quote) {
      quote = '\0';
    } else if (quote == '\0' && (one == '"' || one == '\'')) {
      quote = one;
    } else {
      is_active = quote == '\0' || (quote == '"' && is_active_in_double_quotes(word.active, line.substr(at, 1)));
    }
    word.active += is_active ? one : '.';
  }
  return words;
}

/// `>`, `2>&1`, `x>>/var/log/x`, `>log`; but `>5`, `>=`, `a->b` and `<title>` may be arguments.
bool has_redirection(std::string_view word) {
  const auto arrow = word.find_first_of("<>");
  if (arrow == word.npos || word.contains("->") || word.contains("=>")) return false;
  const auto target = word.substr(std::min(word.find_first_not_of("<>", arrow), word.size()));
  if (word[arrow] == '<' && target.contains(">")) return false;
  const bool begins_word = word.find_first_not_of("12") == arrow;
  return target.empty() || target.find_first_of("&/~(") == 0 || (begins_word && begins_name(target));
}

/// A variable counts if it is in capitals, as is usual in the environment. A password may have a `$` in its middle.
bool has_variable(std::string_view word) {
  const auto sign = word.find('$');
  if (sign == word.npos || (sign > 0 && !std::string_view{"=/:.-_"}.contains(word[sign - 1]))) return false;
  const auto name = word.substr(sign + 1, 2);
  return name.size() == 2 && name.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789{") == name.npos;
}

/// Only a path counts, because a shell leaves a word alone that matches no file. `/health?full` is the path of a URL.
bool has_wildcard(std::string_view word) {
  const auto wildcard = word.find_first_of("*?[");
  if (wildcard == word.npos || !word.starts_with('/') || word.contains("=")) return false;
  const auto rest = word.substr(wildcard + 1);
  return word[wildcard] != '?' || rest.size() < 3 || rest.find_first_not_of(name_characters) != rest.npos;
}

bool has_home_directory(std::string_view word) { return word == "~" || (word.starts_with('~') && word.contains("/")); }

/// What the earlier words of a line say about the next one.
struct WordContext {
  bool has_shell = false;
  bool is_script = false;
  bool is_relayed = false;
  /// The program matches its arguments with names itself.
  bool matches_names = false;
  bool takes_pattern = false;
  bool has_find = false;

  void advance(std::string_view word) {
    is_script = has_shell && word.starts_with('-') && word.ends_with('c');
    has_shell = has_shell || is_listed_program(shell_programs, word);
    is_relayed = is_relayed || is_listed_program(relaying_programs, word);
    matches_names = matches_names || is_listed_program(matching_programs, word);
    takes_pattern = takes_pattern || matches_names || is_listed_program(searching_programs, word);
    has_find = has_find || program_name(word) == "find";
  }
};

/// `pgrep nginx|haproxy` has a pattern, and `pgrep nginx|wc` a pipe.
bool has_pipe(std::string_view word, const WordContext &context) {
  const auto bar = word.rfind('|');
  if (bar == word.npos) return false;
  return !context.takes_pattern || word.starts_with('|') || word.ends_with('|') || word.contains("||") ||
         is_listed_program(filter_programs, word.substr(bar + 1));
}

/// A lone `;` ends the -exec of find(1), and lists of settings have one between their items.
bool has_separator(std::string_view word, const WordContext &context) {
  if (word == ";") return !context.has_find;
  return word.ends_with(';') || (word.contains(";") && !word.contains("="));
}

/// Returns the name of the syntax, or an empty string.
std::string_view intended_syntax(std::string_view word, const WordContext &context) {
  if (context.is_script || context.is_relayed) return {};
  if (word.contains("$(")) return "`$(`";
  if (word.contains("`")) return "a backquote";
  if (has_pipe(word, context)) return "`|`";
  if (has_redirection(word)) return word.contains(">") ? "`>`" : "`<`";
  if (word.contains("&&") || word.starts_with('&') || word.ends_with('&')) return "`&`";
  if (has_separator(word, context)) return "`;`";
  if (has_variable(word)) return "`$`";
  if (has_home_directory(word)) return "`~`";
  return !context.matches_names && has_wildcard(word) ? "a wildcard" : "";
}

/// A `$` at the end of a word is literal. Programs read `\.` and `\n` much as they read the character itself.
bool is_changed_by_shell(const ShellWord &word) {
  const std::string_view active = word.active;
  return active.find_first_of("|&;<>()`") != active.npos || active.find_first_of("#~") == 0 ||
         active.substr(0, active.size() - 1).contains("$") ||
         word.after_backslashes.find_first_not_of(".nrt") != active.npos;
}

}  // namespace

std::optional<ShellSyntax> find_intended_syntax(std::string_view line) {
  const auto words = split_as_shell(line);
  WordContext context;
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (const auto name = intended_syntax(words[at].active, context); !name.empty()) return ShellSyntax{at, name};
    context.advance(words[at].active);
  }
  return std::nullopt;
}

std::optional<ShellSyntax> find_lost_backslash(std::string_view line) {
  const auto words = split_as_shell(line);
  for (std::size_t at = 0; at < words.size(); ++at)
    if (words[at].after_backslashes.find_first_of("bBdsSwW<>|") != line.npos) return ShellSyntax{at, backslash_syntax};
  return std::nullopt;
}

bool differs_in_shell(std::string_view line) {
  return find_intended_syntax(line) || std::ranges::any_of(split_as_shell(line), is_changed_by_shell);
}

}  // namespace sempervivum::parser
