#include "daemon/config/lost_file.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>

#include "base/text.hpp"

namespace sempervivum::daemon {
namespace {

bool matches_nothing(const parser::Finding &finding) {
  return finding.id == parser::FindingId::include_no_match || finding.id == parser::FindingId::quoted_include;
}

/// A source keeps only those include lines that have a finding.
std::ptrdiff_t count_failed_includes(const parser::Source &source) {
  return std::ranges::count_if(source.lines(), [](const parser::Source::Line &line) {
    return line.hidden && base::trimmed(line.text, " \t").starts_with("include");
  });
}

/// Returns the numbers of the files of `before` that have a statement of which `after` has fewer.
std::set<std::uint32_t> files_with_losses(const parser::Source &before, const parser::Source &after) {
  std::map<std::string_view, int> lost;
  for (const auto &line : before.lines()) ++lost[line.text];
  for (const auto &line : after.lines()) --lost[line.text];
  std::set<std::uint32_t> files;
  for (const auto &line : before.lines())
    if (!line.hidden && line.piece_count > 0 && lost[line.text] > 0)
      files.insert(before.pieces(line).front().position.file);
  return files;
}

}  // namespace

// The files are read again, because the finding for a denied directory names only the pattern of the include.
std::optional<std::string> find_lost_file(std::string_view running, const parser::Loaded &fresh,
                                          parser::FileReader &files) {
  const auto &findings = fresh.diagnostics.findings();
  const bool skips = std::ranges::contains(findings, parser::FindingId::include_skipped, &parser::Finding::id);
  const bool has_unmatched = std::ranges::any_of(findings, matches_nothing);
  const auto before = parser::Source::deserialise(skips || has_unmatched ? running : "");
  if (!before) return std::nullopt;
  const auto with_losses = files_with_losses(*before, fresh.source);
  // Each file that is deleted explains one include that has begun to fail.
  auto unexplained = count_failed_includes(fresh.source) - count_failed_includes(*before);
  std::optional<std::string> unread;
  for (std::uint32_t number = 1; number < before->files().size(); ++number) {
    const auto &name = before->files()[number].name;
    if (std::ranges::contains(fresh.source.files(), name, &parser::SourceFile::name)) continue;
    const auto text = files.read(name);
    if (!text && skips && text.error().is_read_error()) return name + ", which cannot be read";
    if (!text) --unexplained;
    if (!with_losses.contains(number)) continue;
    if (!text && skips && text.error().kind == parser::FileFailure::Kind::executable)
      return name + ", which is executable";
    if (text && !text->empty()) unread = name;
  }
  if (!unread || !has_unmatched || unexplained <= 0) return std::nullopt;
  return *unread + ", while a new include line matches nothing";
}

}  // namespace sempervivum::daemon
