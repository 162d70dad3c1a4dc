#include "daemon/ctl/common/tables.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/shell_status.hpp"
#include "daemon/api/health.hpp"
#include "daemon/api/routes.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::string_view gap = "  ";
constexpr std::string_view note_indent = "      ";

std::vector<std::size_t> widths(const std::vector<Row> &rows) {
  std::vector<std::size_t> widest;
  for (const auto &row : rows) {
    widest.resize(std::max(widest.size(), row.cells.size()));
    for (const auto &[width, cell] : std::views::zip(widest, row.cells))
      width = std::max(width, base::columns(base::for_terminal(cell)));
  }
  return widest;
}

/// Whether a spreadsheet would evaluate it. A negative number is no formula, nor is the "-" for a missing value.
bool is_formula(std::string_view cell) {
  if (cell.starts_with('-')) return cell.find_first_not_of("0123456789.", 1) != std::string_view::npos;
  return cell.find_first_of("=+@\t\r") == 0;
}

std::string csv_cell(const std::string &value) {
  auto cell = is_formula(value) ? '\'' + value : value;
  if (cell.find_first_of(",\"\n\r") == std::string::npos) return cell;
  std::string text{"\""};
  for (const char one : cell) text.append(one == '"' ? 2 : 1, one);
  return text + '"';
}

struct Unit {
  std::string_view name;
  double seconds;
};
constexpr std::array units{Unit{"d", 86400}, Unit{"h", 3600}, Unit{"m", 60}, Unit{"s", 1}};

using daemon::ServerReport;
using vrrp::InstanceStatus;

constexpr std::size_t max_shown_addresses = 3;

const Row headings{
    {"NAME", "INTERFACE", "VRID", "STATE", "PRIORITY", "SINCE", "MASTER", "ADDRESSES", "SOURCE", "HEARD"}};
/// The remaining columns are shown only with -a, with -c, or for instances that are selected by name.
constexpr std::size_t brief_columns = 8;

std::string or_none(std::string_view text) { return std::string{text.empty() ? "-" : text}; }

/// "100", or "70 (90-20)"
std::string priority(const InstanceStatus &instance, bool raw) {
  const int base = instance.priority.base.value();
  const int effective = instance.priority.effective.value();
  if (raw || base == effective) return std::to_string(effective);
  return base::format("{} ({}{:+})", effective, base, effective - base);
}

std::string master_cell(const InstanceStatus &instance, bool raw) {
  const auto known = raw ? instance.master : instance.known_master();
  if (!known) return "-";
  if (raw) return known->address.to_string();
  if (instance.is_master()) return "this node";
  return base::format("{} ({})", known->address.to_string(), known->priority.value());
}

std::string addresses(const InstanceStatus &instance, bool all) {
  const auto &vips = instance.addresses;
  const auto shown = all ? vips.size() : std::min(vips.size(), max_shown_addresses);
  std::string text;
  for (std::size_t at = 0; at < shown; ++at) text += (at > 0 ? " " : "") + vips[at].address.to_string();
  if (shown < vips.size()) text += base::format(" and {} more", vips.size() - shown);
  return or_none(text);
}

std::string age(std::optional<double> at, double now) { return duration_text(now - at.value_or(now)); }

/// Lists when each other router was last heard, and the configured peers that never were. Only a master sends adverts,
/// so the silence of the other peers is normal while there is one.
std::string heard(const InstanceStatus &instance, double now, bool raw) {
  const auto *unheard = instance.known_master() && !raw ? " silent (as a backup is)" : " never";
  std::vector<std::string> all;
  for (const auto &router : instance.heard) {
    all.push_back(base::format("{} {} ago", router.address.to_string(), age(router.at, now)));
    if (router.rejected) all.back() += base::format(" ({})", *router.rejected);
  }
  for (const auto &peer : instance.peers)
    if (!std::ranges::contains(instance.heard, peer, &vrrp::HeardStatus::address))
      all.push_back(peer.to_string() + unheard);
  return or_none(base::join(all, ", "));
}

std::string try_advice(const vrrp::TrackerStatus &script) {
  return base::format("; 'keepalivedctl try {}' shows more", base::for_shell(script.name));
}

std::string failing(const vrrp::TrackerStatus &tracker, double now) {
  auto text = tracker.standby ? tracker.name + " says standby" : tracker.failure_text();
  if (tracker.since) text += " for " + age(tracker.since, now);
  if (!tracker.why.empty()) text += ": " + tracker.why;
  // Only the script's output names the command that its shell could not run.
  const bool lacks_command = tracker.exit_status && base::is_command_not_run(*tracker.exit_status);
  return lacks_command ? text + try_advice(tracker) : text;
}

/// Returns a line for each problem of the instance.
std::vector<std::string> notes(const InstanceStatus &instance, double now) {
  auto lines = instance.standby ? std::vector<std::string>{} : instance.faults;
  if (instance.awaits_link())
    lines.push_back(
        base::format("waits for {} to pass packets, {}", instance.interface.view(), age(instance.since, now)));
  if (const auto &held = instance.held)
    lines.push_back(base::format("held as backup for {} by {}: no preemption until 'keepalivedctl failover --back'",
                                 age(held->since, now), held->by));
  if (instance.maintenance && instance.maintenance->until)
    lines.push_back("maintenance ends in " + duration_text(*instance.maintenance->until - now));
  for (const auto &tracker : instance.tracked)
    if (tracker.ok == false) lines.push_back(failing(tracker, now));
  for (const auto &tracker : instance.tracked)
    if (tracker.cannot_run)
      lines.push_back(base::format("{} cannot be run: {}{}", tracker.name, *tracker.cannot_run, try_advice(tracker)));
  for (const auto &name : instance.dropped_trackers) lines.push_back(daemon::dropped_tracker_text(name));
  lines.append_range(instance.refused);
  for (const auto &router : instance.heard)
    if (router.rejected)
      lines.push_back(base::format("drops the adverts of {}: {}, {} ago", router.address.to_string(), *router.rejected,
                                   age(router.at, now)));
  for (const auto &finding : instance.findings)
    lines.push_back(base::format("{} [{}]", finding.text, to_string(finding.name)));
  if (const auto &other = instance.second_master_address; instance.second_master && instance.findings.empty())
    lines.push_back("another master is heard" + (other ? ": " + other->to_string() : ""));
  for (const auto &vip : instance.addresses)
    if (instance.is_master() && !vip.present)
      lines.push_back(vip.address.to_string() + " is missing from its interface");
  return lines;
}

Row row_of(const InstanceStatus &instance, double now, const TableStyle &style) {
  const bool raw = style.csv;
  Row row{{instance.name, or_none(instance.interface), std::to_string(instance.vrid.value()),
           raw ? record::to_text(instance.state) : shown_state(instance), priority(instance, raw),
           since(instance.since, now, raw), master_cell(instance, raw), addresses(instance, style.all || raw),
           instance.source ? instance.source->to_string() : "-", heard(instance, now, raw)},
          raw ? std::vector<std::string>{} : notes(instance, now)};
  if (!raw && !style.all && style.only.empty()) row.cells.resize(brief_columns);
  if (raw || style.only.empty()) return row;
  for (const auto &tracker : instance.tracked)
    if (tracker.ok != false && !tracker.cannot_run)
      row.notes.push_back(tracker.name + (tracker.ok ? " is OK" : " has no result yet"));
  return row;
}

/// The state that most instances are in. `instances` must not be empty.
vrrp::State most_common_state(const std::vector<const InstanceStatus *> &instances) {
  std::map<vrrp::State, std::size_t> states;
  for (const auto *instance : instances) ++states[instance->state];
  return std::ranges::max_element(states, {}, [](const auto &state) { return state.second; })->first;
}

const Row server_headings{{"SERVICE / SERVER", "STATE", "WEIGHT", "ACTIVE", "SINCE", "WHY"}};

template <class Number>
std::string count_or_none(const std::optional<Number> &count) {
  return count ? std::to_string(*count) : "-";
}

/// Returns the configured servers, and then those that another program has added.
std::vector<ServerReport> listed_servers(const daemon::ServiceReport &service) {
  auto servers = service.servers;
  if (const auto &more = service.foreign_servers) servers.append_range(*more);
  return servers;
}

std::string shown_server_reason(const ServerReport &server, bool raw) {
  if (raw || !server.not_checked) return server.why;
  return server.why + (server.why.empty() ? "" : "; not checked: ") + server.not_checked->why;
}

/// "10.0.0.100:443 tcp wrr", with the sums of the servers that are not down.
Row service_row(const daemon::ServiceReport &service) {
  auto name = service.title.empty() ? service.service : service.title;
  for (const auto &word : {service.protocol.value_or(""), service.scheduler.value_or("")})
    if (!word.empty() && word != "none") name += " " + word;
  std::optional<std::int64_t> weight;
  std::optional<std::uint64_t> active;
  for (const auto &server : listed_servers(service)) {
    const bool down = server.state == daemon::ServerState::down && !server.foreign;
    weight = weight.value_or(0) + (down ? 0 : shown_weight(server));
    if (server.active) active = active.value_or(0) + (down ? 0 : *server.active);
  }
  return {{name, shown_state(service), count_or_none(weight), count_or_none(active), "",
           base::format("quorum {}{}", service.needs, service.quorum ? "" : " is lost") +
               (service.missing.value_or(false) ? "; " + daemon::missing_service_cause(service) : "")}};
}

Row server_row(const ServerReport &server, double now, bool raw) {
  const auto &title = server.title.empty() ? server.server : server.title;
  return {{raw ? server.server : "  " + title, raw ? record::to_text(server.state) : shown_state(server),
           std::to_string(shown_weight(server)), count_or_none(server.active), since(server.since, now, raw),
           shown_server_reason(server, raw)}};
}

Row sorry_row(const ServerReport &server) {
  return {{"  " + server.title, std::string{sorry_state}, std::to_string(shown_weight(server)),
           count_or_none(server.active), "-", std::string{sorry_note}}};
}

}  // namespace

std::string layout(const std::vector<Row> &rows) {
  const auto widest = widths(rows);
  std::string text;
  for (const auto &row : rows) {
    std::string line;
    for (const auto &[raw_cell, width] : std::views::zip(row.cells, widest)) {
      const auto cell = base::for_terminal(raw_cell);
      line += base::format("{}{:{}}{}", cell, "", width - base::columns(cell), gap);
    }
    line.erase(line.find_last_not_of(' ') + 1);
    text += line + "\n";
    for (const auto &note : row.notes) text += base::format("{}{}\n", note_indent, note);
  }
  return text;
}

std::string csv(const std::vector<Row> &rows) {
  std::string text;
  for (const auto &row : rows) text += base::join(row.cells | std::views::transform(csv_cell), ",") + "\n";
  return text;
}

std::string duration_text(double seconds) {
  if (seconds < 10) return base::format("{:.1f}s", std::max(seconds, 0.0));
  const auto *largest = std::ranges::find_if(units, [seconds](const Unit &unit) { return seconds >= unit.seconds; });
  const auto count = static_cast<long>(seconds / largest->seconds);
  auto text = base::format("{}{}", count, largest->name);
  if (largest->name == "s") return text;
  const auto &next = *(largest + 1);
  const auto rest = static_cast<long>((seconds - static_cast<double>(count) * largest->seconds) / next.seconds);
  return rest == 0 ? text : text + base::format("{}{}", rest, next.name);
}

std::string since(std::optional<double> at, double now, bool raw) {
  if (!at) return "-";
  return raw ? base::format("{:.3f}", *at) : duration_text(now - *at);
}

bool is_wanted(const InstanceStatus &instance, const std::vector<std::string> &only) {
  const auto is_it = [&](const std::string &name) {
    return instance.name == name || instance.group == name || daemon::has_address(instance, name);
  };
  return only.empty() || std::ranges::any_of(only, is_it);
}

std::int64_t shown_weight(const ServerReport &server) {
  return server.foreign ? std::int64_t{server.foreign->weight} : std::int64_t{server.weight};
}

std::string shown_state(const daemon::ServiceReport &service) {
  if (service.missing.value_or(false)) return "missing";
  if (daemon::is_emptied(service)) return "empty";
  return service.quorum ? "up" : "down";
}

std::string shown_state(const ServerReport &server) {
  if (server.is_missing()) return "missing";
  if (server.not_checked && server.state == daemon::ServerState::up) return "not checked";
  return record::to_text(server.state);
}

std::string shown_state(const InstanceStatus &instance) {
  if (instance.state == vrrp::State::fault && instance.is_sound_standby()) return "STANDBY";
  return instance.is_in_maintenance() ? "MAINT" : record::to_text(instance.state);
}

std::string instance_table(const daemon::StatusPage &page, const TableStyle &style) {
  const auto now = page.time;
  std::vector<const InstanceStatus *> instances;
  for (const auto &instance : page.instances)
    if (is_wanted(instance, style.only)) instances.push_back(&instance);
  if (instances.empty()) return {};
  const bool brief = instances.size() > max_rows && !style.all && !style.csv && style.only.empty();
  const auto common = most_common_state(instances);
  std::vector<Row> rows;
  if (!style.csv) rows.push_back(headings);
  if (!style.csv && !style.all && style.only.empty()) rows.front().cells.resize(brief_columns);
  std::size_t left_out = 0;
  double shortest = now;
  for (const auto *instance : instances) {
    auto row = row_of(*instance, now, style);
    if (!brief || instance->state != common || !row.notes.empty()) {
      rows.push_back(std::move(row));
      continue;
    }
    ++left_out;
    shortest = std::min(shortest, now - instance->since.value_or(0));
  }
  if (style.csv) return csv(rows);
  auto text = layout(rows);
  if (left_out > 0)
    text += base::format("{} more are {}, for {} or longer (-a lists them)\n", left_out, to_string(common),
                         duration_text(shortest));
  return text;
}

std::string server_table(const daemon::StatusPage &page, const TableStyle &style) {
  const auto now = page.time;
  std::vector<Row> rows;
  if (!style.csv) rows.push_back(server_headings);
  for (const auto &service : page.services) {
    if (!style.csv) rows.push_back(service_row(service));
    for (const auto &server : listed_servers(service)) {
      auto row = server_row(server, now, style.csv);
      if (style.csv) row.cells.insert(row.cells.begin(), service.service);
      rows.push_back(std::move(row));
    }
    // A program would count a row of CSV as a real server.
    if (service.sorry_server && !style.csv) rows.push_back(sorry_row(*service.sorry_server));
  }
  return style.csv ? csv(rows) : layout(rows);
}

}  // namespace sempervivum::ctl
