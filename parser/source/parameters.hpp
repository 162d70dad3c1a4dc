/// Parameters: `$NAME=TEXT` definitions, the built-ins, and their substitution.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "parser/findings/diagnostics.hpp"
#include "parser/grammar/directives.hpp"
#include "parser/source/fragment.hpp"

namespace sempervivum::parser {

/// Adds findings about text that does not become a logical line. A hidden line is added for the finding to point at.
struct TextReports {
  Source &source;
  Diagnostics &diagnostics;

  Finding &add(FindingId id, const Fragment &where, std::string message) const;
};

/// Where the values of built-in parameters come from.
struct BuiltIns {
  std::string config_id;                                                      // ${_INSTANCE}
  std::function<std::optional<std::string>(std::string_view)> environment{};  // ${_ENV NAME}
  std::uint32_t random_seed = 1;                                              // ${_RANDOM}
};

/// A statement after substitution; `rest` are the further lines of a
/// multi-line parameter at its end.
struct Substituted {
  Fragment line;
  std::vector<Fragment> rest;
  bool changed = false;
};

class Parameters {
 public:
  /// The maximum length of a line after substitution.
  static constexpr std::size_t max_line = 1UL << 20U;
  /// A parameter that needs more substitution passes than this is treated as recursive.
  static constexpr unsigned max_passes = 64;

  /// Returns whether the whole configuration has become too large, and then reports that at the line.
  using ExceedsLimits = std::function<bool(const Fragment &line)>;

  Parameters(BuiltIns built_ins, const TextReports &reports, ExceedsLimits exceeds_limits);

  void define(std::string_view name, std::vector<Fragment> lines);
  /// Sets the value of `${_PWD}`.
  void set_directory(std::string directory) { directory_ = std::move(directory); }

  /// Substitutes all known parameters. It stops after a value that puts a `~` at the beginning of the line, because a
  /// repetition has yet to define its variables. Reports an error and returns nullopt if the result is too large or
  /// recursive.
  std::optional<Substituted> substitute(const Fragment &line);

 private:
  std::optional<std::string> built_in(std::string_view name, std::string_view argument);
  bool replace(const Fragment &line, const grammar::ParameterUse &use, FragmentBuilder &out,
               std::vector<Fragment> &rest);
  std::optional<Substituted> one_pass(const Fragment &line);
  Fragment placed(const Fragment &part, std::uint32_t expansion) const;

  BuiltIns built_ins_;
  std::mt19937 random_;
  std::string directory_;
  std::map<std::string, std::vector<Fragment>, std::less<>> values_;
  TextReports reports_;
  ExceedsLimits exceeds_limits_;
};

}  // namespace sempervivum::parser
