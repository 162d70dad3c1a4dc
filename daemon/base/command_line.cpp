#include "base/command_line.hpp"

#include <fmt/format.h>
#include <getopt.h>

#include <algorithm>

namespace sempervivum::base {
namespace {

/// For a long name getopt returns this number plus the row, which no letter can be.
constexpr int first_long_option = 256;

std::string short_options(std::span<const OptionSpec> specs) {
  std::string letters{":"};
  for (const auto &spec : specs) {
    if (spec.letter == 0) continue;
    letters += spec.letter;
    if (spec.argument == Argument::required) letters += ":";
    if (spec.argument == Argument::optional) letters += "::";
  }
  return letters;
}

std::vector<option> long_options(std::span<const OptionSpec> specs) {
  std::vector<option> options;
  for (const auto &spec : specs) {
    int has_argument = optional_argument;
    if (spec.argument == Argument::none) has_argument = no_argument;
    if (spec.argument == Argument::required) has_argument = required_argument;
    options.push_back({spec.name, has_argument, nullptr, first_long_option + static_cast<int>(options.size())});
  }
  options.push_back({});
  return options;
}

/// Describes the option for which getopt_long has just returned `result`.
GivenOption given_option(std::span<char *const> words, std::span<const OptionSpec> specs, int result) {
  const int code = result == '?' || result == ':' ? optopt : result;
  const bool is_long = code == 0 || code >= first_long_option;
  GivenOption given{.row = std::nullopt,
                    .spelling = fmt::format("-{}", static_cast<char>(code)),
                    .value = optarg != nullptr ? optarg : "",
                    .lacks_value = result == ':'};
  if (is_long) {
    const auto last = static_cast<std::size_t>(optind - 1);
    given.spelling = words[optarg == words[last] ? last - 1 : last];
  }
  if (result == '?') return given;
  const auto letter = std::ranges::find(specs, static_cast<char>(code), &OptionSpec::letter);
  given.row = static_cast<std::size_t>(is_long ? code - first_long_option : letter - specs.begin());
  return given;
}

}  // namespace

CommandLine read_command_line(std::span<char *const> argv, std::span<const OptionSpec> specs) {
  std::vector<char *> words{argv.begin(), argv.end()};
  words.push_back(nullptr);
  const auto letters = short_options(specs);
  const auto names = long_options(specs);
  optind = 0;  // This makes getopt start again.
  opterr = 0;
  const auto next = [&] {
    optarg = nullptr;
    optopt = 0;
    return getopt_long(static_cast<int>(argv.size()), words.data(), letters.c_str(), names.data(), nullptr);
  };
  CommandLine line;
  for (int result = next(); result != -1; result = next()) line.options.push_back(given_option(words, specs, result));
  line.arguments.assign(words.begin() + optind, words.end() - 1);
  return line;
}

std::string help_line(std::string_view subject, std::string_view help) {
  return fmt::format("  {:<32} {}\n", subject, help);
}

std::string option_help(std::span<const OptionSpec> specs) {
  std::string text;
  for (const auto &spec : specs) {
    auto name =
        spec.letter != 0 ? fmt::format("-{}, --{}", spec.letter, spec.name) : fmt::format("    --{}", spec.name);
    if (spec.argument == Argument::required)
      name += fmt::format("={}", spec.argument_name);
    else if (spec.argument != Argument::none)
      name += fmt::format("[={}]", spec.argument_name);
    text += help_line(name, spec.help);
  }
  return text;
}

}  // namespace sempervivum::base
