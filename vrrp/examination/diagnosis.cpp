#include "vrrp/examination/diagnosis.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "parser/findings/cautions.hpp"
#include "vrrp/driver/plan_advert.hpp"
#include "vrrp/examination/advert_findings.hpp"

namespace sempervivum::vrrp {
namespace {

using base::IpAddress;

class Diagnoser {
 public:
  Diagnoser(const ExaminedInstance &instance, const Observation &seen)
      : instance_{instance},
        plan_{instance.plan},
        seen_{seen},
        sent_{sent_adverts(instance, seen)},
        master_{heard_master(instance, seen)} {}

  Diagnosis run() {
    check_routers(instance_, seen_, result_);
    if (instance_.has_vip && sent_ == 0) check_silence();
    // check_routers() reports nothing of a router that was heard only once, even if the daemon rejects its adverts.
    const bool may_ignore_us = instance_.has_vip && instance_.reported && instance_.reported->other_checksum;
    if (!sees_master() || ((is_rejected(master_) || may_ignore_us) && result_.findings.empty())) check_holders();
    if (!instance_.has_any_vip && !instance_.has_vip && sent_ == 0 && !seen_.answer_flood) check_absence();
    check_listeners();
    if (!sees_master()) check_subnets();
    if (instance_.probes.empty() && !plan_.addresses.empty())
      result_.notes.push_back({"no probes were sent: its VIPs are on no interface with ARP or neighbour discovery"});
    if (seen_.answer_flood) result_.notes.push_back({"a flood of ARP may hide another host that has its VIPs"});
    return std::move(result_);
  }

 private:
  void report(FindingKind kind, bool is_error, std::string text, std::string help) {
    result_.add({.kind = kind, .is_error = is_error, .text = std::move(text), .help = std::move(help)});
  }

  std::string link_name() const { return instance_.link_name.empty() ? "this host" : instance_.link_name; }

  bool sees_master() const {
    // Adverts that arrive through a tunnel are seen only after the packet filter.
    const auto delivered = [this](const Peer &peer) {
      return seen_.delivered.contains({instance_.link, peer.address, plan_.router.vrid});
    };
    // The master's interval may be longer than the examination.
    const bool is_followed = instance_.reported && instance_.reported->follows_master;
    return master_ != nullptr || is_followed || result_.has(FindingKind::source_in_use) ||
           std::ranges::any_of(plan_.peers, delivered);
  }

  bool is_rejected(const SeenRouter *router) const {
    return router != nullptr && instance_.reported &&
           std::ranges::any_of(instance_.reported->rejected,
                               [&](const auto &one) { return one.address == router->arrival.source; });
  }

  bool is_backup() const {
    if (instance_.reported) return instance_.is_reported_backup();
    return seen_.daemon_runs && master_ != nullptr && must_yield_to(instance_, seen_, *master_);
  }

  /// Explains why this host has the VIP and sends no advert.
  void check_silence() {
    const auto is_sent = [this](base::Vrid vrid) { return seen_.sent.contains({instance_.link, plan_.family, vrid}); };
    // The VIP belongs to another instance, which is master.
    if (std::ranges::any_of(instance_.vrids_with_same_vip, is_sent)) return;
    if (is_backup())
      return report(
          FindingKind::stray_vip, true, "this host is not master, and has the VIP",
          "remove the address with 'ip address del', and from the static configuration of this host's network");
    if (result_.has(FindingKind::peer_not_listed)) return;
    // A unicast advert needs address resolution, so none is sent to a peer that is down.
    if (plan_.unicast() && seen_.daemon_runs && !sees_master())
      return result_.notes.push_back(
          {base::format("no advert is sent: the unicast_peer {} is down or mistyped, or an output filter drops adverts",
                        plan_.peers.front().address.to_string()),
           true});
    report(FindingKind::adverts_do_not_leave, true,
           base::format("this host has the VIP, and no advert with VRID {} leaves {}", plan_.router.vrid.value(),
                        link_name()),
           silence_help());
  }

  std::string silence_help() const {
    if (!seen_.daemon_runs) return "no VRRP daemon runs here: start it, or remove the address that it has left behind";
    auto filter = base::format("let IP protocol {} through the output filter", advert_protocol(plan_));
    if (instance_.reported) return filter;
    return "if the file has changed since the daemon read it, reload; if the daemon is backup, remove the "
           "address\notherwise see whether it hangs, and " +
           filter;
  }

  bool was_sent(const AddressProbe &probe) const { return !seen_.unprobed.contains({probe.link, probe.address}); }

  bool is_answered(const AddressProbe &probe) const {
    return std::ranges::any_of(seen_.holders, [&](const AddressHolder &one) {
      return one.address == probe.address && one.link == probe.link;
    });
  }

  void check_holders() {
    result_.lacks_probes = !std::ranges::all_of(instance_.probes, [this](const auto &one) { return was_sent(one); });
    if (instance_.reported && !instance_.reported->rejected.empty() &&
        std::ranges::any_of(instance_.probes, [this](const auto &one) { return is_answered(one); }))
      return report_rejected();
    for (const auto &probe : instance_.probes)
      for (const auto &[address, link, hardware] : seen_.holders) {
        if (address != probe.address || link != probe.link) continue;
        result_.add({.kind = FindingKind::address_in_use,
                     .other = hardware.to_string(),
                     .text = base::format("{} answers for {}{}, and no advert of it reaches {}", hardware.to_string(),
                                          address.to_string(), instance_.has_vip ? " as well" : "", probe.link_name),
                     .help = holder_help()});
      }
  }

  /// The examination misses a second master whose interval is longer than ours, but the daemon has heard it. A master
  /// of keepalived 1.3.5 to 2.1.5 even falls silent while it drops our adverts.
  void report_rejected() {
    for (const auto &router : instance_.reported->rejected) {
      auto finding = refusal_finding(router);
      finding.split_brain = router.text;
      result_.add(std::move(finding));
    }
  }

  /// A silent router may be dropping our adverts, or may have been corrected and become backup.
  std::string checksum_help() const {
    if (!instance_.reported || !instance_.reported->other_checksum) return {};
    return base::format("if that is {}, its last advert shows that it {}\notherwise ",
                        instance_.reported->other_checksum->to_string(), other_checksum_text(plan_));
  }

  std::string holder_help() const {
    return checksum_help() +
           base::format(
               "the cause cannot be seen from this host; if that is a peer, run keepalivedctl doctor there\n"
               "if the peer says the same, and keepalivedctl check FILE FILE finds no difference, {}\n"
               "if it is no peer, look for a real server without arp_ignore, or another host with that address",
               plan_.unicast()
                   ? base::format("the network drops IP protocol {}", advert_protocol(plan_))
                   : parser::with_caution("a switch drops multicast: use unicast_peer", parser::advert_caution));
  }

  /// Looks for a VIP that neither this host nor another one has.
  void check_absence() {
    const auto &probes = instance_.probes;
    const auto is_missed = [this](const AddressProbe &probe) { return was_sent(probe) && !is_answered(probe); };
    if (!sees_master()) {
      if (std::ranges::all_of(probes, is_missed)) report_no_master();
      return;
    }
    const auto missed = std::ranges::find_if(probes, is_missed);
    if (missed == probes.end() || master_ == nullptr || !keeps_advertising(*master_) ||
        result_.has(FindingKind::vips_differ) || result_.has(FindingKind::vrid_in_use))
      return;
    const auto sender = master_->arrival.source.to_string();
    const auto text = base::format("{} is master, and nobody on {} answers for {}", sender, missed->link_name,
                                   missed->address.to_string());
    // ARP does not cross a router. keepalived sends unicast adverts over IPv6 with a hop limit of 64.
    if (master_->arrival.ttl != plan_.ttl)
      return result_.notes.push_back({text + ", which is normal if it is routed", true});
    report(FindingKind::vip_unanswered, false, text,
           base::format("the cause cannot be seen from this host: run keepalivedctl doctor on {}\n"
                        "if that finds nothing, the network drops ARP or neighbour discovery for the VIP, as port "
                        "security does, or routes it",
                        sender));
  }

  /// Without a daemon this is only a warning, because it is the normal state before the first start of a cluster.
  void report_no_master() {
    if (instance_.reported && instance_.reported->is_starting)
      return report(FindingKind::no_master, false, "no node is master yet, and this one is still starting",
                    "it waits for vrrp_startup_delay, its first checks or its link; the other nodes cannot be seen "
                    "from this host");
    if (instance_.reported && !instance_.reported->group_follows_on.empty()) return report_silent_member();
    auto text = "no node is master: no advert reaches " + link_name();
    if (!instance_.probes.empty()) text += ", and nobody answers for " + instance_.probes.front().address.to_string();
    report(FindingKind::no_master, seen_.daemon_runs, std::move(text),
           "why the other nodes do not take over cannot be seen from this host: run keepalivedctl doctor on each");
  }

  /// An instance without VIPs is only a second path for adverts, so its silence is no outage. This host cannot tell at
  /// which end the fault is, so it advises no move: that could take the VIP to a dead port.
  void report_silent_member() {
    report(
        FindingKind::no_master, !plan_.vip_use.without_vip,
        base::format(
            "no advert reaches {}, and this node does not take over, because its sync group hears a master on {}",
            link_name(), instance_.reported->group_follows_on),
        base::format("repair the path from the master to {}: a VLAN, a switch port or a packet filter", link_name()));
  }

  void check_subnets() {
    for (const auto &probe : instance_.probes)
      if (!probe.subnet_link.empty())
        report(FindingKind::other_subnet, false,
               base::format("{} is configured on {}, and is in the subnet of {}", probe.address.to_string(),
                            probe.link_name, probe.subnet_link),
               base::format("if its clients are there, write {} {}\n"
                            "otherwise the subnets overlap, and replies to clients may leave by the wrong interface",
                            probe.link == instance_.link ? "interface" : "dev", probe.subnet_link));
  }

  void check_listeners() {
    if (plan_.addresses.empty()) return;
    std::set<std::uint16_t> served{ssh_port};
    for (const auto &vip : plan_.addresses) served.merge(open_ports(vip.address.address, seen_.listeners));
    std::set<std::uint16_t> ports;
    IpAddress own;
    for (const auto &listener : seen_.listeners) {
      if (!std::ranges::contains(instance_.own_addresses, listener.address) ||
          (!ports.empty() && listener.address != own) || served.contains(listener.port))
        continue;
      own = listener.address;
      ports.insert(listener.port);
    }
    if (ports.empty()) return;
    const auto more = ports.size() == 1 ? std::string{" is"} : base::format(" and {} more are", ports.size() - 1);
    const auto text = base::format("TCP port {}{} open at {}, and not at {}", *ports.begin(), more, own.to_string(),
                                   plan_.addresses.back().address.address.to_string());
    const std::string help =
        "if clients use it at the VIP, let the service listen on all addresses, or on the VIP with ip_nonlocal_bind";
    if (instance_.has_vip || sent_ >= 2) return report(FindingKind::listens_elsewhere, false, text, help);
    // The service may bind the VIP when it comes, or a notify script may restart it.
    result_.notes.push_back({base::format("{}, so it may not answer after a failover; {}", text, help), true});
  }

  const ExaminedInstance &instance_;
  const InstancePlan &plan_;
  const Observation &seen_;
  unsigned sent_;
  const SeenRouter *master_;
  Diagnosis result_;
};

Diagnosis not_examined(std::string why) { return {.notes = {{std::move(why)}}, .examined = false}; }

Diagnosis diagnose_traffic(const ExaminedInstance &instance, const Observation &seen) {
  if (instance.changed) return not_examined("a VIP was added or removed during the examination; run doctor again");
  if (!instance.link_is_up)
    return not_examined(base::format("not examined: {} is down or missing", instance.link_name));
  if (!instance.port_of.empty())
    return not_examined(base::format("not examined: {0} is a port of {1}, which gets its packets; write interface {1}",
                                     instance.link_name, instance.port_of));
  if (seen.advert_flood) return not_examined("not examined: too many adverts arrived to read them all");
  return Diagnoser{instance, seen}.run();
}

}  // namespace

Diagnosis diagnose(const ExaminedInstance &instance, const Observation &seen) {
  auto result = diagnose_traffic(instance, seen);
  // This is known also if the VIP comes and goes, which it does on a backup that loses adverts in this way.
  if (auto help = vmac_filter_help(instance, seen); help && !result.has(FindingKind::rp_filter))
    result.add({.kind = FindingKind::rp_filter,
                .is_error = instance.changed,
                .text = "the reverse path filter (rp_filter) is on, and drops packets that arrive at the VMAC",
                .help = std::move(*help)});
  return result;
}

}  // namespace sempervivum::vrrp
