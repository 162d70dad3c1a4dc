/// The include statements and what counts as an error in them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "parser/source/file_reader.hpp"
#include "parser/source/parameters.hpp"

namespace sempervivum::parser {

/// Limits of a pattern: the alternatives that its braces expand to, and the path components with wildcards.
inline constexpr std::size_t max_pattern_alternatives = 1000;
inline constexpr std::size_t max_wildcard_levels = 5;

/// Which problems of an include are errors rather than warnings.
struct IncludeChecks {
  bool read = false;
  bool match = false;
  bool wildcard_match = false;
  bool brace_match = false;

  static constexpr IncludeChecks all() { return {true, true, true, true}; }
  IncludeChecks operator|(const IncludeChecks &other) const;
};

struct Include {
  IncludeChecks checks;
  std::string pattern;
  /// The pattern was in quotes, which keepalived treats as part of it.
  bool quoted = false;
};

/// Parses `include PATTERN` and its variants. Returns nullopt for any other statement.
std::optional<Include> read_include(const Fragment &line);

/// The checks in force after an `include_check` statement.
IncludeChecks include_checks(std::string_view statement, IncludeChecks before);

/// Resolves one include statement's files and reports what is wrong with them.
class IncludeProblems {
 public:
  IncludeProblems(IncludeChecks checks, const Fragment &line, const TextReports &reports)
      : checks_{checks}, line_{line}, reports_{reports} {}

  /// Returns the paths to read. A relative pattern is resolved against `directory`.
  std::vector<std::string> matches(const Include &include, const std::string &directory, FileReader &files);
  void quoted();
  void unreadable(const std::string &path, const FileFailure &failure);
  void loop(const std::string &path);
  void too_deep(const std::string &path, unsigned limit);

 private:
  IncludeChecks checks_;
  const Fragment &line_;
  const TextReports &reports_;
};

}  // namespace sempervivum::parser
