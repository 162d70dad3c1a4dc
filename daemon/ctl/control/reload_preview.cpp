#include "daemon/ctl/control/reload_preview.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "daemon/ctl/control/reload_outcome.hpp"

namespace sempervivum::ctl {
namespace {

using daemon::Change;
using daemon::InstancePreview;
using Lines = std::vector<std::string>;

/// Looks up the current status of instances, services or servers by name.
template <class Status>
class StatusIndex {
 public:
  StatusIndex(const std::vector<Status> &all, std::string Status::*name) {
    for (const auto &one : all) by_name_.emplace(one.*name, &one);
  }

  /// Returns a default status for an unknown name.
  const Status &operator[](std::string_view name) const {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? unknown_ : *found->second;
  }

 private:
  std::map<std::string_view, const Status *> by_name_;
  Status unknown_{};
};

/// A master does not know the priorities of its backups, so the result of a lower priority is uncertain.
std::string election_result(const InstancePreview &change, const vrrp::InstanceStatus &live, int increase) {
  if (live.is_master())
    return increase > 0 ? ": stays master, nothing is sent" : ": stays master unless a backup has a higher priority";
  if (live.state != vrrp::State::backup || !live.master || change.keeps_peers != true) return {};
  const int theirs = live.master->priority.value();
  if (live.priority.effective.value() + increase <= theirs || !change.preempts || live.held) return ": stays backup";
  return base::format(": takes over from {} ({})", live.master->address.to_string(), theirs);
}

std::string removal(const InstancePreview &change, const vrrp::InstanceStatus &live, bool is_replaced) {
  if (is_replaced) return live.is_master() ? "is removed: resigns, and is replaced" : "is removed and replaced";
  if (!live.name.empty() && !live.is_master())
    return base::format("is removed: nothing moves, it is {}", to_string(live.state));
  if (change.lost_addresses.empty()) return "is removed: resigns";
  return base::format("is removed: resigns and releases {}", base::join(change.lost_addresses, ", "));
}

std::string split_brain_warning(const InstancePreview &change, const vrrp::InstanceStatus &live) {
  if (!change.keeps_peers)
    return "may no longer reach its peers, which would be a split brain; the files alone cannot show this";
  const auto &lost = change.lost_peers;
  const auto master = live.master && !live.is_master() ? live.master->address.to_string() : std::string{};
  auto peers = lost.empty() ? std::string{"its peers"} : base::join(lost, ", ");
  if (!master.empty() && (lost.empty() || std::ranges::contains(lost, master))) peers = "the master " + master;
  return base::format("no longer exchanges adverts with {}: split brain until the files match again", peers);
}

Lines instance_lines(const InstancePreview &change, const vrrp::InstanceStatus &live) {
  const int before = change.priority.empty() ? 0 : change.priority.front().value_or(0);
  const int after = change.priority.empty() ? 0 : change.priority.back().value_or(0);
  Lines lines;
  if (change.change == Change::added) {
    lines.push_back(base::format("is added with priority {}, for {}", after, base::join(change.new_addresses, ", ")));
  } else {
    if (change.was != change.name) lines.push_back(base::format("was called {}", change.was.value_or("")));
    if (before != after)
      lines.push_back(
          base::format("priority {} -> {}{}", before, after, election_result(change, live, after - before)));
    for (const auto &address : change.new_addresses)
      lines.push_back(address + (live.is_master() ? " is added and announced" : " is added"));
    for (const auto &address : change.lost_addresses) lines.push_back(address + " is removed");
  }
  if (!change.settings.empty()) lines.push_back(base::join(change.settings, ", "));
  if (change.keeps_peers != true) lines.push_back(split_brain_warning(change, live));
  return lines;
}

std::string fault_line(const vrrp::FaultChange &change, const vrrp::InstanceStatus &live) {
  const auto causes = base::join(change.causes, ", ");
  if (change.change == vrrp::FaultOutcome::leaves) return "leaves FAULT, which it has for this cause: " + causes;
  if (change.change == vrrp::FaultOutcome::unknown)
    return base::format("unknown whether it will be in FAULT: that depends on the next results of {}", causes);
  if (!change.was) return "starts in FAULT: " + causes;
  return base::format("enters FAULT and {}: {}", live.is_master() ? "releases its VIPs" : "cannot take over", causes);
}

/// Returns the line for a server that another program has changed, if that matters to the reload.
std::optional<std::string> foreign_server_line(const daemon::ServerPreview &change,
                                               const daemon::ForeignChange &foreign) {
  if (change.weight.empty()) return std::nullopt;
  const auto weight = change.weight.back();
  const bool changes_weight = change.weight.front() != weight;
  if (foreign.change == daemon::ForeignChangeKind::removed)
    return changes_weight && weight != 0
               ? base::format("{} returns with weight {}, although another program has removed it", change.server,
                              weight)
               : base::format("{} stays out of IPVS, because another program has removed it", change.server);
  if (foreign.change == daemon::ForeignChangeKind::added)
    return base::format("{} stays in IPVS, because another program has added it", change.server);
  if (change.change != Change::changed || !changes_weight) return std::nullopt;
  return base::format("{} weight {} -> {}, although another program has set {}", change.server, change.weight.front(),
                      weight, foreign.weight);
}

std::string server_line(const daemon::ServerPreview &change, const daemon::ServerReport &live) {
  const auto &name = change.server;
  if (const auto line = live.foreign ? foreign_server_line(change, *live.foreign) : std::nullopt) return *line;
  const auto active = live.active.value_or(0);
  const auto connections = active == 0 ? "" : base::format(", with {} connection{}", active, active == 1 ? "" : "s");
  switch (change.change) {
    case Change::added: return name + " is added";
    case Change::removed: return base::format("{} is removed at once{} (no drain_timeout)", name, connections);
    case Change::drained: return base::format("{} drains{}, and is removed after drain_timeout", name, connections);
    case Change::changed: break;
  }
  if (change.weight.empty() || change.weight.front() == change.weight.back()) return name + " changes in IPVS";
  return base::format("{} weight {} -> {}", name, change.weight.front(), change.weight.back());
}

Lines service_lines(const daemon::ServicePreview &change, const daemon::ServiceReport &live) {
  if (change.change == Change::added) return {"is added"};
  if (change.change == Change::removed) return {"is removed, with all its connections"};
  Lines lines;
  if (change.replaced.value_or(false)) lines.emplace_back("is replaced in IPVS, which ends all its connections");
  const bool is_restored = change.restored.value_or(false);
  if (is_restored) lines.emplace_back("is restored, because another program has removed it from IPVS");
  // A restored service gets all its servers, so what another program has done to them no longer matters.
  const std::vector<daemon::ServerReport> none;
  const StatusIndex servers{is_restored ? none : live.servers, &daemon::ServerReport::server};
  for (const auto &server : change.servers) lines.push_back(server_line(server, servers[server.server]));
  if (change.loses_quorum) lines.emplace_back("the quorum is lost");
  auto settings = change.settings;
  if (!change.servers.empty()) std::erase(settings, "real_server changes");
  if (!settings.empty()) lines.push_back(base::join(settings, ", "));
  return lines;
}

/// Puts the name before each line, and adds a line for each script.
std::string named_lines(std::string_view name, Lines lines, const Lines &scripts) {
  for (const auto &script : scripts) lines.push_back("runs " + script);
  std::string text;
  for (const auto &line : lines) text += base::for_terminal(base::format("{}  {}", name, line)) + "\n";
  return text;
}

/// The total includes what is removed. An instance and its replacement count as one.
std::string summary(const daemon::ReloadPreview &preview, std::size_t replaced) {
  Lines parts;
  const auto add = [&](const auto &changes, std::uint64_t count, std::size_t twice, std::string_view what) {
    const auto removed = std::ranges::count_if(changes, [](const auto &one) { return one.change == Change::removed; });
    const auto total = count + static_cast<std::size_t>(removed) - twice;
    if (!changes.empty()) parts.push_back(base::format("{} of {} {}", changes.size() - twice, total, what));
  };
  add(preview.instances, preview.instance_count, replaced, "instances");
  add(preview.services, preview.service_count, 0, "services");
  auto text = base::format("{} change", base::join(parts, " and "));
  if (const auto count = preview.settings.size(); parts.empty())
    text = count == 1 ? "1 setting changes" : base::format("{} settings change", count);
  if (const auto count = std::ranges::count(preview.faults, vrrp::FaultOutcome::enters, &vrrp::FaultChange::change);
      count > 0)
    text += count == 1 ? "; 1 instance enters FAULT" : base::format("; {} instances enter FAULT", count);
  return text + "\n";
}

std::string fault_lines(const daemon::ReloadPreview &preview, const StatusIndex<vrrp::InstanceStatus> &instances) {
  std::string text;
  for (const auto &name : preview.new_scripts)
    text += base::for_terminal(base::format("vrrp_script {}: its result is unknown until it has run", name)) + "\n";
  for (const auto &change : preview.faults)
    text += named_lines(change.name, {fault_line(change, instances[change.was.value_or("")])}, change.scripts);
  if (preview.faults_unknown)
    text += base::format("unknown whether an instance enters FAULT: {}\n", *preview.faults_unknown);
  return text;
}

}  // namespace

bool add_restored_services(daemon::ReloadPreview &preview, const daemon::StatusPage &page) {
  bool found = false;
  for (const auto &live : page.services) {
    if (!live.missing.value_or(false)) continue;
    auto change = std::ranges::find(preview.services, live.service, &daemon::ServicePreview::service);
    if (change == preview.services.end()) {
      change = preview.services.insert(change, daemon::ServicePreview{.service = live.service});
      preview.changes = preview.changes.value_or(0) + 1;
    }
    if (change->change != Change::changed) continue;
    change->restored = true;
    found = true;
  }
  return found;
}

std::string preview_text(const daemon::ReloadPreview &preview, const daemon::StatusPage &page) {
  if (preview.changes.value_or(0) == 0) return "nothing changes\n";
  const StatusIndex instances{page.instances, &vrrp::InstanceStatus::name};
  const StatusIndex services{page.services, &daemon::ServiceReport::service};
  std::set<std::string> replaced;
  for (const auto &change : preview.instances)
    if (change.replaces) replaced.insert(*change.replaces);
  std::set<std::string> entering_fault;
  for (const auto &change : preview.faults)
    if (change.change == vrrp::FaultOutcome::enters) entering_fault.insert(change.name);
  const vrrp::InstanceStatus in_fault{.state = vrrp::State::fault};
  std::string text;
  for (const auto &change : preview.instances) {
    const auto &live = instances[former_name(change)];
    const auto lines = change.change == Change::removed
                           ? Lines{removal(change, live, replaced.contains(change.name))}
                           : instance_lines(change, entering_fault.contains(change.name) ? in_fault : live);
    text += named_lines(change.name, lines, change.scripts);
  }
  for (const auto *change : instances_with_election(preview))
    if (!change->replaces || instances[*change->replaces].is_master())
      text += named_lines(change->name,
                          {base::format("begins as backup, and holds its VIPs after an election of {:.1f} s",
                                        change->election.value_or(0))},
                          {});
  for (const auto &change : preview.services)
    text += named_lines(change.service, service_lines(change, services[change.service]), change.scripts);
  for (const auto &setting : preview.settings) text += base::for_terminal(setting) + "\n";
  return text + fault_lines(preview, instances) + summary(preview, replaced.size());
}

}  // namespace sempervivum::ctl
