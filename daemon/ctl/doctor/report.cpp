#include "daemon/ctl/doctor/report.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <set>
#include <sstream>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/api/record.hpp"
#include "daemon/ctl/common/tables.hpp"
#include "daemon/ctl/doctor/causes.hpp"
#include "daemon/ctl/doctor/director.hpp"
#include "daemon/ctl/doctor/hints.hpp"
#include "vrrp/examination/diagnosis.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::ptrdiff_t max_listed_ports = 12;
constexpr std::size_t max_listed_vips = 32;
/// The entry of DoctorReport::not_examined, which the reports of earlier releases have too.
constexpr const char *no_answer_limit = "the daemon's state, checks and scripts: no daemon answers on a status socket";

std::string router_table(const std::vector<DoctorRouter> &routers) {
  constexpr std::size_t max_listed = 3;
  std::vector<Row> rows{{{"INTERFACE", "VRID", "FROM", "PRIORITY", "VERSION", "EVERY", "ADDRESSES", "INSTANCE"}}};
  for (const auto &router : routers) {
    const auto &all = router.addresses;
    std::string listed = all.empty() ? "-" : all.front().to_string();
    for (std::size_t at = 1; at < std::min(all.size(), max_listed); ++at) listed += " " + all[at].to_string();
    if (all.size() > max_listed) listed += base::format(" and {} more", all.size() - max_listed);
    rows.push_back(
        {{router.interface, std::to_string(router.vrid.value()), router.from.to_string(),
          std::to_string(router.priority.value()), router.carp ? "CARP" : std::to_string(router.version),
          base::format("{:g} s", router.interval), listed, base::for_terminal(router.instance.value_or("-"))}});
  }
  return layout(rows);
}

std::vector<DoctorRouter> heard_routers(const Evidence &evidence) {
  const auto &instances = evidence.instances;
  std::vector<DoctorRouter> routers;
  for (const auto &router : evidence.seen.routers) {
    // Unless it is reported, an advert from our own address is one of ours that the network has reflected.
    if (router.impostor) continue;
    const auto ours =
        std::ranges::find_if(instances, [&](const auto &one) { return vrrp::has_same_vrid(one, router); });
    routers.push_back({router.link_name, router.vrid, router.arrival.source, router.priority, router.version,
                       base::in_seconds(router.interval), router.addresses,
                       ours == instances.end() ? std::nullopt : std::optional{ours->plan.name}});
    if (router.is_carp) routers.back().carp = true;
  }
  return routers;
}

/// Returns whether the daemon reports that the kernel does not have its nftables rules.
bool lacks_filter(const DaemonView &view) {
  return view.page && std::ranges::any_of(view.page->processes, [](const daemon::ProcessReport &process) {
           return process.problems &&
                  std::ranges::contains(*process.problems, base::ProblemKind::filter_missing, &base::Problem::kind);
         });
}

/// Adds the notes that follow from the configuration or from a finding.
void add_notes(const vrrp::InstancePlan &plan, const vrrp::Diagnosis &diagnosis, const DaemonView &view,
               DoctorReport &report) {
  for (const auto &note : diagnosis.notes) report.notes.push_back({plan.name, note.text, {}, note.may_explain});
  if (plan.vip_use.traffic == vrrp::VipTraffic::refused && !lacks_filter(view))
    report.notes.push_back({plan.name, "it has no_accept, so its VIPs answer no ping and reach no service", {}, true});
  if (diagnosis.has(vrrp::FindingKind::filtered_here))
    report.notes.push_back({plan.name,
                            "the filter's rules were not read; if the command does not help, look at prerouting "
                            "chains, iptables-legacy and tc"});
}

void describe_file(const Evidence &evidence, DoctorReport &report) {
  report.examined.push_back(evidence.is_from_daemon ? "the running configuration" : evidence.file);
  if (evidence.is_from_daemon) report.not_examined.push_back(evidence.file + ", which differs from what runs");
  const auto shown = std::ranges::count(report.findings, CauseSource::file, &Cause::source);
  if (const auto more = std::ssize(evidence.file_findings) - shown; more > 0)
    report.notes.push_back(
        {{}, base::format("keepalivedctl check has {} more finding{} about the file", more, more == 1 ? "" : "s")});
}

void describe_daemon(Presence presence, DoctorReport &report) {
  if (presence == Presence::answers) return report.examined.push_back("the daemon's health");
  if (presence == Presence::other_file)
    return report.not_examined.push_back("the daemon's state, checks and scripts: it runs another file");
  report.not_examined.emplace_back(no_answer_limit);
}

/// The probes are sent in the order of the file, so those that had no time are the last ones.
void describe_unprobed(const Evidence &evidence, DoctorReport &report) {
  std::vector<std::string> vips;
  for (const auto &instance : evidence.instances)
    for (const auto &probe : instance.probes)
      if (evidence.seen.unprobed.contains({probe.link, probe.address})) vips.push_back(probe.address.to_string());
  if (vips.empty()) return;
  const auto listed = vips.size() <= max_listed_vips
                          ? base::join(vips, " ")
                          : base::format("{} to {} in the order of the file", vips.front(), vips.back());
  report.not_examined.push_back("who answers for these VIPs, whose probes had no time or could not be sent: " + listed);
}

std::string port_list(const std::set<std::uint16_t> &ports) {
  if (ports.empty()) return "none";
  const std::vector listed(ports.begin(), std::next(ports.begin(), std::min(std::ssize(ports), max_listed_ports)));
  return base::format("{}{}", base::join(listed, " "), listed.size() < ports.size() ? " and more" : "");
}

/// Returns the ports that are open at an IPv4 address only if their sockets do not have IPV6_V6ONLY.
std::set<std::uint16_t> ports_open_by_ipv6(const base::IpAddress &vip, const vrrp::Observation &seen) {
  auto ports = vrrp::open_ports(vip, seen.listeners);
  std::erase_if(ports, [&](std::uint16_t port) { return !vrrp::is_open_by_ipv6({vip, port}, seen.listeners); });
  return ports;
}

/// This is only a note, because a router or a service on UDP needs no TCP port.
std::string no_port_note(const base::IpAddress &vip, const vrrp::Observation &seen) {
  std::set<std::uint16_t> elsewhere;
  for (const auto &listener : seen.listeners)
    if (listener.port != vrrp::ssh_port) elsewhere.insert(listener.port);
  const auto text = base::format("no service listens for TCP at {}; if one should, it is down", vip.to_string());
  return elsewhere.empty()
             ? text
             : base::format("{}, or bound to another address as these ports are: {}", text, port_list(elsewhere));
}

/// Says what is known about the service of the first instance that has its VIP here.
void describe_service(const Evidence &evidence, DoctorReport &report) {
  const auto master = std::ranges::find_if(
      evidence.instances, [](const vrrp::ExaminedInstance &one) { return one.has_vip && !one.plan.addresses.empty(); });
  const bool is_balanced = balances_a_vip(evidence);
  if (master == evidence.instances.end())
    return report.not_examined.push_back("the service at the VIP, and the packet filter in front of it");
  const auto &plan = master->plan;
  const auto &vip = plan.addresses.back().address.address;
  const auto ports = vrrp::open_ports(vip, evidence.seen.listeners);
  // The plan was made without running any script, so it counts them as dropped.
  const bool is_tracked = is_balanced || !plan.dropped_trackers.empty() ||
                          !plan.trackers_of(vrrp::TrackKind::process).empty() ||
                          !plan.trackers_of(vrrp::TrackKind::file).empty();
  report.not_examined.push_back(base::format("whether the service answers{}; TCP ports open at {}: {}",
                                             is_tracked ? "" : ", which no check tracks", vip.to_string(),
                                             port_list(ports)));
  if (const auto doubtful = ports_open_by_ipv6(vip, evidence.seen); !doubtful.empty())
    report.not_examined.push_back("whether these ports, which are bound to ::, accept IPv4: " + port_list(doubtful));
  if (!is_balanced && plan.vip_use.traffic == vrrp::VipTraffic::accepted && ports.size() == ports.count(vrrp::ssh_port))
    report.notes.push_back({plan.name, no_port_note(vip, evidence.seen), "no-listener", true});
  report.not_examined.emplace_back(
      "whether this host's packet filter lets clients reach those ports, and would let a peer's adverts in");
}

std::string heading(const DoctorReport &report) {
  if (!report.routers.empty()) return router_table(report.routers) + "\n";
  if (report.is_master) return "this host is master; it hears no other router, and backups send no adverts\n\n";
  return report.examined_instances > 0 ? "no VRRP router was heard\n\n" : "";
}

std::string prefixed(const std::string &instance, const std::string &line) {
  return instance.empty() ? line : instance + ": " + line;
}

}  // namespace

bool DoctorReport::has_error() const {
  return std::ranges::contains(findings, vrrp::FindingLevel::error, &Cause::level);
}

bool DoctorReport::is_conclusive() const { return complete && !std::ranges::contains(not_examined, no_answer_limit); }

DoctorReport doctor_report(const Evidence &evidence) {
  DoctorReport report{
      .routers = heard_routers(evidence), .seconds = base::in_seconds(evidence.seen.duration), .file = evidence.file};
  report.addresses = evidence.host_addresses;
  auto &adverts = report.instances.emplace();
  std::vector<vrrp::Diagnosis> diagnoses;
  for (const auto &instance : evidence.instances) {
    auto &diagnosis = diagnoses.emplace_back(vrrp::diagnose(instance, evidence.seen));
    name_answering_server(evidence.director, diagnosis);
    adverts.push_back(advert_report(instance, diagnosis.examined, evidence));
    add_notes(instance.plan, diagnosis, evidence.daemon, report);
    ++(diagnosis.examined ? report.examined_instances : report.skipped_instances);
    report.is_master = report.is_master || vrrp::sent_adverts(instance, evidence.seen) > 0;
  }
  report.findings = rank_causes(evidence, diagnoses);
  std::ranges::move(doctor_hints(evidence, diagnoses), std::back_inserter(report.notes));
  describe_file(evidence, report);
  describe_daemon(evidence.daemon.presence, report);
  if (const auto count = report.examined_instances; count > 0)
    report.examined.push_back(base::format("the adverts and VIPs of {} instance{}", count, count == 1 ? "" : "s"));
  if (const auto count = report.skipped_instances; count > 0)
    report.not_examined.push_back(
        base::format("the adverts and VIPs of {} instance{}; see the notes", count, count == 1 ? "" : "s"));
  describe_unprobed(evidence, report);
  describe_director(evidence, report);
  describe_service(evidence, report);
  report.complete = report.has_examined() && report.skipped_instances == 0 && !report.lacks_ipvs_table;
  if (!evidence.instances.empty() && !why_no_vrrp(evidence))
    report.not_examined.emplace_back(daemon::other_nodes_limit);
  report.not_examined.emplace_back(daemon::network_limit);
  return report;
}

std::string to_text(const Cause &cause, const std::string &prefix) {
  const auto first = base::format("{}: {} [{}]", record::to_text(cause.level), cause.text, cause.name);
  auto text = base::for_terminal(prefixed(prefix, prefixed(cause.instance, first))) + "\n";
  std::istringstream lines{cause.help};
  for (std::string line; std::getline(lines, line);) text += base::for_terminal("  help: " + line) + "\n";
  return text;
}

std::string to_text(const DoctorReport &report) {
  auto text = heading(report);
  const auto add_line = [&text](const std::string &line) { text += base::for_terminal(line) + "\n"; };
  for (const auto &cause : report.findings) text += to_text(cause);
  for (const auto &note : report.notes) add_line(prefixed(note.instance, "note: " + note.text));
  if (!report.findings.empty() || !report.notes.empty()) text += "\n";
  const bool is_well =
      report.findings.empty() && report.is_conclusive() && std::ranges::none_of(report.notes, &DoctorNote::may_explain);
  add_line(is_well ? base::format("nothing wrong was seen in {:.1f} s in:", report.seconds) : "examined:");
  for (const auto &what : report.examined) add_line("  " + what);
  add_line("not examined:");
  for (const auto &what : report.not_examined) add_line("  " + what);
  return text;
}

}  // namespace sempervivum::ctl
