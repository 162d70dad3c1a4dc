// Reads and writes commands, and the user and group that they run as.

#include <ranges>

#include "base/format.hpp"
#include "parser/grammar/quoting.hpp"
#include "parser/schema/secrets.hpp"
#include "parser/schema/suggest.hpp"
#include "parser/schema/swallowed.hpp"
#include "parser/schema/values.hpp"

namespace sempervivum::parser {

namespace {

SourceSpan span_of(const EscapedWord &word, const Arguments &arguments) {
  return {arguments.line(), word.offset, static_cast<std::uint32_t>(word.written.size())};
}

/// Proposes a line only if it can be pasted as it is, and needs no shell.
std::string quoting_advice(std::string_view keyword, std::string_view command) {
  if (command.find_first_of("|&<>;`") != command.npos)
    return "move the command into a script that begins with #!/bin/bash, and name that script here";
  const auto line = base::format("{} \"{}\"", keyword, command);
  if (command.find_first_of("\"\\") != command.npos || masked_line(line) != line)
    return "put the command and its arguments into one pair of double quotes";
  return base::format("put the command and its arguments in quotes: `{}`", line);
}

/// Reads USER and GROUP after a command. If the keyword does not take them, reports the extra words.
void read_run_as(const EscapedWords &split, const Arguments &arguments, const ReadContext &reading, Command &value) {
  constexpr std::size_t first = 2;
  if (split.words.size() <= first) return;
  if (reading.keyword->takes.max > 0) {
    value.run_as = Identity{split.words[first].text, std::nullopt};
    if (split.words.size() > first + 1) value.run_as->group = split.words[first + 1].text;
    return;
  }
  const auto begin = split.words[first].offset;
  const auto rest = arguments.statement().substr(begin);
  const auto whole = arguments.statement().substr(split.words[1].offset);
  // Another statement is reported as such. Within the quotes it would make the command fail.
  if (!find_swallowed_keywords(*reading.block, *reading.keyword, whole).empty()) return;
  reading.report_finding(FindingId::unquoted_command,
                         {arguments.line(), begin, static_cast<std::uint32_t>(rest.size())},
                         base::format("`{}` is not part of the command: `{}` takes one word", rest, reading.name()),
                         quoting_advice(reading.name(), whole));
}

/// keepalived complains only about an odd number of double quotes.
void report_stray_quote(char quote, SourceSpan span, const ReadContext &reading) {
  reading.report_finding(quote == '"' ? FindingId::odd_quotes : FindingId::ignored_value, span,
                         "a quote at the end is never closed, and is ignored", "remove the quote, or close it");
}

/// Returns the text with `\x22` for each `\\x22`, and likewise for `\\x27`. The findings and the dump write quotes that
/// way, so it is known what they mean.
std::string with_quotes_escaped_once(std::string text) {
  for (const std::string_view twice : {R"(\\x22)", R"(\\x27)"})
    for (auto at = text.find(twice); at != text.npos; at = text.find(twice, at + 1)) text[at] = '\0';
  std::erase(text, '\0');
  return text;
}

/// keepalived 2.2.7 resolves the escapes of a command twice, and 2.3.2 and later once. The older reading is used,
/// unless only the newer one closes all quotes.
std::optional<std::vector<std::string>> split_arguments(const EscapedWord &word, SourceSpan span,
                                                        const ReadContext &reading) {
  const auto for_newer = without_grouping_quotes(word.written);
  if (auto older = split_command(word.text)) {
    if (for_newer != word.text && older != split_command(with_quotes_escaped_once(for_newer)))
      reading.report_finding(FindingId::read_otherwise, span,
                             "the backslashes of this command are resolved twice, as by keepalived 2.2.7; 2.3.2 and "
                             "later resolve them once, and pass other arguments",
                             "move the command into a script, and name that script here");
    return older;
  }
  if (auto newer = split_command(for_newer)) {
    reading.report_finding(FindingId::odd_quotes, span, "keepalived 2.2.7 finds a quote here that is never closed",
                           "write a quote that is meant as a character as `\\\\x22` or `\\\\x27`");
    return newer;
  }
  auto split = split_escaped(word.text);
  if (!split.is_closed_by_end) return std::nullopt;
  report_stray_quote(word.text[*split.unterminated], span, reading);
  return split.words | std::views::transform(&EscapedWord::text) | std::views::as_rvalue |
         std::ranges::to<std::vector>();
}

}  // namespace

std::optional<EscapedWords> read_escaped(Arguments &arguments, const ReadContext &reading) {
  auto split = split_escaped(arguments.statement());
  arguments.take_all();
  if (!split.unterminated) return split;
  const SourceSpan quote{arguments.line(), *split.unterminated, 1};
  if (split.is_closed_by_end) {
    report_stray_quote(arguments.statement()[quote.offset], quote, reading);
    return split;
  }
  reading.report_finding(FindingId::bad_command, quote, "this quote is never closed; the statement is ignored",
                         "close it on the same line");
  return std::nullopt;
}

bool read_value(Arguments &arguments, ReadContext &reading, Command &value) {
  const auto split = read_escaped(arguments, reading);
  if (!split) return false;
  if (split->words.size() < 2) return require(arguments, reading) != nullptr;
  const auto &word = split->words[1];
  const auto span = span_of(word, arguments);
  auto argv = split_arguments(word, span, reading);
  if (!argv || argv->empty()) {
    const auto &takes = reading.keyword->takes;
    const bool is_empty_notify = argv && takes.max > 0 && !takes.exact;
    reading.report_finding(is_empty_notify ? FindingId::ignored_value : FindingId::bad_command, span,
                           argv ? "the command is empty" : "a quote inside this command is never closed",
                           argv ? "" : "write a quote that is meant as a character as `\\\\x22` or `\\\\x27`");
    return false;
  }
  value = {std::move(*argv), std::nullopt, span};
  read_run_as(*split, arguments, reading, value);
  return true;
}

bool read_value(Arguments &arguments, ReadContext &reading, Identity &value) {
  const auto *user = require(arguments, reading);
  if (!user) return false;
  value = {std::string{user->text}, std::nullopt};
  if (const auto *group = arguments.take()) value.group = std::string{group->text};
  return true;
}

bool write_value(const Identity &value, const Argument &, std::string &out) {
  out += quote_word(value.user);
  if (value.group) (out += ' ') += quote_word(*value.group);
  return true;
}

bool write_value(const Command &value, const Argument &, std::string &out) {
  out += quote_command(value.argv);
  if (!value.run_as) return true;
  (out += ' ') += quote_escaped_word(value.run_as->user);
  if (value.run_as->group) (out += ' ') += quote_escaped_word(*value.run_as->group);
  return true;
}

}  // namespace sempervivum::parser
