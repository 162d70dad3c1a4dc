#include "completions.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace sempervivum::manual {
namespace {

using base::Argument;
using base::OptionSpec;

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
  return option.argument_name.find('|') == std::string_view::npos ? std::string{} : words;
}

std::string command_names(const Program &program) {
  std::string names;
  for (const auto &command : program.commands) names += fmt::format("{} ", command.name);
  return names;
}

std::string zsh_entries(const OptionSpec &option) {
  const bool is_required = option.argument == Argument::required;
  const auto help = description(option.help);
  const auto entry = [&](const std::string &name, std::string_view join, bool has_value) {
    const auto value = fmt::format("{}:{}:{}", is_required ? "" : ":", description(option.argument_name),
                                   takes_file(option) ? "_files" : "");
    return fmt::format(" \\\n  '{}{}[{}]{}'", name, has_value ? join : "", help, has_value ? value : "");
  };
  auto text = entry(fmt::format("--{}", option.name), is_required ? "=" : "=-", option.argument != Argument::none);
  if (option.letter == 0) return text;
  return text + entry(fmt::format("-{}", option.letter), is_required ? "+" : "-",
                      is_required || option.argument == Argument::optional);
}

}  // namespace

std::string bash_completion(const Program &program) {
  auto words = command_names(program);
  std::string cases;
  for (const auto &option : program.options) {
    words += fmt::format("--{} ", option.name);
    const auto names =
        option.letter != 0 ? fmt::format("-{}|--{}", option.letter, option.name) : fmt::format("--{}", option.name);
    if (takes_file(option))
      cases += fmt::format("    {}) compopt -o filenames; COMPREPLY=($(compgen -f -- \"$word\")) ;;\n", names);
    else if (const auto choices = choices_of(option); !choices.empty())
      cases += fmt::format("    {}) COMPREPLY=($(compgen -W '{}' -- \"$word\")) ;;\n", names, choices);
  }
  return fmt::format(R"(_{0}() {{
  local word=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD-1]}}
  [ "$word" = = ] && word= || {{ [ "$before" = = ] && before=${{COMP_WORDS[COMP_CWORD-2]}}; }}
  case $before in
{1}    *) COMPREPLY=($(compgen -W '{2}' -- "$word")) ;;
  esac
}}
complete -o default -F _{0} {0}
)",
                     program.name, cases, words);
}

std::string zsh_completion(const Program &program) {
  auto text = fmt::format("#compdef {}\n_arguments -s", program.name);
  for (const auto &option : program.options) text += zsh_entries(option);
  if (!program.commands.empty()) text += fmt::format(" \\\n  '1:command:({})'", command_names(program));
  return text + " \\\n  '*:file:_files'\n";
}

std::string fish_completion(const Program &program) {
  std::string text;
  for (const auto &command : program.commands)
    text += fmt::format("complete -c {} -n __fish_use_subcommand -f -a {} -d '{}'\n", program.name, command.name,
                        description(command.help));
  for (const auto &option : program.options) {
    const auto letter = option.letter != 0 ? fmt::format(" -s {}", option.letter) : std::string{};
    std::string_view argument = "-f";
    if (option.argument == Argument::required) argument = takes_file(option) ? "-r" : "-x";
    text += fmt::format("complete -c {}{} -l {} {} -d '{}'\n", program.name, letter, option.name, argument,
                        description(option.help));
  }
  return text;
}

}  // namespace sempervivum::manual
