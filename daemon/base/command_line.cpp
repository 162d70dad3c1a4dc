#include "base/command_line.hpp"

#include <getopt.h>

#include <algorithm>
#include <list>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::base {
namespace {

/// For a long name getopt returns this number plus the row, which no letter can be.
constexpr int first_long_option = 256;

constexpr std::size_t help_width = 80;
constexpr std::size_t help_column = 28;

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
  return options;
}

/// getopt prefers a whole name to an abbreviation, so each prefix becomes a name. `prefixes` keeps their texts.
void add_abbreviations(std::span<const Abbreviation> abbreviations, std::list<std::string> &prefixes,
                       std::vector<option> &options) {
  for (const auto &[shortest, name] : abbreviations) {
    auto meant = *std::ranges::find(options, name, &option::name);
    for (auto size = shortest.size(); size < name.size(); ++size) {
      meant.name = prefixes.emplace_back(name.substr(0, size)).c_str();
      options.push_back(meant);
    }
  }
}

/// Describes the option for which getopt_long has just returned `result`.
GivenOption given_option(std::span<char *const> words, std::span<const OptionSpec> specs, int result) {
  const int code = result == '?' || result == ':' ? optopt : result;
  const bool is_long = code == 0 || code >= first_long_option;
  GivenOption given{.row = std::nullopt,
                    .spelling = base::format("-{}", static_cast<char>(code)),
                    .value = optarg != nullptr ? optarg : "",
                    .lacks_value = result == ':'};
  if (is_long) {
    const auto last = static_cast<std::size_t>(optind - 1);
    given.spelling = words[optarg == words[last] ? last - 1 : last];
  }
  if (result == '?') return given;
  const auto letter = std::ranges::find(specs, static_cast<char>(code), &OptionSpec::letter);
  given.row = static_cast<std::size_t>(is_long ? code - first_long_option : letter - specs.begin());
  const char *next = words[static_cast<std::size_t>(optind)];
  if (specs[*given.row].argument == Argument::optional && optarg == nullptr && next != nullptr && *next != '-')
    given.next_word = next;
  return given;
}

}  // namespace

CommandLine read_command_line(std::span<char *const> argv, std::span<const OptionSpec> specs,
                              std::span<const Abbreviation> abbreviations) {
  std::vector<char *> words{argv.begin(), argv.end()};
  words.push_back(nullptr);
  const auto letters = short_options(specs);
  auto names = long_options(specs);
  std::list<std::string> prefixes;
  add_abbreviations(abbreviations, prefixes, names);
  names.push_back({});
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

std::vector<std::string> ambiguous_options(std::string_view spelling, std::span<const OptionSpec> specs) {
  std::vector<std::string> names;
  for (const auto &spec : specs) {
    auto name = base::format("--{}", spec.name);
    if (name == spelling.substr(0, spelling.find('='))) return {};
    if (name.starts_with(spelling.substr(0, spelling.find('=')))) names.push_back(std::move(name));
  }
  if (names.size() == 1) names.clear();
  return names;
}

std::string wrapped(std::string_view text, std::size_t indent) {
  std::string lines;
  std::string line;
  while (!text.empty()) {
    const auto word = take_field(text, ' ');
    if (!line.empty() && line.size() + 1 + word.size() > help_width) lines += std::exchange(line, {}) + "\n";
    line += line.empty() ? std::string(indent, ' ') : " ";
    line += word;
  }
  return lines + line + "\n";
}

std::string help_line(std::string_view subject, std::string_view help) {
  const auto left = base::format("  {}", subject);
  auto text = wrapped(help, help_column);
  if (left.size() + 2 > help_column) return left + "\n" + text;
  return text.replace(0, left.size(), left);
}

std::string option_help(std::span<const OptionSpec> specs) {
  std::string text;
  for (const auto &spec : specs) {
    auto name =
        spec.letter != 0 ? base::format("-{}, --{}", spec.letter, spec.name) : base::format("    --{}", spec.name);
    if (spec.argument == Argument::required)
      name += base::format("={}", spec.argument_name);
    else if (spec.argument != Argument::none)
      name += base::format("[={}]", spec.argument_name);
    text += help_line(name, spec.help);
  }
  return text;
}

}  // namespace sempervivum::base
