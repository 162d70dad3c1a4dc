// KEEPALIVED-MIB: what instances and groups track, and the trackers themselves.
#include <algorithm>

#include "daemon/snmp/vrrp_view.hpp"

namespace sempervivum::daemon {
namespace {

using enum SnmpType;
using parser::Track;
using parser::Weight;

// The tables of track_* entries. All have the same four columns, except that the interface tables have no index column,
// so their other columns come one earlier. They are indexed by position, where the MIB has ifIndex.

struct TrackRow {
  const Track &track;
  Weight weight;
};

constexpr auto track_columns = std::to_array<Column<TrackRow>>({
    {2, octets, [](const auto &row) { return row.track.name; }},
    {3, integer, [](const auto &row) { return row.weight.value; }},
    {4, integer, [](const auto &row) { return row.weight.reverse; }},
});
constexpr auto track_interface_columns = std::to_array<Column<TrackRow>>({
    {1, octets, [](const auto &row) { return row.track.name; }},
    {2, integer, [](const auto &row) { return row.weight.value; }},
    {3, integer, [](const auto &row) { return row.weight.reverse; }},
});

/// Returns the tracker's own weight, which applies to an entry that sets none.
template <class Objects>
Weight default_track_weight(const Objects &objects, const std::string &name) {
  const auto at = std::ranges::find_if(objects, [&](const auto &object) { return object.name == name; });
  return at == objects.end() ? Weight{} : at->weight;
}

Weight default_track_weight(const std::vector<parser::TrackFile> &files, const std::string &name) {
  const auto at = std::ranges::find(files, name, &parser::TrackFile::name);
  return at == files.end() ? Weight{1} : at->weight.value_or(Weight{1});
}

/// Writes one row for each entry. `owner` is the index of the instance or sync group.
template <class Columns, class DefaultWeight>
void put_tracks(SnmpRows &rows, const Oid &root, const Columns &columns, std::uint32_t owner,
                const std::vector<Track> &tracks, DefaultWeight default_weight) {
  std::uint32_t number = 0;
  for (const auto &track : tracks)
    put_row(rows, root, columns, {owner, ++number},
            TrackRow{track, track.weight ? *track.weight : default_weight(track.name)});
}

const auto no_weight = [](const std::string &) { return Weight{}; };

/// Calls visit(owner, index) with the configuration of every instance.
template <class Visit>
void for_each_given(const VrrpView &view, Visit visit) {
  for_each_instance(view, [&](const InstanceRow &row, std::uint32_t row_index) { visit(row.given, row_index); });
}

template <class Visit>
void for_each_group(const VrrpView &view, Visit visit) {
  std::uint32_t row_index = 0;
  for (const auto &group : view.snmp_data->plan.groups) {
    const auto &given = view.snmp_data->config.sync_groups;
    const auto at = std::ranges::find(given, group.name, &parser::SyncGroup::name);
    ++row_index;
    if (at != given.end()) visit(*at, row_index);
  }
}

/// Fills the table of one kind of tracker, for instances or for sync groups.
template <auto Visitor, class Owner, std::vector<Track> Owner::*List, auto Objects>
void fill_tracks(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  const auto default_weight = [&](const std::string &name) {
    return default_track_weight(view.snmp_data->config.*Objects, name);
  };
  Visitor(view, [&](const Owner &owner, std::uint32_t row_index) {
    put_tracks(rows, root, track_columns, row_index, owner.*List, default_weight);
  });
}

constexpr auto instances = [](const VrrpView &view, auto visit) { for_each_given(view, visit); };
constexpr auto groups = [](const VrrpView &view, auto visit) { for_each_group(view, visit); };

template <auto Visitor, class Owner>
void fill_interfaces(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  Visitor(view, [&](const Owner &owner, std::uint32_t row_index) {
    put_tracks(rows, root, track_interface_columns, row_index, owner.track_interface, no_weight);
  });
}

// The trackers.

struct ScriptRow {
  const vrrp::ScriptPlan &plan;
  Weight weight;
  vrrp::Verdict verdict;
};

/// init(1), bad(2), good(3), initfailed(5)
Cell result(const ScriptRow &row) {
  switch (row.verdict) {
    case vrrp::Verdict::unknown: return 1;
    case vrrp::Verdict::bad: return 2;
    case vrrp::Verdict::good: return 3;
    case vrrp::Verdict::assumed_bad: break;
  }
  return 5;
}

constexpr auto script_columns = std::to_array<Column<ScriptRow>>({
    {2, octets, [](const auto &row) { return row.plan.name; }},
    {3, octets, [](const auto &row) { return command_cell(&row.plan.command); }},
    {4, integer, [](const auto &row) { return seconds(row.plan.interval); }},
    {5, integer, [](const auto &row) { return row.weight.value; }},
    {6, integer, result},
    {7, gauge, [](const auto &row) { return row.plan.rise; }},
    {8, gauge, [](const auto &row) { return row.plan.fall; }},
    {9, integer, [](const auto &row) { return row.weight.reverse; }},
});

void fill_scripts(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t row_index = 0;
  for (const auto &plan : view.snmp_data->plan.scripts) {
    const auto status = view.status.scripts.find(plan.name);
    const auto verdict = status == view.status.scripts.end() ? vrrp::Verdict::unknown : status->second.verdict;
    put_row(rows, root, script_columns, {++row_index},
            ScriptRow{plan, default_track_weight(view.snmp_data->config.scripts, plan.name), verdict});
  }
}

struct FileRow {
  const parser::TrackFile &file;
  Weight weight;
  int number;
};

constexpr auto file_columns = std::to_array<Column<FileRow>>({
    {2, octets, [](const auto &row) { return row.file.name; }},
    {3, octets, [](const auto &row) { return row.file.file.value_or(""); }},
    {4, integer, [](const auto &row) { return row.number; }},
    {5, integer, [](const auto &row) { return row.weight.value; }},
    {6, integer, [](const auto &row) { return row.weight.reverse; }},
});

void fill_files(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t row_index = 0;
  for (const auto &file : view.snmp_data->config.track_files) {
    const auto status = view.status.files.find(file.name);
    put_row(rows, root, file_columns, {++row_index},
            FileRow{file, file.weight.value_or(Weight{1}), status == view.status.files.end() ? 0 : status->second});
  }
}

struct ProcessRow {
  const vrrp::ProcessPlan &plan;
  Weight weight;
  vrrp::ProcessStatus status;
};

Cell parameters(const ProcessRow &row) {
  std::string words;
  for (std::size_t at = 1; at < row.plan.command.size(); ++at) {
    if (at > 1) words += ' ';
    words += row.plan.command[at];
  }
  return if_any(words);
}

/// none(0), exact(1), partial(2), initial(3)
Cell parameter_match(const ProcessRow &row) {
  if (!row.plan.parameters) return 0;
  switch (*row.plan.parameters) {
    case parser::ParamMatch::exact: return 1;
    case parser::ParamMatch::partial: return 2;
    case parser::ParamMatch::initial: break;
  }
  return 3;
}

Cell process_quorum_max(const ProcessRow &row) {
  return row.plan.max_count == std::numeric_limits<unsigned>::max() ? std::int64_t{-1}
                                                                    : std::int64_t{row.plan.max_count};
}

constexpr auto process_columns = std::to_array<Column<ProcessRow>>({
    {2, octets, [](const auto &row) { return row.plan.name; }},
    {3, octets, [](const auto &row) { return row.plan.command.front(); }},
    {4, octets, parameters},
    {5, integer, parameter_match},
    {6, integer, [](const auto &row) { return row.weight.value; }},
    {7, integer, [](const auto &row) { return row.weight.reverse; }},
    {8, gauge, [](const auto &row) { return row.plan.min_count; }},
    {9, integer, process_quorum_max},
    {10, gauge, [](const auto &row) { return microseconds(row.plan.fork_delay); }},
    {11, gauge, [](const auto &row) { return microseconds(row.plan.terminate_delay); }},
    {12, integer, [](const auto &row) { return row.plan.full_command; }},
    {13, integer, [](const auto &row) { return row.status.count; }},
    {14, integer, [](const auto &row) { return row.status.good; }},
});

void fill_processes(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t row_index = 0;
  for (const auto &plan : view.snmp_data->plan.trackers.processes) {
    const auto status = view.status.processes.find(plan.name);
    put_row(rows, root, process_columns, {++row_index},
            ProcessRow{plan, default_track_weight(view.snmp_data->config.track_processes, plan.name),
                       status == view.status.processes.end() ? vrrp::ProcessStatus{} : status->second});
  }
}

struct SessionRow {
  const parser::BfdInstance &session;
  bool up;
};

constexpr auto session_columns = std::to_array<Column<SessionRow>>({
    {2, octets, [](const auto &row) { return row.session.name; }},
    {3, integer, [](const auto &row) { return row.up ? 1 : 0; }},
    {4, integer, [](const auto &row) { return row.session.weight.value; }},
    {5, integer, [](const auto &row) { return row.session.weight.reverse; }},
});

void fill_sessions(const VrrpView &view, const Oid &root, SnmpRows &rows) {
  std::uint32_t row_index = 0;
  for (const auto &session : view.snmp_data->config.bfd_instances) {
    const auto status = view.status.sessions.find(session.name);
    if (status != view.status.sessions.end())
      put_row(rows, root, session_columns, {++row_index}, SessionRow{session, status->second});
  }
}

}  // namespace

std::vector<VrrpTable> vrrp_tracking_tables() {
  using Instance = parser::VrrpInstance;
  using Group = parser::SyncGroup;
  using Config = parser::Config;
  const auto at = [](std::uint32_t table) { return oid(snmp_roots::vrrp) + Oid{table, 1}; };
  return {
      {at(4), fill_interfaces<instances, Instance>},
      {at(5), fill_tracks<instances, Instance, &Instance::track_script, &Config::scripts>},
      {at(9), fill_scripts},
      {at(12), fill_tracks<instances, Instance, &Instance::track_file, &Config::track_files>},
      {at(13), fill_files},
      {at(14), fill_interfaces<groups, Group>},
      {at(15), fill_tracks<groups, Group, &Group::track_script, &Config::scripts>},
      {at(16), fill_tracks<groups, Group, &Group::track_file, &Config::track_files>},
      {at(17), fill_tracks<instances, Instance, &Instance::track_bfd, &Config::bfd_instances>},
      {at(18), fill_sessions},
      {at(19), fill_tracks<groups, Group, &Group::track_bfd, &Config::bfd_instances>},
      {at(20), fill_tracks<instances, Instance, &Instance::track_process, &Config::track_processes>},
      {at(21), fill_processes},
      {at(22), fill_tracks<groups, Group, &Group::track_process, &Config::track_processes>},
  };
}

}  // namespace sempervivum::daemon
