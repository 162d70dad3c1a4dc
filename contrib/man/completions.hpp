/// Shell completions, generated from a program's options and commands.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/command_line.hpp"

namespace sempervivum::manual {

struct Program {
  struct Command {
    std::string_view name;
    /// As the help shows them, such as "[on|off [NAME...]]". " | " separates two forms.
    std::string_view arguments;
    std::string_view help;
    /// The options that it takes.
    std::vector<base::OptionSpec> options;
  };

  std::string_view name;
  std::vector<base::OptionSpec> options;
  /// The first one is the default.
  std::vector<Command> commands;
};

std::string bash_completion(const Program &program);
std::string zsh_completion(const Program &program);
std::string fish_completion(const Program &program);

}  // namespace sempervivum::manual
