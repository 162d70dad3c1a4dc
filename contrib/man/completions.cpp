#include "completions.hpp"

#include <algorithm>
#include <cstddef>
#include <span>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::manual {
namespace {

using base::Argument;
using base::OptionSpec;
using Options = std::span<const OptionSpec>;

/// These pipelines print the names that the running daemon knows, one on each line. They suit all three shells.
constexpr std::string_view instance_names =
    R"(keepalivedctl --json 2>/dev/null | grep -oE '"name":"[^"]*","interface"|"group":"[^"]+"' | cut -d '"' -f 4 | sort -u)";
constexpr std::string_view script_names =
    R"(keepalivedctl --json 2>/dev/null | grep -o '"kind":"script","name":"[^"]*"' | cut -d '"' -f 8 | sort -u)";

/// What may stand at one position after a command.
struct Offer {
  /// Each is followed by a blank.
  std::string words{};
  bool has_instances = false;
  bool has_scripts = false;
  bool has_files = false;
  /// It holds for all later positions too.
  bool repeats = false;
};

/// Makes a text safe within single quotes and within the brackets of zsh.
std::string description(std::string_view help) {
  std::string safe;
  for (const char character : help) {
    if (character == '\'')
      safe += "’";
    else
      safe += character == ':' || character == '[' || character == ']' ? ' ' : character;
  }
  return safe;
}

bool takes_file(const OptionSpec &option) {
  return option.argument_name.ends_with("FILE") || option.argument_name == "SOCKET";
}

/// Returns the lower-case words of an argument such as "always|never|auto", separated by blanks.
std::string choices_of(const OptionSpec &option) {
  std::string words{option.argument_name};
  std::erase_if(words, [](char character) { return character >= 'A' && character <= 'Z'; });
  std::ranges::replace(words, '|', ' ');
  if (std::string_view{option.name} == "signum") return "STOP RELOAD DATA STATS STATS_CLEAR JSON";
  return option.argument_name.contains('|') ? words : std::string{};
}

std::string command_names(const Program &program) {
  std::string names;
  for (const auto &command : program.commands) names += base::format("{} ", command.name);
  return names;
}

/// Returns the options for a line without a command: those of the default command, and those of no command.
std::vector<OptionSpec> general_options(const Program &program) {
  auto options = program.options;
  std::erase_if(options, [&program](const OptionSpec &option) {
    const auto takes_it = [&option](const Program::Command &command) {
      return std::ranges::contains(command.options, option.letter, &OptionSpec::letter);
    };
    return std::ranges::any_of(program.commands, takes_it) && !takes_it(program.commands.front());
  });
  return options;
}

/// Adds an argument such as "on|off" or "NAME...".
void add_argument(std::string_view argument, const Program &program, Offer &offer) {
  offer.repeats = offer.repeats || argument.ends_with("...");
  while (!argument.empty()) {
    const auto choice = base::trimmed(base::take_field(argument, '|'), ".");
    offer.has_instances = offer.has_instances || choice == "NAME";
    offer.has_scripts = offer.has_scripts || choice == "SCRIPT";
    offer.has_files = offer.has_files || choice == "FILE";
    if (choice == "COMMAND") offer.words += command_names(program);
    if (choice == base::lower_case(choice)) offer.words += base::format("{} ", choice);
  }
}

/// Returns an offer for each position after the command.
std::vector<Offer> offers_of(const Program::Command &command, const Program &program) {
  std::vector<Offer> offers;
  std::size_t position = 0;
  for (auto rest = command.arguments; !rest.empty();) {
    const auto argument = base::trimmed(base::take_field(rest, ' '), "[]");
    if (argument == "|") position = 0;
    if (argument == "|" || argument.starts_with('-')) continue;
    if (position == offers.size()) offers.emplace_back();
    add_argument(argument, program, offers[position++]);
  }
  return offers;
}

std::string bash_pattern(const OptionSpec &option) {
  return option.letter != 0 ? base::format("-{}|--{}", option.letter, option.name) : base::format("--{}", option.name);
}

/// Returns the cases for the value of an option. An optional value follows only "=".
std::string bash_value_cases(Options options) {
  std::string cases;
  for (const auto &option : options) {
    if (option.argument == Argument::none) continue;
    const auto pattern = option.argument == Argument::required ? bash_pattern(option) + "|" : "";
    const auto offer = takes_file(option) ? "files=yes" : base::format("words='{}'", choices_of(option));
    cases += base::format("    {}--{}=) {} ;;\n", pattern, option.name, offer);
  }
  return cases;
}

std::string bash_options(Options options) {
  std::string words;
  for (const auto &option : options) words += base::format("--{} ", option.name);
  return base::format("options='{}'", words);
}

/// Returns the cases for "COMMAND/POSITION".
std::string bash_argument_cases(const Program &program) {
  std::string cases;
  for (const auto &command : program.commands) {
    const auto options = bash_options(command.options);
    std::size_t position = 0;
    for (const auto &offer : offers_of(command, program)) {
      const auto pattern = offer.repeats ? "*" : std::to_string(position++);
      const auto names = offer.has_instances ? instance_names : script_names;
      cases += base::format("        {}/{}) {} words='{}'{}{} ;;\n", command.name, pattern, options, offer.words,
                            offer.has_files ? " files=yes" : "",
                            offer.has_instances || offer.has_scripts ? base::format(" names=$({})", names) : "");
    }
    cases += base::format("        {}/*) {} ;;\n", command.name, options);
  }
  return cases +
         base::format("        *) {} words='{}' ;;\n", bash_options(general_options(program)), command_names(program));
}

std::string zsh_entries(const OptionSpec &option, std::string_view prefix) {
  const bool is_required = option.argument == Argument::required;
  const auto help = description(option.help);
  const auto choices = choices_of(option);
  const auto action = takes_file(option) ? "_files" : choices.empty() ? "" : base::format("({})", choices);
  const auto entry = [&](const std::string &name, std::string_view join, bool has_value) {
    const auto value = base::format("{}:{}:{}", is_required ? "" : ":", description(option.argument_name), action);
    return base::format(" \\\n  '{}{}{}[{}]{}'", prefix, name, has_value ? join : "", help, has_value ? value : "");
  };
  auto text = entry(base::format("--{}", option.name), is_required ? "=" : "=-", option.argument != Argument::none);
  if (option.letter == 0) return text;
  return text + entry(base::format("-{}", option.letter), is_required ? "+" : "-",
                      is_required || option.argument == Argument::optional);
}

std::string zsh_arguments(Options options) {
  std::string text = "_arguments -s";
  for (const auto &option : options) text += zsh_entries(option, "");
  return text;
}

std::string zsh_case(const Program::Command &command, const Program &program) {
  auto text = base::format("{}) {}", command.name, zsh_arguments(command.options));
  for (const auto &offer : offers_of(command, program))
    text += base::format(" \\\n  '{}:argument:{{compadd -- {}{}{}{}}}'", offer.repeats ? "*" : "", offer.words,
                         offer.has_instances ? "$(_keepalivedctl_instances) " : "",
                         offer.has_scripts ? "$(_keepalivedctl_scripts) " : "", offer.has_files ? "; _files" : "");
  return text + " ;;\n";
}

std::string fish_options(const Program &program, std::string_view condition, Options options) {
  std::string text;
  for (const auto &option : options) {
    const auto letter = option.letter != 0 ? base::format(" -s {}", option.letter) : std::string{};
    std::string_view argument = "-f";
    if (option.argument == Argument::required) argument = takes_file(option) ? "-r -F" : "-x";
    text += base::format("complete -c {}{}{} -l {} {} -d '{}'\n", program.name, condition, letter, option.name,
                         argument, description(option.help));
  }
  return text;
}

/// fish gets the arguments of all positions at once.
std::string fish_command(const Program::Command &command, const Program &program) {
  const auto condition = base::format(" -n '__fish_seen_subcommand_from {}'", command.name);
  auto text = base::format("complete -c {} -n __fish_use_subcommand -a {} -d '{}'\n", program.name, command.name,
                           description(command.help));
  for (const auto &offer : offers_of(command, program))
    text += base::format("complete -c {}{}{} -a '{}{}{}'\n", program.name, condition, offer.has_files ? " -F" : "",
                         offer.words, offer.has_instances ? "(__keepalivedctl_instances) " : "",
                         offer.has_scripts ? "(__keepalivedctl_scripts)" : "");
  return text + fish_options(program, condition, command.options);
}

}  // namespace

// bash splits a word at "=", ":" and "@". The daemon's names are compared as they are, because compgen would expand
// them.
std::string bash_completion(const Program &program) {
  std::string with_value;
  for (const auto &option : program.options)
    if (option.argument == Argument::required) with_value += bash_pattern(option) + "|";
  return base::format(R"(_{0}() {{
  local word=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD-1]}}
  local command= position=0 at name options= words= names= files=
  if [ "$word" = = ]; then word= before+==; elif [ "$before" = = ]; then before=${{COMP_WORDS[COMP_CWORD-2]}}=; fi
  for ((at = 1; at < COMP_CWORD; at++)); do
    case ${{COMP_WORDS[at-1]}} in {1}=|:|@) continue ;; esac
    case ${{COMP_WORDS[at]}} in
      -*|=|:|@) ;;
      *) if [ -z "$command" ]; then command=${{COMP_WORDS[at]}}; else position=$((position + 1)); fi ;;
    esac
  done
  case $before in
{2}    *)
      case $command/$position in
{3}      esac
      if [[ $word == -* || -z $words$names$files ]]; then words=$options names= files=; fi ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
  while read -r name; do [[ -z $name || $name != "$word"* ]] || COMPREPLY+=("$name"); done <<<"$names"
  if [ -n "$files" ]; then
    compopt -o filenames
    mapfile -t -O "${{#COMPREPLY[@]}}" COMPREPLY < <(compgen -f -- "$word")
  fi
}}
complete {4}-F _{0} {0}
)",
                      program.name, with_value, bash_value_cases(program.options), bash_argument_cases(program),
                      program.commands.empty() ? "-o default " : "");
}

std::string zsh_completion(const Program &program) {
  const auto general = general_options(program);
  if (program.commands.empty())
    return base::format("#compdef {}\n{} \\\n  '*:file:_files'\n", program.name, zsh_arguments(general));
  // The options of other commands may stand before the command. "!" makes zsh accept them without offering them.
  auto before_command = zsh_arguments(general);
  for (const auto &option : program.options)
    if (!std::ranges::contains(general, option.letter, &OptionSpec::letter)) before_command += zsh_entries(option, "!");
  std::string cases;
  for (const auto &command : program.commands) cases += zsh_case(command, program);
  return base::format(R"(#compdef {}
_keepalivedctl_instances() {{ {}; }}
_keepalivedctl_scripts() {{ {}; }}
local context state state_descr line
local -A opt_args
{} \
  '(-)1:command:({})' '(-)*:: :->arguments' && return
[[ $state == arguments ]] || return 1
case $line[1] in
{}esac
)",
                      program.name, instance_names, script_names, before_command, command_names(program), cases);
}

std::string fish_completion(const Program &program) {
  if (program.commands.empty()) return fish_options(program, "", program.options);
  auto text = base::format(
      "function __keepalivedctl_instances; {}; end\nfunction __keepalivedctl_scripts; {}; end\ncomplete -c {} -f\n",
      instance_names, script_names, program.name);
  for (const auto &command : program.commands) text += fish_command(command, program);
  return text + fish_options(program, " -n __fish_use_subcommand", general_options(program));
}

}  // namespace sempervivum::manual
