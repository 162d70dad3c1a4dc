/// The queries of which the conditions in old_release_conditions.cpp are made.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "parser/check/old_releases.hpp"
#include "parser/check/tracked.hpp"
#include "parser/check/written_statements.hpp"
#include "parser/grammar/words.hpp"
#include "parser/model/commands.hpp"

namespace sempervivum::parser::old_releases {

struct File {
  const ReplacedDaemon &replaced;
  const Config &config;
  const Source &source;
  const HostFacts *host;
  const Diagnostics &diagnostics;
  SettingLocator locator{source};
  std::vector<WrittenStatement> statements = written_statements(source);
};

/// A condition returns the places that meet it.
using Spans = std::vector<SourceSpan>;

/// Returns the place of `keyword` in each instance that passes the test.
Spans instances_where(const File &file, std::string_view keyword, auto test) {
  Spans spans;
  for (const auto &instance : file.config.instances)
    if (test(instance)) spans.push_back(file.locator.of(instance.span, keyword));
  return spans;
}

/// Returns the VIPs and virtual routes whose `dev` passes test(instance, name), unless they have `no_track`.
Spans devices_where(const File &file, auto test) {
  Spans spans;
  for (const auto &instance : file.config.instances) {
    const auto visit = [&](const auto &line) {
      if (line.dev && !line.no_track && test(instance, *line.dev)) spans.push_back(line.span);
    };
    for (const auto *vip : all_addresses(instance)) visit(*vip);
    for (const auto &route : instance.virtual_routes) visit(route);
  }
  return spans;
}

Spans statements_where(const File &file, auto test) {
  Spans spans;
  for (const auto &statement : file.statements)
    if (test(statement)) spans.push_back(statement.span);
  return spans;
}

/// Returns the places of the findings of this kind that are about `keyword`.
inline Spans findings_about(const File &file, FindingId id, std::string_view keyword) {
  Spans spans;
  for (const auto &finding : file.diagnostics.findings())
    if (finding.id == id && first_word(file.source.lines()[finding.span.line].text) == keyword)
      spans.push_back(finding.span);
  return spans;
}

/// Returns the word after the keyword, or an empty string.
inline std::string first_value(const File &file, const WrittenStatement &statement) {
  const auto words = split_escaped(file.source.text(statement.span)).words;
  return words.size() > 1 ? words[1].text : "";
}

struct WrittenCommand {
  const Command &command;
  CommandRole role;
  std::string_view keyword;
  /// The text between the outer quotes.
  std::string line;

  bool has_path() const { return command.argv.front().contains('/'); }
};

/// Skips the commands of scripts that never run.
Spans commands_where(const File &file, auto test) {
  Spans spans;
  const auto untracked = untracked_commands(file.config);
  for_each_command(file.config, [&](const Command &command, const Identity *, CommandRole role) {
    const WrittenCommand written{command, role, first_word(file.source.lines()[command.span.line].text),
                                 without_grouping_quotes(file.source.text(command.span))};
    if (!untracked.contains(&command) && test(written)) spans.push_back(command.span);
  });
  return spans;
}

}  // namespace sempervivum::parser::old_releases
