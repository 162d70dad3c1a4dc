/// Formats tables as aligned text or as CSV. Pure.
///
/// New columns must be added at the end.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/api/page.hpp"

namespace sempervivum::ctl {

/// Above this number of rows, healthy VIPs and healthy instances in the most common state are only counted.
inline constexpr std::size_t max_rows = 20;

/// A sorry server is not checked, so it is never shown as up.
inline constexpr std::string_view sorry_state = "sorry";
inline constexpr std::string_view sorry_note = "sorry server in use";

struct TableStyle {
  /// Comma-separated, without a heading, with times as seconds since 1970.
  bool csv = false;
  /// Shows all rows, however many there are.
  bool all = false;
  /// Shows only the instances with these names, sync groups or VIPs; all if it is empty.
  std::vector<std::string> only = {};
};

struct Row {
  std::vector<std::string> cells;
  /// Lines below the row. CSV omits them.
  std::vector<std::string> notes = {};
};

/// Aligns the columns. The first row is the heading, and lines have no trailing blanks.
std::string layout(const std::vector<Row> &rows);
/// Quotes cells as RFC 4180 requires. A cell that begins like a formula gets an apostrophe before it.
std::string csv(const std::vector<Row> &rows);

/// Returns whether `only` is empty or contains the name, the sync group or a VIP of the instance.
bool is_wanted(const vrrp::InstanceStatus &instance, const std::vector<std::string> &only);

/// Returns "MAINT" for an instance in maintenance, and otherwise the name of its state.
std::string shown_state(const vrrp::InstanceStatus &instance);
/// Returns "up", "down", or what the kernel's table lacks: "missing" or "empty".
std::string shown_state(const daemon::ServiceReport &service);
/// Returns its state, "missing" or "not checked". CSV has only the states of the JSON.
std::string shown_state(const daemon::ServerReport &server);
/// The weight that another program has set is the one in force.
std::int64_t shown_weight(const daemon::ServerReport &server);

/// Returns the table of instances, or an empty string if `only` matches none. With `all` or `only` it also shows their
/// source addresses and the routers that they hear.
std::string instance_table(const daemon::StatusPage &page, const TableStyle &style);
/// Virtual servers and their real servers.
std::string server_table(const daemon::StatusPage &page, const TableStyle &style);

/// "12d4h", "3m12s", "0.4s"
std::string duration_text(double seconds);
/// Returns how long ago `at` was or, with `raw`, the timestamp itself.
std::string since(std::optional<double> at, double now, bool raw);

}  // namespace sempervivum::ctl
