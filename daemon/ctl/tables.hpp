/// Tables for people and, as CSV, for programs. Pure.
///
/// Columns are only ever added at the end.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/page.hpp"

namespace sempervivum::ctl {

/// Of more, those that are as most, or well, are only counted.
inline constexpr std::size_t most_rows = 20;

struct TableStyle {
  /// Comma-separated, without a heading, with times as seconds since 1970.
  bool csv = false;
  /// Every row, even of thousands.
  bool all = false;
  /// Only instances of these names or with these addresses; empty: all.
  std::vector<std::string> only = {};
};

struct Row {
  std::vector<std::string> cells;
  /// Lines below it, which CSV has not.
  std::vector<std::string> notes = {};
};

/// The first row is the heading; the last column has no blanks behind it.
std::string layout(const std::vector<Row> &rows);
/// As RFC 4180 has it.
std::string csv(const std::vector<Row> &rows);

/// Whether it has one of these names or addresses; if there are none, all do.
bool is_wanted(const vrrp::InstanceStatus &instance, const std::vector<std::string> &only);

/// Virtual routers of a status page; empty if none is as `only` says. With `all`, and for
/// those in `only`, also the address they speak from and whom they hear.
std::string instance_table(const daemon::StatusPage &page, const TableStyle &style);
/// Virtual servers and their real servers.
std::string server_table(const daemon::StatusPage &page, const TableStyle &style);

/// "12d4h", "3m12s", "0.4s"
std::string duration_in_words(double seconds);
/// How long ago `at` was; `raw`: the moment itself, for programs.
std::string since(std::optional<double> at, double now, bool raw);

}  // namespace sempervivum::ctl
