#include "daemon/ctl/doctor/director.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/format.hpp"
#include "checkers/plan/server_choice.hpp"
#include "daemon/ctl/doctor/causes.hpp"
#include "daemon/ctl/doctor/hints.hpp"

namespace sempervivum::ctl {
namespace {

using netlink::IpvsDestinationReport;
using netlink::IpvsForwarding;
using netlink::IpvsServiceKey;

/// An error needs this many half-open connections to a server, and this many repeated SYNs among them.
constexpr std::size_t min_half_open = 5;
constexpr std::size_t min_repeated = 2;
/// Connections that were completed before a fault stay in the table for minutes. The half-open ones must outnumber
/// them by this factor.
constexpr std::size_t half_open_per_completed = 3;

std::set<base::IpAddress> instance_vips(const Evidence &evidence) {
  std::set<base::IpAddress> vips;
  for (const auto &instance : evidence.instances)
    for (const auto *list : {&instance.plan.addresses, &instance.plan.excluded})
      for (const auto &vip : *list) vips.insert(vip.address.address);
  return vips;
}

bool uses_one_of(const checkers::ServicePlan &plan, const std::set<base::IpAddress> &addresses) {
  return std::ranges::any_of(plan.addresses(), [&](const auto &range) {
    return addresses.lower_bound(range.first) != addresses.upper_bound(range.last);
  });
}

std::string entry_text(const checkers::ServicePlan &plan, const IpvsServiceKey &entry) {
  if (!plan.is_group || entry.fwmark != 0) return plan.name;
  return base::format("{} of {}", checkers::endpoint_text(entry.address, entry.port), plan.name);
}

/// What has happened to the connections to one real server.
struct ServerTraffic {
  Handshakes handshakes;
  /// The counters in the first and in the second reading.
  netlink::IpvsStatistics before, after;

  bool has_many_waiting() const { return handshakes.half_open >= min_half_open && handshakes.repeated >= min_repeated; }
  /// With NAT the director sees the replies, and even a scan gets some.
  bool lacks_replies() const {
    return after.packets_in > 0 && after.packets_out == before.packets_out &&
           (after.packets_out == 0 || (handshakes.repeated > 0 && after.packets_in > before.packets_in));
  }
  bool has_never_replied() const {
    return after.packets_out == 0 && handshakes.half_open >= min_half_open && after.packets_in >= 2 * after.connections;
  }
};

/// The usual cause of unanswered connections, for one forwarding method.
struct Suspicion {
  std::string_view name;
  std::string cause;
  std::string help;
};

Suspicion suspicion_of(IpvsForwarding forwarding, const IpvsServiceKey &entry) {
  const auto vip = entry.fwmark == 0 ? entry.address.to_string() : std::string{"VIP"};
  const auto add = base::format("ip address add {}/{} dev", vip, unsigned{base::full_prefix(entry.family)});
  const std::string_view otherwise = "look at its packet filter, and at its route to the clients";
  if (forwarding == IpvsForwarding::nat)
    return {"replies-bypass", "its replies bypass this director",
            "NAT needs the replies: make this director the server's gateway to the clients\n"
            "clients in the server's own subnet need SNAT, or lb_kind DR\n"
            "if its route is right, a packet filter drops the requests or the replies"};
  if (forwarding == IpvsForwarding::tunnel)
    return {"server-lacks-vip", "it lacks the VIP or the tunnel",
            base::format("on the server, bring the tunnel up with rp_filter 0, and run: {} TUNNEL\nif it has both, {}",
                         add, otherwise)};
  return {"server-lacks-vip", "it lacks the VIP",
          base::format("on the server, {}run: {} lo\nif it has the VIP, {}",
                       entry.family == base::Family::ipv4 ? "set arp_ignore 1 and arp_announce 2, and " : "", add,
                       otherwise)};
}

class DirectorDiagnoser {
 public:
  explicit DirectorDiagnoser(const Evidence &evidence)
      : evidence_{evidence},
        director_{evidence.director},
        vips_{instance_vips(evidence)},
        handshakes_{director_.first.connections.value_or(std::vector<IpvsConnection>{}),
                    director_.second.connections.value_or(std::vector<IpvsConnection>{}), director_.apart} {}

  void check(const ExaminedService &service) {
    const auto &plan = service.plan;
    const auto *status = service_status(plan);
    if (evidence_.daemon.page && status == nullptr && !is_in_table(plan)) return note_unstarted(plan);
    const bool is_active = plan.addresses().empty() ? has_any_vip() : service.has_address;
    check_forwarding(service, is_active);
    if (director_.unread) return;
    if (!is_active && !plan.addresses().empty() && !uses_one_of(plan, vips_))
      note(
          "service-address-missing", true,
          base::format("{} gets no clients here: this host lacks its address, and no vrrp_instance has it", plan.name));
    for (const auto &entry : plan.entries) {
      const auto *before = servers_in(director_.first, entry.key);
      const auto *after = servers_in(director_.second, entry.key);
      if (before == nullptr && after == nullptr) report_missing(plan, entry.key);
      if (before == nullptr || after == nullptr || !is_active) continue;
      // A daemon that offers its status reports this itself.
      if (!has_weight(*before) && !has_weight(*after) && status == nullptr) report_empty(plan, entry.key);
      for (const auto &server : *after) check_traffic(plan, entry.key, server, *before);
    }
  }

  std::vector<Cause> causes;
  std::vector<DoctorNote> notes;

 private:
  using Servers = std::vector<IpvsDestinationReport>;

  static const Servers *servers_in(const IpvsReading &reading, const IpvsServiceKey &key) {
    const auto found = reading.services.find(key);
    return found == reading.services.end() ? nullptr : &found->second;
  }

  static bool has_weight(const Servers &servers) {
    return std::ranges::any_of(servers, [](const auto &one) { return one.destination.weight > 0; });
  }

  bool is_in_table(const checkers::ServicePlan &plan) const {
    return director_.second.services.contains(plan.entries.front().key);
  }

  bool has_any_vip() const {
    return evidence_.instances.empty() ||
           std::ranges::any_of(evidence_.instances, &vrrp::ExaminedInstance::has_any_vip);
  }

  const daemon::ServiceReport *service_status(const checkers::ServicePlan &plan) const {
    if (!evidence_.daemon.page) return nullptr;
    const auto &all = evidence_.daemon.page->services;
    const auto found = std::ranges::find(all, plan.name, &daemon::ServiceReport::service);
    return found == all.end() ? nullptr : &*found;
  }

  /// Unknown for a server that another program has added.
  ServerFacts facts_of(const base::IpAddress &server) const {
    const auto found = director_.servers.find(server);
    return found == director_.servers.end() ? ServerFacts{} : found->second;
  }

  void report(std::string_view name, Rank rank, std::string text, std::string help) {
    causes.push_back({std::string{name},
                      vrrp::FindingLevel::error,
                      {},
                      std::move(text),
                      std::move(help),
                      CauseSource::network,
                      rank});
  }

  void note(std::string_view name, bool may_explain, std::string text) {
    notes.push_back({{}, std::move(text), std::string{name}, may_explain});
  }

  void note_unstarted(const checkers::ServicePlan &plan) {
    if (const auto why = why_no_checkers(evidence_))
      note("checkers-not-started", true, base::format("the daemon does not run {}: {}", plan.name, *why));
  }

  /// Only the replies of NAT pass through the kernel's forwarding.
  void check_forwarding(const ExaminedService &service, bool is_active) {
    for (const auto &server : service.plan.servers) {
      const auto &key = server.destination.key;
      const auto setting = facts_of(key.address).forwarding_switch;
      if (server.destination.forwarding != IpvsForwarding::nat || setting.empty()) continue;
      const auto is_served = [&](const auto &entry) { return handshakes_.of(entry.key, key).newly_completed > 0; };
      const bool is_certain = is_active && !service.is_udp && std::ranges::none_of(service.plan.entries, is_served);
      if (!named_switches_.emplace(setting, is_certain).second) continue;
      const auto text = base::format("{} is 0, so this host drops the replies of {} to the clients of {}", setting,
                                     key.address.to_string(), service.plan.name);
      if (is_certain)
        report("forwarding-off", Rank::seen, text,
               base::format("NAT needs it: run sysctl -w {}=1, and put that into /etc/sysctl.d", setting));
      else if (is_active)
        note("forwarding-off", true, text + ", unless there are none or the clients are on this host");
      else
        note("forwarding-off", true, text + " once it has the VIP, unless a notify script sets it");
    }
  }

  void report_missing(const checkers::ServicePlan &plan, const IpvsServiceKey &entry) {
    const auto presence = evidence_.daemon.presence;
    // If the rules for a group's mark could not be installed, the group has other entries.
    if ((presence != Presence::answers && presence != Presence::mute) || !plan.marked.empty()) return;
    report("service-missing", Rank::state, entry_text(plan, entry) + " is missing from the kernel's IPVS table",
           "reload, or restart keepalived; its log says whether the kernel has refused the service\n"
           "another program may have removed it: kube-proxy needs --ipvs-exclude-cidrs");
  }

  void report_empty(const checkers::ServicePlan &plan, const IpvsServiceKey &entry) {
    report("no-real-server", Rank::state,
           entry_text(plan, entry) + " has no real server with a weight in the kernel's IPVS table",
           "the checks have failed, or another program has changed the table; ipvsadm -Ln shows it");
  }

  void check_traffic(const checkers::ServicePlan &plan, const IpvsServiceKey &entry,
                     const IpvsDestinationReport &server, const Servers &before) {
    const auto &key = server.destination.key;
    // A kernel may count half-open connections as either.
    if (server.active_connections + server.inactive_connections == 0 || server.destination.weight == 0) return;
    const auto earlier = std::ranges::find(before, key, [](const auto &one) { return one.destination.key; });
    if (earlier == before.end() || (entry.fwmark == 0 && entry.protocol != IPPROTO_TCP)) return;
    const ServerTraffic traffic{handshakes_.of(entry, key), earlier->statistics, server.statistics};
    const auto &seen = traffic.handshakes;
    const auto facts = facts_of(key.address);
    if (seen.half_open == 0 || seen.newly_completed > 0 || facts.is_local) return;
    const bool is_nat = server.destination.forwarding == IpvsForwarding::nat;
    if (is_nat ? !facts.forwarding_switch.empty() || !traffic.lacks_replies()
               : seen.completed > 0 && seen.repeated == 0)
      return;
    const bool is_certain =
        is_nat ? traffic.has_many_waiting() || traffic.has_never_replied()
               : traffic.has_many_waiting() && seen.half_open > half_open_per_completed * seen.completed;
    if (!named_servers_.emplace(key.address, is_certain).second) return;
    const auto [name, cause, help] = suspicion_of(server.destination.forwarding, entry);
    const auto text = base::format("{} connection{} to {} through {} stay{} in SYN_RECV{}", seen.half_open,
                                   seen.half_open == 1 ? "" : "s", key.address.to_string(), entry_text(plan, entry),
                                   seen.half_open == 1 ? "s" : "", is_nat ? ", and no reply comes back" : "");
    if (is_certain) return report(name, Rank::inferred, base::format("{}: probably {}", text, cause), help);
    note(name, true, base::format("{}; if clients get no answer from that server, probably {}", text, cause));
  }

  const Evidence &evidence_;
  const DirectorEvidence &director_;
  std::set<base::IpAddress> vips_;
  HandshakeCounts handshakes_;
  /// What has been named already, and whether by a finding or by a note.
  std::set<std::pair<std::string, bool>> named_switches_;
  std::set<std::pair<base::IpAddress, bool>> named_servers_;
};

void describe_director_scope(const DirectorEvidence &director, DoctorReport &report) {
  const auto count = director.services.size();
  const auto what = base::format("the IPVS table of {} virtual server{}", count, count == 1 ? "" : "s");
  if (director.unread) {
    report.lacks_ipvs_table = true;
    return report.not_examined.push_back(what + ": " + *director.unread);
  }
  report.examined_services = count;
  report.examined.push_back(what);
  report.seconds = std::max(report.seconds, base::in_seconds(director.apart));
  const auto &connections = director.second.connections;
  if (connections && !connections->empty()) return report.examined.push_back("their TCP connections");
  report.not_examined.push_back(std::string{"whether the real servers answer clients: "} +
                                (connections ? "no TCP client has come; run doctor again while clients try"
                                             : "/proc/net/ip_vs_conn cannot be read"));
}

}  // namespace

void describe_director(const Evidence &evidence, DoctorReport &report) {
  if (evidence.director.services.empty()) return;
  DirectorDiagnoser diagnoser{evidence};
  for (const auto &service : evidence.director.services) diagnoser.check(service);
  // The daemon's own problem of that name says the same.
  std::erase_if(diagnoser.causes,
                [&](const Cause &one) { return std::ranges::contains(report.findings, one.name, &Cause::name); });
  std::ranges::move(condensed(std::move(diagnoser.causes)), std::back_inserter(report.findings));
  std::ranges::stable_sort(report.findings, {}, &Cause::rank);
  std::ranges::move(condensed(std::move(diagnoser.notes)), std::back_inserter(report.notes));
  describe_director_scope(evidence.director, report);
}

bool balances_a_vip(const Evidence &evidence) {
  const auto vips = instance_vips(evidence);
  return std::ranges::any_of(evidence.director.services, [&](const ExaminedService &one) {
    return one.plan.addresses().empty() || uses_one_of(one.plan, vips);
  });
}

void count_services_as_listeners(Evidence &evidence) {
  const auto vips = instance_vips(evidence);
  auto &listeners = evidence.seen.listeners;
  for (const auto &service : evidence.director.services) {
    for (const auto &range : service.plan.addresses())
      for (auto vip = vips.lower_bound(range.first); vip != vips.end() && range.contains(*vip); ++vip)
        if (range.protocol == IPPROTO_TCP && range.port != 0) listeners.insert({*vip, range.port});
    for (const auto &server : service.plan.servers) {
      const auto &key = server.destination.key;
      std::erase_if(listeners, [&](const vrrp::TcpListener &one) {
        return one.address == key.address && (key.port == 0 || one.port == key.port) && !vips.contains(one.address);
      });
    }
    if (const auto &sorry = service.plan.sorry; sorry && !vips.contains(sorry->destination.key.address))
      listeners.erase({sorry->destination.key.address, sorry->destination.key.port});
  }
}

void name_answering_server(const DirectorEvidence &director, vrrp::Diagnosis &diagnosis) {
  for (auto &finding : diagnosis.findings) {
    if (finding.kind != vrrp::FindingKind::address_in_use) continue;
    const auto server = std::ranges::find(director.servers, finding.other,
                                          [](const auto &entry) -> const auto & { return entry.second.hardware; });
    if (server == director.servers.end()) continue;
    finding.text += "; that is the real server " + server->first.to_string();
    finding.help =
        "on that server, keep the VIP on lo, and set net.ipv4.conf.all.arp_ignore=1 and arp_announce=2\n"
        "if it is a director as well, it may be a second master: run keepalivedctl doctor there";
  }
}

}  // namespace sempervivum::ctl
