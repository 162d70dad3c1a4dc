// What packagers install about keepalivedctl's command line.
#include <fmt/format.h>

#include "daemon/ctl/commands.hpp"
#include "parser/troff.hpp"

namespace sempervivum::ctl {
namespace {

using parser::troff;

std::string listed_commands() {
  std::string names;
  for (const auto &command : commands()) names += fmt::format("{}{}", names.empty() ? "" : " ", command.name);
  return names;
}

std::string value_of(const Option &option) {
  if (option.has_argument == 1) return fmt::format("=\\fI{}\\fR", option.argument);
  return option.has_argument == 2 ? fmt::format("[=\\fI{}\\fR]", option.argument) : std::string{};
}

constexpr std::string_view exit_section = R"(.SH "EXIT STATUS"
.TP
.B 0
yes, or done.
.TP
.B 1
no, or refused.
.TP
.B 2
wrong usage.
.TP
.B 3
no answer.
.PP
.B health
alone answers as monitoring wants it: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN.
Wrong usage of
.B health
is 3.
.SH FILES
.TP
.I /run/keepalived/status.sock
where everybody may ask: HTTP/1.1, GET only.
.TP
.I /run/keepalived/control.sock
where root has the daemon do something.
.SH "SEE ALSO"
.BR keepalived (8),
.BR keepalived.conf (5)
)";

}  // namespace

std::string manual_page(std::string_view version) {
  auto page = fmt::format(
      ".TH KEEPALIVEDCTL 1 2026-12-21 \"Sempervivum {}\" \"User Commands\"\n"
      ".SH NAME\nkeepalivedctl \\- who is master, is it well, and do what I say\n"
      ".SH SYNOPSIS\n.B keepalivedctl\n[\\fIOPTION\\fR...] [\\fICOMMAND\\fR]\n"
      ".SH DESCRIPTION\nAsks the keepalived that runs on this machine how it is. Looking needs no root.\n"
      ".SH COMMANDS\n",
      version);
  for (const auto &command : commands())
    page += fmt::format(".TP\n\\fB{}\\fR {}\n{}.\n", command.name, troff(command.arguments), troff(command.help));
  page += ".SH OPTIONS\n";
  for (const auto &option : options())
    page += fmt::format(".TP\n\\fB\\-{}\\fR, \\fB\\-\\-{}\\fR{}\n{}.\n", option.letter, option.name, value_of(option),
                        troff(option.help));
  return page += exit_section;
}

std::string bash_completion() {
  std::string words;
  for (const auto &option : options()) words += fmt::format(" --{}", option.name);
  return fmt::format("complete -W '{}{}' keepalivedctl\n", listed_commands(), words);
}

std::string zsh_completion() {
  std::string text = "#compdef keepalivedctl\n_arguments -s \\\n";
  for (const auto &option : options()) {
    const auto optional = fmt::format("::value:({})", option.argument);
    const auto *value = option.has_argument == 1 ? ":file:_files" : option.has_argument == 2 ? optional.c_str() : "";
    text += fmt::format("  '--{}{}[{}]{}' \\\n", option.name,
                        option.has_argument == 1   ? "="
                        : option.has_argument == 2 ? "=-"
                                                   : "",
                        option.help, value);
  }
  return text + fmt::format("  '1:command:({})'\n", listed_commands());
}

std::string fish_completion() {
  std::string text;
  for (const auto &command : commands())
    text += fmt::format("complete -c keepalivedctl -n __fish_use_subcommand -f -a {} -d '{}'\n", command.name,
                        command.help);
  for (const auto &option : options())
    text += fmt::format("complete -c keepalivedctl -s {} -l {}{} -d '{}'\n", option.letter, option.name,
                        option.has_argument == 1 ? " -r" : " -f", option.help);
  return text;
}

}  // namespace sempervivum::ctl
