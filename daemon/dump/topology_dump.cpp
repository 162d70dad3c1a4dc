#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

#include "checkers/plan/plan_check.hpp"
#include "daemon/dump/checkers_dump.hpp"
#include "vrrp/dump/dump_page.hpp"
#include "vrrp/dump/dump_text.hpp"

namespace sempervivum::daemon {
namespace {

const char *on_off(bool value) { return value ? "ON" : "OFF"; }

bool has_ssl_get(const parser::Config &config) {
  return std::ranges::any_of(config.virtual_servers, [](const parser::VirtualServer &service) {
    return std::ranges::any_of(service.real_server, [](const auto &server) { return !server.ssl_get.empty(); });
  });
}

/// The timing of a real server, with what it takes from its virtual server.
parser::CheckTiming inherited_timing(parser::CheckTiming own, const parser::CheckTiming &service) {
  using Timing = parser::CheckTiming;
  if (!own.retry) own.retry = service.retry;
  for (const auto time : {&Timing::delay_before_retry, &Timing::warmup, &Timing::connect_timeout, &Timing::delay_loop})
    if (!(own.*time)) own.*time = service.*time;
  return own;
}

class TopologyPage {
 public:
  TopologyPage(const parser::Config &config, const checkers::Details &details)
      : config_{config}, details_{details}, services_{details.plan->services} {}

  std::string write() {
    if (config_.ssl || has_ssl_get(config_)) write_ssl(config_.ssl.value_or(parser::SslSettings{}));
    if (services_.empty()) return page_.take();
    page_.section("LVS Topology");
    page_.line(" System is compiled with LVS v{}.{}.{}", NVERSION(IP_VS_VERSION_CODE));
    for (const auto &group : config_.virtual_server_groups) write_group(group);
    for (const auto &[plan, shown] : std::views::zip(services_, details_.services))
      write_service(config_.virtual_servers[plan.given], plan, shown);
    return page_.take();
  }

 private:
  /// What the virtual servers of a group have in the table.
  struct GroupUse {
    /// By the protocol's number, and for marks by the family.
    std::map<int, std::size_t> by_protocol;
    std::map<base::Family, std::size_t> by_family;
    /// The marks of nftables_ipvs, by the protocol's number.
    std::map<int, std::uint32_t> marks;
    bool reloaded = false;
  };

  void write_ssl(const parser::SslSettings &ssl) {
    page_.section("SSL definitions");
    if (ssl == parser::SslSettings{}) page_.line(" Using autogen SSL context");
    if (ssl.password) page_.line(" Password : {}", vrrp::masked_password);
    if (ssl.ca) page_.line(" CA-file : {}", *ssl.ca);
    if (ssl.certificate) page_.line(" Certificate file : {}", *ssl.certificate);
    if (ssl.key) page_.line(" Key file : {}", *ssl.key);
  }

  GroupUse use_of(const parser::VirtualServerGroup &group) const {
    GroupUse use;
    for (const auto &[plan, shown] : std::views::zip(services_, details_.services)) {
      if (!plan.is_group || config_.virtual_servers[plan.given].service.group != group.name) continue;
      const auto by_address = std::ranges::find(plan.entries, 0U, [](const auto &entry) { return entry.key.fwmark; });
      if (by_address != plan.entries.end()) use.by_protocol[by_address->key.protocol] += shown.destinations;
      use.by_family[plan.entries.front().key.family] += shown.destinations;
      if (!plan.marked.empty()) use.marks[plan.marked.front().protocol] = plan.entries.front().key.fwmark;
      use.reloaded = use.reloaded || shown.reloaded;
    }
    return use;
  }

  void write_group(const parser::VirtualServerGroup &group) {
    const auto is_mark = [](const parser::GroupEntry &entry) { return entry.kind == parser::Service::Kind::fwmark; };
    const auto has = [&](base::Family family) {
      return vrrp::yes_no(std::ranges::any_of(group.entries, [&](const parser::GroupEntry &entry) {
        return is_mark(entry) ? entry.family == family : entry.first.family() == family;
      }));
    };
    page_.line(" ------< Virtual server group >------");
    page_.line(" Virtual Server Group = {}, IPv4 = {}, IPv6 = {}", group.name, has(base::Family::ipv4),
               has(base::Family::ipv6));
    auto use = use_of(group);
    if (!use.marks.empty())
      page_.line("  Fwmark TCP: {} UDP: {} SCTP: {}", use.marks[IPPROTO_TCP], use.marks[IPPROTO_UDP],
                 use.marks[IPPROTO_SCTP]);
    for (const auto &entry : group.entries)
      if (!is_mark(entry)) write_range(entry, use);
    for (const auto &entry : group.entries)
      if (is_mark(entry)) write_mark(entry, use);
  }

  void write_range(const parser::GroupEntry &entry, GroupUse &use) {
    const auto first = entry.first.to_string();
    if (entry.first == entry.last)
      page_.line("   VIP = {}, VPORT = {}", first, entry.port.value_or(0));
    else
      page_.line("   VIP Range = {}-{}, VPORT = {}", first, entry.last.to_string(), entry.port.value_or(0));
    page_.line("     Alive: {} tcp, {} udp, {} sctp", use.by_protocol[IPPROTO_TCP], use.by_protocol[IPPROTO_UDP],
               use.by_protocol[IPPROTO_SCTP]);
    page_.line("     reloaded = {}", use.reloaded ? "True" : "False");
  }

  void write_mark(const parser::GroupEntry &entry, GroupUse &use) {
    const auto *family = entry.family == base::Family::ipv4 ? " IPv4" : " IPv6";
    page_.line("   FWMARK = {}{}", entry.fwmark, entry.family ? family : "");
    page_.line("     Alive: {} IPv4, {} IPv6", use.by_family[base::Family::ipv4], use.by_family[base::Family::ipv6]);
    page_.line("     reloaded = {}", use.reloaded ? "True" : "False");
  }

  void write_service(const parser::VirtualServer &given, const checkers::ServicePlan &plan,
                     const checkers::ServiceDetails &details) {
    write_identity(given, plan);
    write_time("connection timeout", given.timing.connect_timeout.value_or(checkers::default_connect_timeout));
    write_time("delay_loop", given.timing.delay_loop.value_or(checkers::default_delay_loop));
    write_scheduling(given, plan);
    page_.line("   alpha is {}", on_off(plan.alpha));
    page_.line("   omega is {}", on_off(plan.omega));
    write_retries(given.timing);
    page_.line("   Inhibit on failure is {}", on_off(given.inhibit_on_failure));
    page_.line("   quorum = {}, hysteresis = {}", plan.quorum, plan.hysteresis);
    write_script("   Quorum up", plan.quorum_up);
    write_script("   Quorum down", plan.quorum_down);
    if (plan.ha_suspend) page_.line("   Using HA suspend");
    page_.line("   Using smtp notification = {}", vrrp::yes_no(plan.smtp_alert));
    netlink::IpvsDestination standard;
    checkers::set_forwarding(standard, given.lb_kind.value_or(parser::ForwardingMethod{}));
    write_forwarding("default ", standard);
    if (plan.sorry) write_sorry(plan);
    page_.line("   alive = 1");
    page_.line("   quorum_state_up = {:d}", details.quorum);
    page_.line("   reloaded = {:d}", details.reloaded);
    for (const auto &[server, shown] : std::views::zip(plan.servers, details.servers)) {
      write_server(given, server, shown);
      write_server_state(server, shown);
      write_tracked(server);
    }
  }

  void write_identity(const parser::VirtualServer &given, const checkers::ServicePlan &plan) {
    const auto &key = plan.entries.front().key;
    page_.line(" ------< Virtual server >------");
    if (plan.is_group)
      page_.line(" VS GROUP = {}", plan.name);
    else if (key.fwmark != 0)
      page_.line(" VS FWMARK = {}", key.fwmark);
    else
      page_.line(" VS VIP = {}, VPORT = {}", key.address.to_string(), key.port);
    page_.given("   VirtualHost", given.virtualhost);
    if (given.snmp_name) page_.line("   SNMP name = '{}'", *given.snmp_name);
    const bool mixed = std::ranges::any_of(plan.entries, [&](const auto &one) { return one.key.family != key.family; });
    const auto *family = key.family == base::Family::ipv4 ? "inet" : "inet6";
    page_.line("   Address family = {}", mixed ? "IPv4 & IPv6" : family);
  }

  void write_scheduling(const parser::VirtualServer &given, const checkers::ServicePlan &plan) {
    using Flags = netlink::IpvsService;
    const auto &entry = plan.entries.front();
    const auto flag = [&](std::uint32_t bit) { return vrrp::enabled((entry.flags & bit) != 0); };
    page_.line("   lvs_sched = {}", entry.scheduler);
    page_.line("   Hashed = {}", vrrp::enabled(given.flags.hashed));
    if (entry.scheduler == "sh" || entry.scheduler == "mh") {
      page_.line("   {}-port = {}", entry.scheduler, flag(Flags::scheduler_2));
      page_.line("   {}-fallback = {}", entry.scheduler, flag(Flags::scheduler_1));
    } else {
      page_.line("   flag-1 = {}", flag(Flags::scheduler_1));
      page_.line("   flag-2 = {}", flag(Flags::scheduler_2));
      page_.line("   flag-3 = {}", flag(Flags::scheduler_3));
    }
    const auto protocol = plan.servers.front().protocol;
    const bool inactive = (entry.flags & Flags::one_packet) != 0 && protocol != parser::Protocol::udp;
    page_.line("   One packet scheduling = {}{}", flag(Flags::one_packet),
               inactive ? " (inactive due to not UDP)" : "");
    if (entry.timeout != 0) page_.line("   persistence timeout = {}", entry.timeout);
    if (given.persistence_granularity != "255.255.255.255")
      page_.given("   persistence granularity", given.persistence_granularity);
    constexpr std::array protocols{"TCP", "UDP", "SCTP"};
    page_.line("   protocol = {}", protocol ? protocols[static_cast<std::size_t>(*protocol)] : "none");
  }

  void write_sorry(const checkers::ServicePlan &plan) {
    const auto &sorry = *plan.sorry;
    const bool duplicates = std::ranges::any_of(
        plan.servers, [&](const auto &server) { return server.destination.key == sorry.destination.key; });
    page_.line("   sorry server {}= {}", duplicates ? "(duplicates rs) " : "", sorry.name);
    write_forwarding("  ", sorry.destination);
    page_.line("     Inhibit on failure is {}", on_off(sorry.inhibit));
  }

  void write_server(const parser::VirtualServer &service, const checkers::ServerPlan &plan,
                    const checkers::ServerDetails &details) {
    const auto &given = service.real_server[plan.given];
    const auto &destination = plan.destination;
    const auto timing = inherited_timing(given.timing, service.timing);
    page_.line("   ------< Real server >------");
    page_.line("   RIP = {}, RPORT = {}, WEIGHT = {} EFF WEIGHT = {}", destination.key.address.to_string(),
               destination.key.port, details.weight, details.raw_weight);
    write_forwarding("", destination);
    page_.line("   Alpha is {}", on_off(given.alpha.value_or(service.alpha)));
    write_time("connection timeout", timing.connect_timeout.value_or(checkers::default_connect_timeout));
    page_.line("   connection limit range = {} -> {}", destination.lower_threshold, destination.upper_threshold);
    write_time("Delay loop", timing.delay_loop.value_or(checkers::default_delay_loop));
    write_retries(timing);
    page_.line("   Inhibit on failure is {}", on_off(plan.inhibit));
    write_script("     RS up", plan.notify_up);
    write_script("     RS down", plan.notify_down);
    if (given.virtualhost) page_.line("    VirtualHost = '{}'", *given.virtualhost);
    page_.given("   SNMP name", given.snmp_name);
    page_.line("   Using smtp notification = {}", vrrp::yes_no(plan.smtp_alert));
  }

  void write_server_state(const checkers::ServerPlan &plan, const checkers::ServerDetails &details) {
    page_.line("   initial weight = {}", plan.weight());
    page_.line("   effective weight = {}", details.raw_weight);
    page_.line("   previous effective_weight = {}", details.previous_weight);
    page_.line("   alive = {:d}", details.alive);
    page_.line("   num failed checkers = {}", std::ranges::count(details.checks, false, &checkers::CheckDetails::up));
    page_.line("   RS set = {:d}", details.in_table);
    page_.line("   reloaded = {:d}", details.reloaded);
  }

  void write_tracked(const checkers::ServerPlan &plan) {
    std::string files;
    std::string sessions;
    for (const auto &check : plan.checks) {
      if (const auto *file = std::get_if<checkers::FileProbe>(&check.probe))
        files += base::format("\n     {}, weight {}{}", file->name, file->weight.value,
                              file->weight.reverse ? " reverse" : "");
      if (const auto *bfd = std::get_if<checkers::BfdProbe>(&check.probe)) sessions += "\n     " + bfd->name;
    }
    if (!files.empty()) page_.line("   Tracked Files{}", files);
    if (!sessions.empty()) page_.line("   Tracked BFDs{}", sessions);
  }

  void write_forwarding(std::string_view prefix, const netlink::IpvsDestination &destination) {
    const auto &[type, port, flags] = destination.tunnel;
    if (destination.forwarding != netlink::IpvsForwarding::tunnel)
      return page_.line("   {}forwarding method = {}", prefix,
                        destination.forwarding == netlink::IpvsForwarding::nat ? "NAT" : "DR");
    if (type == IP_VS_CONN_F_TUNNEL_TYPE_IPIP) return page_.line("   {}forwarding method = TUN, type = IPIP", prefix);
    std::string_view checksum = "no checksum";
    if (flags == IP_VS_TUNNEL_ENCAP_FLAG_CSUM) checksum = "checksum";
    if (flags == IP_VS_TUNNEL_ENCAP_FLAG_REMCSUM) checksum = "remote checksum";
    // keepalived leaves the prefix out of these two.
    const auto tunnel = type == IP_VS_CONN_F_TUNNEL_TYPE_GUE ? base::format("GUE, port = {}", port) : "GRE";
    page_.line("   forwarding method = TUN, type = {}, {}", tunnel, checksum);
  }

  void write_retries(const parser::CheckTiming &timing) {
    page_.given("   Retry count", timing.retry);
    if (timing.delay_before_retry) write_time("Retry delay", *timing.delay_before_retry);
    if (timing.warmup) write_time("Warmup", *timing.warmup);
  }

  void write_time(std::string_view name, base::Duration time) {
    page_.line("   {} = {:.6f}", name, base::in_seconds(time));
  }

  void write_script(std::string_view title, const base::Rare<base::Command> &script) {
    if (!script) return;
    page_.line("{} notify script = {}, uid:gid {}:{}", title, vrrp::dump_text(*script), script->user, script->group);
  }

  const parser::Config &config_;
  const checkers::Details &details_;
  const std::vector<checkers::ServicePlan> &services_;
  vrrp::DumpPage page_;
};

}  // namespace

std::string topology_dump(const parser::Config &config, const checkers::Details &details) {
  return TopologyPage{config, details}.write();
}

}  // namespace sempervivum::daemon
