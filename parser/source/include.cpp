#include "parser/source/include.hpp"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>

#include "base/format.hpp"
#include "parser/grammar/limits.hpp"

namespace sempervivum::parser {

namespace {

void set_check(IncludeChecks &checks, std::string_view name, bool value) {
  if (name == "read") checks.read = value;
  if (name == "match") checks.match = value;
  if (name == "wildcard_match") checks.wildcard_match = value;
  if (name == "brace_match") checks.brace_match = value;
}

/// Returns a message if the pattern exceeds one of the limits that bound the time of a glob.
std::optional<std::string> exceeded_limit(const grammar::PatternSize &size) {
  if (size.wildcard_levels.value > max_wildcard_levels)
    return base::format("this pattern has wildcards in more than {} parts of its path", max_wildcard_levels);
  if (std::max(size.alternatives, size.choices.value) > max_pattern_alternatives)
    return base::format("the braces of this pattern expand to more than {} alternatives", max_pattern_alternatives);
  if (size.is_too_deep)
    return base::format("the braces of this pattern are nested more than {} deep", grammar::max_nesting);
  return std::nullopt;
}

}  // namespace

std::vector<std::string> brace_alternatives(const std::string &pattern) {
  const auto choice = grammar::parse_first_choice(pattern);
  if (!choice) return {pattern};
  std::vector<std::string> all;
  all.reserve(choice->alternatives.size());
  for (const auto alternative : choice->alternatives)
    all.push_back(base::format("{}{}{}", choice->before, alternative, choice->after));
  return all;
}

std::string literal_pattern(std::string_view path) {
  constexpr std::string_view special = R"(*?[]{}\)";
  std::string pattern;
  for (const char each : path) {
    if (special.contains(each)) pattern += '\\';
    pattern += each;
  }
  return pattern;
}

IncludeChecks apply_include_check(const grammar::IncludeCheckList &list, IncludeChecks before) {
  if (list.changes.empty()) return IncludeChecks::all();
  auto checks = before;
  bool is_first = true;
  for (const auto word : list.changes) {
    const auto change = grammar::parse_include_check_change(word);
    if (std::exchange(is_first, false) && !change.adds && !change.removes) checks = {};
    set_check(checks, change.name, !change.removes);
  }
  return checks;
}

std::vector<std::string> IncludeProblems::matches(std::string_view written, const std::string &directory,
                                                  FileReader &files) {
  const bool absolute = written.starts_with('/') || directory.empty();
  const auto prefix = absolute ? "" : literal_pattern(directory) + "/";
  const auto pattern = prefix + std::string{written};
  const auto size = grammar::measure_pattern(written);
  if (auto limit = exceeded_limit(size)) {
    reports_.add(FindingId::expansion_too_large, line_, std::move(*limit));
    return {};
  }
  auto found = files.glob(pattern);
  if (found.empty()) {
    no_match(written, pattern, size, files.is_search_denied(pattern));
  } else if (checks_.brace_match) {
    for (const auto &alternative : brace_alternatives(std::string{written}))
      if (files.glob(prefix + alternative).empty())
        reports_.add(FindingId::include_unreadable, line_,
                     base::format("Some config files missing: \"{}{}\".", prefix, alternative));
  }
  return found;
}

void IncludeProblems::no_match(std::string_view written, const std::string &pattern, const grammar::PatternSize &size,
                               bool is_denied) {
  const bool wildcard = size.wildcard_levels.value > 0;
  const bool lacks_alternative = checks_.brace_match && size.choices.value > 0;
  const bool is_error = lacks_alternative || (wildcard ? checks_.wildcard_match : checks_.match);
  if (is_denied) {
    reports_.add(is_error ? FindingId::include_unreadable : FindingId::include_skipped, line_,
                 FileFailure{FileFailure::Kind::unreadable, EACCES}.message(pattern));
    return;
  }
  const bool quoted = written.starts_with('"') && written.ends_with('"');
  auto &finding =
      quoted && !is_error
          ? reports_.add(FindingId::quoted_include, line_, "nothing is included: the quotes are a part of the name")
          : reports_.add(is_error ? FindingId::include_unreadable : FindingId::include_no_match, line_,
                         wildcard ? base::format("No config files matched '{}'.", written)
                                  : FileFailure{FileFailure::Kind::missing, ENOENT}.message(std::string{written}));
  finding.help =
      quoted ? "remove the quotes: the name extends to the end of the line" : base::format("looked for {}", pattern);
}

void IncludeProblems::repeated(const std::string &path) {
  reports_
      .add(
          FindingId::read_otherwise, line_,
          base::format("{} is read with each value of the repetition; keepalived uses the last value every time", path))
      .help = "put the text of the file into a parameter, and repeat that";
}

void IncludeProblems::unreadable(const std::string &path, const FileFailure &failure) {
  reports_.add(checks_.read ? FindingId::include_unreadable : FindingId::include_skipped, line_, failure.message(path))
      .help = failure.advice(path);
}

void IncludeProblems::loop(const std::string &path) {
  reports_.add(FindingId::include_too_deep, line_, base::format("{} includes itself", path));
}

void IncludeProblems::too_deep(const std::string &path, unsigned limit) {
  reports_.add(
      FindingId::include_too_deep, line_,
      base::format("{} is not read: includes, repetitions and parameters are nested more than {} deep", path, limit));
}

}  // namespace sempervivum::parser
