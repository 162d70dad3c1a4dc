/// The include statements and what counts as an error in them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "parser/grammar/directives.hpp"
#include "parser/source/file_reader.hpp"
#include "parser/source/parameters.hpp"

namespace sempervivum::parser {

/// Limits of a pattern: the alternatives that its braces expand to, and the path components with wildcards.
inline constexpr std::size_t max_pattern_alternatives = 1000;
inline constexpr std::size_t max_wildcard_levels = 5;

using grammar::IncludeChecks;

/// Expands the first brace expression of the pattern. A pattern without one is returned as it is.
std::vector<std::string> brace_alternatives(const std::string &pattern);

/// Returns the pattern that matches only `path`.
std::string literal_pattern(std::string_view path);

/// Returns the checks in force after an `include_check` statement.
IncludeChecks apply_include_check(const grammar::IncludeCheckList &list, IncludeChecks before);

/// Resolves one include statement's files and reports what is wrong with them.
class IncludeProblems {
 public:
  IncludeProblems(IncludeChecks checks, const Fragment &line, const TextReports &reports)
      : checks_{checks}, line_{line}, reports_{reports} {}

  /// Returns the paths to read. A relative pattern is resolved against `directory`.
  std::vector<std::string> matches(std::string_view written, const std::string &directory, FileReader &files);
  /// Reports a file that a repetition includes more than once.
  void repeated(const std::string &path);
  void unreadable(const std::string &path, const FileFailure &failure);
  void loop(const std::string &path);
  void too_deep(const std::string &path, unsigned limit);

 private:
  void no_match(std::string_view written, const std::string &pattern, const grammar::PatternSize &size, bool is_denied);

  IncludeChecks checks_;
  const Fragment &line_;
  const TextReports &reports_;
};

}  // namespace sempervivum::parser
