/// Formats findings as JSON and SARIF (--check=json, --check=sarif).
///
/// JSON, version 1: an object with
///   version    1
///   summary    {errors, warnings, notes, not_shown}: not_shown is included in the
///              other counts, but omitted from findings because of their number
///   findings   in the order of the lines; each {id, severity, message} and where
///              known {file, line, column, length}, {help}, {suggestion}, {related:
///              [{file, line, column, message}]}, {trace: [{kind, file, line,
///              column, name}]} with the kinds expanded_from and included_from
/// Lines and columns count from 1, columns and lengths in bytes. Keys may be added
/// within a version.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "parser/findings/diagnostics.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

inline constexpr int findings_version = 1;

std::string render_json(const Diagnostics &diagnostics, const Source &source);

/// Returns SARIF 2.1.0 (OASIS standard) with one run. `program_version` is the version of this program. Columns count
/// characters, and an absolute path becomes a file URI.
std::string render_sarif(const Diagnostics &diagnostics, const Source &source, std::string_view program_version);

/// Findings, and the source that their spans refer to.
struct SourceFindings {
  const Diagnostics &diagnostics;
  const Source &source;
};

/// One document for the findings of several configurations.
std::string render_json(std::span<const SourceFindings> all);

/// One document with one run for the findings of several configurations.
std::string render_sarif(std::span<const SourceFindings> all, std::string_view program_version);

}  // namespace sempervivum::parser
