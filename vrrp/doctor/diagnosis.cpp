#include "vrrp/doctor/diagnosis.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <bitset>
#include <optional>
#include <utility>

#include "vrrp/auth/auth_ah.hpp"
#include "vrrp/auth/auth_hmac.hpp"
#include "vrrp/driver/plan_advert.hpp"

namespace sempervivum::vrrp {
namespace {

using base::IpAddress;

bool is_on_link(const ExaminedInstance &instance, const SeenRouter &router) {
  return router.arrival.source.family() == instance.plan.family &&
         (instance.link == base::InterfaceIndex{} || instance.link == router.link);
}

bool keeps_advertising(const SeenRouter &router) {
  return router.count >= 2 && router.priority != base::resign_priority &&
         router.silent_for < 2 * router.interval + std::chrono::milliseconds{300};
}

/// Returns the first of the instance's VIPs that the router advertises.
std::optional<IpAddress> shared_vip(const InstancePlan &plan, const SeenRouter &router) {
  for (const auto &vip : plan.addresses)
    if (std::ranges::find(router.addresses, vip.address.address) != router.addresses.end()) return vip.address.address;
  return std::nullopt;
}

/// Returns why the daemon would drop the router's last advert, or nothing if it would accept it.
std::optional<RejectReason> refusal_of(const InstancePlan &plan, const SeenRouter &router) {
  if (router.protocol != advert_protocol(plan)) return RejectReason::auth_type_mismatch;
  std::span<const std::byte> message = router.payload;
  auto arrival = router.arrival;
  if (plan.auth == AuthType::ah) {
    const auto opened = AhAuth{plan.auth_data}.open(arrival.ip_header, message);
    if (!opened) return opened.error();
    message = *opened;
    arrival.authenticated = true;
  }
  const auto trailer = plan.hmac ? Trailer::hmac : Trailer::none;
  auto advert = decode(message, arrival, trailer);
  if (!advert && may_have_old_checksum(plan, advert.error()))
    advert = decode(message, {.source = arrival.source, .destination = plan.multicast_group}, trailer);
  if (!advert) return advert.error();
  const auto found = mismatch(*advert, arrival, expectation_of(plan, {}, IpAddress::any(plan.family))).reject;
  if (found || !plan.hmac) return found;
  const WallTime at{std::chrono::duration_cast<WallTime::duration>(arrival.stamp)};
  return HmacAuth{*plan.hmac, plan.peers.size()}.judge(message.first(message.size() - advert->trailer.size()),
                                                       advert->trailer, arrival.source, at);
}

/// Returns the commands that allow the router's adverts. They are derived from table and chain names, not from rules.
std::string filter_help(const std::vector<FilterChain> &chains, const SeenRouter &router) {
  const auto &source = router.arrival.source;
  const auto &destination = router.arrival.destination;
  if (std::ranges::find(chains, "firewalld", &FilterChain::table) != chains.end())
    return fmt::format("firewall-cmd --permanent --add-protocol={} && firewall-cmd --reload",
                       router.protocol == ah_protocol ? "ah" : "vrrp");
  if (std::ranges::any_of(chains, [](const FilterChain &chain) { return chain.name.starts_with("ufw"); }))
    return fmt::format("ufw allow from {} to {}", source.to_string(), destination.to_string());
  const std::string_view other_family = source.family() == base::Family::ipv4 ? "ip6" : "ip";
  std::vector<std::string> commands;
  for (const auto &[family, table, name, is_input] : chains)
    if (is_input && family != other_family)
      commands.push_back(
          fmt::format("nft insert rule {} {} {} meta l4proto {} accept", family, table, name, router.protocol));
  if (commands.empty())
    return fmt::format("let IP protocol {} to {} through the packet filter", router.protocol, destination.to_string());
  return fmt::format("{}", fmt::join(commands, "\n"));
}

class Diagnostician {
 public:
  Diagnostician(const ExaminedInstance &instance, const Observation &seen)
      : instance_{instance}, plan_{instance.plan}, seen_{seen} {
    const auto sent = seen.sent.find({instance.link, plan_.family, plan_.router.vrid});
    sent_ = sent == seen.sent.end() ? 0 : sent->second;
  }

  Diagnosis run() {
    for (const auto &router : seen_.routers)
      if (is_on_link(instance_, router)) check_router(router);
    check_sending();
    if (!sees_master()) check_holders();
    if (instance_.has_vip || sent_ >= 2) check_listeners();
    if (instance_.probes.empty() && !plan_.addresses.empty())
      result_.notes.emplace_back("no probes were sent: its VIPs are on no interface with ARP or neighbour discovery");
    if (seen_.answer_flood) result_.notes.emplace_back("a flood of ARP may hide another host that has its VIPs");
    return std::move(result_);
  }

 private:
  void add(DoctorFinding finding) {
    const auto is_same = [&](const DoctorFinding &known) {
      return known.kind == finding.kind && known.other == finding.other;
    };
    if (std::ranges::none_of(result_.findings, is_same)) result_.findings.push_back(std::move(finding));
  }

  bool is_own_address(const IpAddress &address) const {
    return plan_.source ? address == *plan_.source
                        : std::ranges::find(instance_.own_addresses, address) != instance_.own_addresses.end();
  }

  /// Returns whether the instance's socket would receive the router's adverts if nothing filtered them.
  bool is_addressed_to_us(const SeenRouter &router) const {
    const auto &destination = router.arrival.destination;
    return plan_.unicast() ? is_own_address(destination) : destination == plan_.multicast_group;
  }

  /// One advert is enough to explain why another host answers for a VIP.
  bool sees_master() const {
    const auto explains = [this](const SeenRouter &router) {
      return is_on_link(instance_, router) && !is_own_address(router.arrival.source) &&
             (shared_vip(plan_, router) || (router.vrid == plan_.router.vrid && is_addressed_to_us(router)));
    };
    // Adverts that arrive through a tunnel are seen only after the packet filter.
    const auto delivered = [this](const Peer &peer) {
      return seen_.delivered.contains({instance_.link, peer.address, plan_.router.vrid});
    };
    return std::ranges::any_of(seen_.routers, explains) || std::ranges::any_of(plan_.peers, delivered);
  }

  void check_router(const SeenRouter &router) {
    if (!keeps_advertising(router) || is_own_address(router.arrival.source)) return;
    const auto sender = router.arrival.source.to_string();
    const auto vip = shared_vip(plan_, router);
    const auto vrid = plan_.router.vrid.value();
    if (router.vrid != plan_.router.vrid) {
      if (!vip) return;
      const auto what =
          fmt::format("advertises {} with VRID {}, and ours is {}", vip->to_string(), router.vrid.value(), vrid);
      return add({FindingKind::other_vrid, true, sender, fmt::format("{} {}", sender, what), "it " + what,
                  fmt::format("set the same virtual_router_id on all nodes: {} or {}", vrid, router.vrid.value())});
    }
    if (!vip && !is_addressed_to_us(router)) return;
    if (!vip && !plan_.addresses.empty() && !router.addresses.empty())
      return add({FindingKind::vrid_in_use,
                  true,
                  sender,
                  fmt::format("{} uses VRID {} on {} for {}, and for none of our VIPs", sender, vrid, router.link_name,
                              router.addresses.front().to_string()),
                  {},
                  free_vrid_help()});
    if (!check_delivery(router, sender)) check_peer(router, sender);
  }

  std::string free_vrid_help() const {
    std::bitset<256> used;
    for (const auto &router : seen_.routers)
      if (is_on_link(instance_, router)) used.set(router.vrid.value());
    for (const auto &[key, count] : seen_.sent) used.set(std::get<base::Vrid>(key).value());
    for (std::size_t step = 1; step < used.size(); ++step)
      if (const auto vrid = (plan_.router.vrid.value() + step) % used.size(); vrid != 0 && !used[vrid])
        return fmt::format("if that is another cluster, give this one a free virtual_router_id, such as {}", vrid);
    return "all VRIDs are in use on this network: use unicast_peer";
  }

  /// Returns whether this host drops the router's adverts before any socket gets them.
  bool check_delivery(const SeenRouter &router, const std::string &sender) {
    if (!is_addressed_to_us(router) || router.protocol != advert_protocol(plan_) ||
        seen_.delivered.contains({instance_.link, router.arrival.source, router.vrid}))
      return false;
    if (instance_.has_vip && shared_vip(plan_, {.addresses = {router.arrival.source}})) {
      add({FindingKind::advert_refused,
           true,
           sender,
           fmt::format("adverts of {} come from a VIP that this host has, so the kernel drops them", sender),
           {},
           "the address owner is back: restart the daemon here, or use a VIP that is not a node's own address"});
      return true;
    }
    if (seen_.not_listened_for.contains(plan_.name)) {
      result_.notes.push_back(fmt::format("cannot check whether adverts from {} pass the packet filter", sender));
      return true;
    }
    const bool by_route = plan_.family == base::Family::ipv4 && seen_.reverse_path_drops + 1 >= router.count &&
                          router.route_back != router.link_name;
    const auto what = fmt::format("reach {}, and {} drops them", router.link_name,
                                  by_route ? "the reverse path filter (rp_filter)" : "this host's packet filter");
    const auto route = router.route_back.empty()
                           ? fmt::format("there is no route to {}", sender)
                           : fmt::format("the route to {} leaves by {}", sender, router.route_back);
    add({by_route ? FindingKind::rp_filter : FindingKind::filtered_here, true, sender,
         fmt::format("adverts of {} {}", sender, what), "its adverts " + what,
         by_route ? fmt::format("{}; route it by {}, or turn rp_filter off", route, router.link_name)
                  : filter_help(seen_.chains, router)});
    return true;
  }

  void check_peer(const SeenRouter &router, const std::string &sender) {
    const auto &destination = router.arrival.destination;
    std::string refused;
    if (const auto reason = refusal_of(plan_, router))
      refused = describe(*reason).words;
    else if (destination.is_multicast() && destination != plan_.multicast_group)
      refused = fmt::format("they go to the multicast group {}", destination.to_string());
    if (!refused.empty())
      return add({FindingKind::advert_refused,
                  true,
                  sender,
                  fmt::format("adverts of {} are refused: {}", sender, refused),
                  {},
                  fmt::format("{}; compare the nodes' files with keepalived --check FILE FILE", refused)});
    // If our adverts are not sent, that is the cause, and check_sending() reports it.
    if (sent_ >= 2)
      add({FindingKind::not_heard_there,
           true,
           sender,
           fmt::format("this host is master, and {} keeps advertising with priority {}", sender,
                       router.priority.value()),
           {},
           fmt::format("it does not receive our adverts: run keepalivedctl doctor on {}", sender)});
  }

  void check_sending() {
    if (!instance_.has_vip || sent_ > 0) return;
    // A unicast advert needs address resolution, so none is sent to a peer that is down.
    if (plan_.unicast() && seen_.daemon_runs && !sees_master())
      return result_.notes.push_back(
          "no advert is sent: the unicast peers are down, or an output filter drops adverts");
    add({FindingKind::adverts_do_not_leave,
         true,
         {},
         fmt::format("this host has the VIP, and no advert leaves {}",
                     instance_.link_name.empty() ? "it" : instance_.link_name),
         {},
         seen_.daemon_runs
             ? fmt::format("let IP protocol {} through the output filter, and see whether the daemon hangs",
                           advert_protocol(plan_))
             : "no VRRP daemon runs here: start it, or remove the address that it has left behind"});
  }

  void check_holders() {
    result_.lacks_probes = std::ranges::any_of(instance_.probes, [this](const AddressProbe &probe) {
      return seen_.unprobed.contains({probe.link, probe.address});
    });
    if (result_.lacks_probes)
      result_.notes.emplace_back("a probe could not be sent, so another host may have its VIPs");
    for (const auto &probe : instance_.probes)
      for (const auto &[address, link, hardware] : seen_.holders) {
        if (address != probe.address || link != probe.link) continue;
        add({FindingKind::address_in_use,
             true,
             hardware.to_string(),
             fmt::format("{} answers for {}{}, and no advert of it reaches {}", hardware.to_string(),
                         address.to_string(), instance_.has_vip ? " as well" : "", probe.link_name),
             {},
             fmt::format(
                 "if that is a peer, {}\notherwise look for a real server without arp_ignore, another host with that "
                 "address, or an address that a killed daemon has left behind",
                 plan_.unicast() ? "its unicast_peer lacks this host, or the network drops its adverts"
                                 : "a switch may drop multicast: use unicast_peer")});
      }
  }

  bool is_open(const IpAddress &address, std::uint16_t port) const {
    // A listener on :: accepts IPv4 too, unless it sets IPV6_V6ONLY.
    return std::ranges::any_of(std::array{address, IpAddress::any(plan_.family), IpAddress::any(base::Family::ipv6)},
                               [&](const IpAddress &one) {
                                 return seen_.listeners.contains({one, port});
                               });
  }

  void check_listeners() {
    if (plan_.addresses.empty()) return;
    std::set<std::uint16_t> ports;
    IpAddress own;
    for (const auto &listener : seen_.listeners) {
      const auto at_vip = [&](const PlannedAddress &vip) { return is_open(vip.address.address, listener.port); };
      if (std::ranges::find(instance_.own_addresses, listener.address) == instance_.own_addresses.end() ||
          (!ports.empty() && listener.address != own) || std::ranges::any_of(plan_.addresses, at_vip))
        continue;
      own = listener.address;
      ports.insert(listener.port);
    }
    if (ports.empty()) return;
    const auto more = ports.size() == 1 ? std::string{" is"} : fmt::format(" and {} more are", ports.size() - 1);
    add({FindingKind::listens_elsewhere,
         false,
         {},
         fmt::format("TCP port {}{} open at {}, and not at {}", *ports.begin(), more, own.to_string(),
                     plan_.addresses.back().address.address.to_string()),
         {},
         "if clients use it at the VIP, let the service listen on all addresses, or on the VIP with ip_nonlocal_bind"});
  }

  const ExaminedInstance &instance_;
  const InstancePlan &plan_;
  const Observation &seen_;
  unsigned sent_ = 0;
  Diagnosis result_;
};

}  // namespace

bool has_same_vrid(const ExaminedInstance &instance, const SeenRouter &router) {
  return router.vrid == instance.plan.router.vrid && is_on_link(instance, router);
}

Diagnosis diagnose(const ExaminedInstance &instance, const Observation &seen) {
  if (instance.changed) return {.notes = {"a VIP was added or removed during the examination; run doctor again"}};
  if (!instance.link_is_up) return {.notes = {fmt::format("not examined: {} is down or missing", instance.link_name)}};
  if (seen.advert_flood) return {.notes = {"not examined: too many adverts arrived to read them all"}};
  return Diagnostician{instance, seen}.run();
}

}  // namespace sempervivum::vrrp
