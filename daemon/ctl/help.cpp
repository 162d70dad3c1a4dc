#include "daemon/ctl/help.hpp"

#include <array>
#include <string_view>
#include <utility>

#include "base/command_line.hpp"
#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::array<std::pair<CommandGroup, std::string_view>, 4> group_headings{{
    {CommandGroup::query, "Query the daemon"},
    {CommandGroup::control, "Control the daemon"},
    {CommandGroup::diagnose, "Find mistakes and causes"},
    {CommandGroup::other, "Other commands"},
}};

std::string synopsis(const Command &command) {
  return base::format("{}{}{}", command.name, command.arguments.empty() ? "" : " ", command.arguments);
}

/// Returns the clause of an option's help that names `command`, or else all of it.
std::string help_for(std::string_view help, std::string_view command) {
  for (auto rest = help; !rest.empty();) {
    const auto clause = base::take_field(rest, ';');
    const auto colon = clause.find(": ");
    if (colon != std::string_view::npos && clause.substr(0, colon).contains(command))
      return std::string{clause.substr(colon + 2)};
  }
  return std::string{help};
}

}  // namespace

std::string usage_text() {
  std::string text = "Usage: keepalivedctl [OPTION...] [COMMAND]\n";
  for (const auto &[group, heading] : group_headings) {
    text += base::format("\n{}:\n", heading);
    for (const auto &command : commands())
      if (command.group == group) text += base::help_line(synopsis(command), command.help);
  }
  return text + "\nOptions:\n" + base::option_help(base::specs_of(options())) +
         "\n'keepalivedctl help COMMAND' shows one command and its options.\n";
}

std::string usage_text(const Command &command) {
  auto text = base::format("Usage: keepalivedctl [OPTION...] {}\n\n{}\nOptions:\n", synopsis(command),
                           base::wrapped(command.help, 2));
  for (auto option : base::specs_of(options())) {
    if (!command.takes(option.letter)) continue;
    const auto help = help_for(option.help, command.name);
    option.help = help;
    text += base::option_help({&option, 1});
  }
  return text;
}

}  // namespace sempervivum::ctl
