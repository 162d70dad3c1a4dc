// Prints a manual page or a shell completion, with the options, commands and keywords of the programs' own tables:
//   generate manual TEMPLATE
//   generate markdown keywords
//   generate bash|zsh|fish keepalived|keepalivedctl

#include <cstdio>
#include <fstream>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/format.hpp"
#include "completions.hpp"
#include "daemon/ctl/commands.hpp"
#include "daemon/host/privileges.hpp"
#include "daemon/options/command_names.hpp"
#include "daemon/options/options.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "daemon/tools/genhash.hpp"
#include "keyword_page.hpp"
#include "keyword_sections.hpp"
#include "parser/findings/diagnostics.hpp"
#include "troff.hpp"

namespace sempervivum::manual {
namespace {

/// Whether `text` begins with a keyword, or with commands as in "maintenance on: ...". These keep their lower case.
bool begins_with_name(std::string_view text) {
  if (text.substr(0, text.find(' ')).find_first_of("_:") != std::string_view::npos) return true;
  return text.contains(": ") && ctl::is_command(text.substr(0, text.find_first_of(" ,")));
}

/// Returns a tagged paragraph. `text` is a phrase as in --help, and becomes a sentence.
std::string paragraph(std::string_view tag, std::string_view text) {
  auto body = troff(text);
  if (!begins_with_name(text) && body.front() >= 'a' && body.front() <= 'z')
    body.front() = static_cast<char>(body.front() - 'a' + 'A');
  return base::format(".TP\n{}\n{}{}\n", tag, body, body.ends_with('.') ? "" : ".");
}

std::string option_paragraphs(std::span<const base::OptionSpec> options) {
  std::string text;
  for (const auto &option : options) {
    auto tag = base::format("\\fB\\-\\-{}\\fR", troff(option.name));
    if (option.letter != 0) tag = base::format("\\fB\\-{}\\fR, {}", option.letter, tag);
    if (option.argument == base::Argument::required)
      tag += base::format("=\\fI{}\\fR", troff(option.argument_name));
    else if (option.argument != base::Argument::none)
      tag += base::format("[=\\fI{}\\fR]", troff(option.argument_name));
    text += paragraph(tag, option.help);
  }
  return text;
}

std::string command_paragraphs() {
  std::string text;
  for (const auto &command : ctl::commands())
    text += paragraph(base::format("\\fB{}\\fR {}", command.name, troff(command.arguments)), command.help);
  return text;
}

std::string privilege_paragraphs() {
  std::string text;
  for (const auto &child : daemon::child_table) {
    text += base::format(".SS {} process\n", child.name);
    for (const auto &privilege : daemon::privileges(child.kind))
      text += paragraph(base::format(".B {}", privilege.name), privilege.purpose);
  }
  return text;
}

std::string runtime_file_paragraphs() {
  const daemon::Options options;
  const parser::ProcessSettings settings;
  const auto file = [](const std::string &path, const std::string &text) {
    return paragraph(".I " + troff(path), text);
  };
  auto text = file(parent_pid_path(options, settings), "the pid of the parent process, to which signals are sent");
  for (const auto &child : daemon::child_table)
    text += file(child_pid_path(child.kind, options, settings), base::format("the pid of the {} process", child.name));
  return text + file(saved_settings_path(options, settings),
                     "the interface settings to restore if the VRRP process is killed");
}

std::string finding_paragraphs() {
  std::string text;
  for (const auto &kind : parser::all_finding_kinds())
    text += paragraph(base::format(".BR {} \" ({})\"", troff(kind.name), to_string(kind.severity)), kind.meaning);
  return text;
}

std::string manual_page(std::istream &source) {
  const std::map<std::string_view, std::string> placeholders{
      {"@VERSION@", troff(SEMPERVIVUM_VERSION)},
      {"@SYSCONFDIR@", troff(SEMPERVIVUM_SYSCONFDIR)},
      {"@RUNSTATEDIR@", troff(SEMPERVIVUM_RUNSTATEDIR)},
      {"@STATEDIR@", troff(SEMPERVIVUM_STATEDIR)},
      {"@DAEMON_OPTIONS@", option_paragraphs(base::specs_of(daemon::option_table()))},
      {"@GENHASH_OPTIONS@", option_paragraphs(daemon::genhash_table())},
      {"@CTL_OPTIONS@", option_paragraphs(base::specs_of(ctl::options()))},
      {"@CTL_COMMANDS@", command_paragraphs()},
      {"@PRIVILEGES@", privilege_paragraphs()},
      {"@RUNTIME_FILES@", runtime_file_paragraphs()},
      {"@KEYWORDS@", keyword_sections()},
      {"@FINDINGS@", finding_paragraphs()}};
  std::string page;
  for (std::string line; std::getline(source, line);) {
    for (const auto &[name, text] : placeholders)
      if (const auto at = line.find(name); at != std::string::npos) line.replace(at, name.size(), text);
    page += line.ends_with('\n') ? line : line + "\n";
  }
  return page;
}

Program program_called(std::string_view name) {
  if (name == "keepalived") return {name, base::specs_of(daemon::option_table()), {}};
  Program program{name, base::specs_of(ctl::options()), {}};
  for (const auto &command : ctl::commands()) {
    auto options = program.options;
    std::erase_if(options, [&command](const base::OptionSpec &option) { return !command.takes(option.letter); });
    program.commands.push_back({command.name, command.arguments, command.help, std::move(options)});
  }
  return program;
}

std::string generate(std::string_view kind, const char *subject) {
  if (kind == "bash") return bash_completion(program_called(subject));
  if (kind == "zsh") return zsh_completion(program_called(subject));
  if (kind == "fish") return fish_completion(program_called(subject));
  if (kind == "markdown" && std::string_view{subject} == "keywords") return keyword_page();
  std::ifstream source{subject};
  return kind == "manual" ? manual_page(source) : std::string{};
}

}  // namespace
}  // namespace sempervivum::manual

int main(int count, char **arguments) {
  const auto text = count == 3 ? sempervivum::manual::generate(arguments[1], arguments[2]) : std::string{};
  if (text.empty()) {
    std::fputs("usage: generate manual TEMPLATE | markdown keywords | bash|zsh|fish keepalived|keepalivedctl\n",
               stderr);
    return 2;
  }
  return std::fwrite(text.data(), 1, text.size(), stdout) == text.size() ? 0 : 1;
}
