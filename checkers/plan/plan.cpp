#include "checkers/plan/plan.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <bit>
#include <set>
#include <span>
#include <utility>

#include "base/text.hpp"
#include "checkers/plan/names.hpp"
#include "checkers/plan/plan_check.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::checkers {
namespace {

using netlink::IpvsService;
using netlink::IpvsServiceKey;
using parser::ForwardingMethod;
using parser::Service;

constexpr std::uint32_t default_persistence = 360;

constexpr std::size_t max_range_size = std::size_t{1} << parser::max_range_bits;

// In the order of the parser's enumerators.
constexpr std::array<std::uint16_t, 3> protocols{IPPROTO_TCP, IPPROTO_UDP, IPPROTO_SCTP};
constexpr std::array<netlink::IpvsForwarding, 3> forwardings{
    netlink::IpvsForwarding::nat, netlink::IpvsForwarding::direct, netlink::IpvsForwarding::tunnel};
constexpr std::array<std::uint8_t, 3> tunnel_types{IP_VS_CONN_F_TUNNEL_TYPE_IPIP, IP_VS_CONN_F_TUNNEL_TYPE_GUE,
                                                   IP_VS_CONN_F_TUNNEL_TYPE_GRE};
constexpr std::array<std::uint16_t, 3> tunnel_checksums{IP_VS_TUNNEL_ENCAP_FLAG_NOCSUM, IP_VS_TUNNEL_ENCAP_FLAG_CSUM,
                                                        IP_VS_TUNNEL_ENCAP_FLAG_REMCSUM};

/// Maps an enumerator of the parser to the kernel's value.
template <class Table, class Enum>
constexpr auto kernel_value(const Table &table, Enum value) {
  return table[std::to_underlying(value)];
}

}  // namespace

void set_forwarding(netlink::IpvsDestination &destination, const ForwardingMethod &method) {
  destination.forwarding = kernel_value(forwardings, method.kind);
  if (method.kind != ForwardingMethod::Kind::tun) return;
  destination.tunnel = {kernel_value(tunnel_types, method.type.value_or(ForwardingMethod::Tunnel::ipip)),
                        method.port.value_or(0),
                        kernel_value(tunnel_checksums, method.checksum.value_or(ForwardingMethod::Checksum::nocsum))};
}

namespace {

/// Converts a netmask or a prefix length to a prefix length.
std::uint8_t granularity(const std::string &text, base::Family family) {
  if (const auto mask = base::IpAddress::parse(text); mask && mask->family() == base::Family::ipv4) {
    // A netmask does not apply to an IPv6 service; keepalived then treats each client address separately.
    if (family != base::Family::ipv4) return static_cast<std::uint8_t>(base::full_prefix(family));
    unsigned bits = 0;
    for (const auto octet : mask->bytes())
      bits += static_cast<unsigned>(std::popcount(std::to_integer<unsigned>(octet)));
    return static_cast<std::uint8_t>(bits);
  }
  const auto length = base::leading_number<unsigned>(text, base::full_prefix(family));
  return static_cast<std::uint8_t>(std::min<unsigned>(length, base::full_prefix(family)));
}

std::uint32_t flags_of(const parser::VirtualServer &server, bool udp) {
  const auto &flags = server.flags;
  const bool source = server.lb_algo == parser::Scheduler::sh;
  const bool maglev = server.lb_algo == parser::Scheduler::mh;
  std::uint32_t bits = 0;
  if (flags.ops && udp) bits |= IpvsService::one_packet;
  if (parser::has_fallback_flag(server)) bits |= IpvsService::scheduler_1;
  if (flags.flag_2 || (source && flags.sh_port) || (maglev && flags.mh_port)) bits |= IpvsService::scheduler_2;
  if (flags.flag_3) bits |= IpvsService::scheduler_3;
  return bits;
}

IpvsServiceKey key_of(const base::IpAddress &address, std::uint16_t port) {
  return {.family = address.family(), .address = address, .port = port};
}

IpvsServiceKey key_of(std::uint32_t fwmark, base::Family family) {
  return {.family = family, .fwmark = fwmark, .address = {}};
}

netlink::DestinationRange entry_range(const parser::GroupEntry &entry, const parser::VirtualServer &server) {
  return {kernel_value(protocols, server.protocol.value_or(parser::Protocol::udp)), entry.port.value_or(0), entry.first,
          entry.last};
}

/// Returns no entries unless the virtual server has a group that is defined.
std::span<const parser::GroupEntry> group_entries(const parser::Config &config, const parser::VirtualServer &server) {
  if (server.service.kind != Service::Kind::group) return {};
  const auto &groups = config.virtual_server_groups;
  const auto found = std::ranges::find(groups, server.service.group, &parser::VirtualServerGroup::name);
  if (found == groups.end()) return {};
  return found->entries;
}

std::vector<netlink::DestinationRange> marked_ranges(const parser::Config &config,
                                                     const parser::VirtualServer &server) {
  if (!config.global.firewall.nftables_ipvs) return {};
  std::vector<netlink::DestinationRange> ranges;
  for (const auto &entry : group_entries(config, server)) {
    if (entry.kind == Service::Kind::fwmark) return {};
    ranges.push_back(entry_range(entry, server));
  }
  return ranges;
}

/// Returns the IPVS keys of a virtual server without their protocol: one key, or all of its group's. A mark has the
/// family of its group entry, of ip_family, or of the first real server. A group that is undefined or too large gives
/// no keys.
std::vector<IpvsServiceKey> service_keys(const parser::Config &config, const parser::VirtualServer &server,
                                         std::size_t max_per_range) {
  const auto &service = server.service;
  if (service.kind == Service::Kind::address) return {key_of(service.address, service.port.value_or(0))};
  if (service.kind == Service::Kind::fwmark) return {key_of(service.fwmark, mark_family(server))};
  std::vector<IpvsServiceKey> keys;
  const auto entries = group_entries(config, server);
  if (max_per_range > 1 && parser::has_too_many_addresses(entries)) return keys;
  for (const auto &entry : entries) {
    if (entry.kind == Service::Kind::fwmark)
      keys.push_back(key_of(entry.fwmark, entry.family.value_or(mark_family(server))));
    else
      for (const auto &address : netlink::expand(entry_range(entry, server), max_per_range))
        keys.push_back(key_of(address, entry.port.value_or(0)));
  }
  return keys;
}

class ServicePlanner {
 public:
  ServicePlanner(const parser::Config &config, const parser::VirtualServer &server, const ResolveCommand &resolve)
      : config_{config}, server_{server}, resolve_{resolve}, by_mark_{server.service.kind == Service::Kind::fwmark} {
    if (!by_mark_) protocol_ = server.protocol.value_or(parser::Protocol::udp);
  }

  std::optional<ServicePlan> run(Marking marking) {
    plan_.name = service_name(server_.service, protocol_);
    if (marking == Marking::as_configured) plan_.marked = marked_ranges(config_, server_);
    if (by_mark_) plan_.mark_protocol = server_.protocol;
    plan_.entries = entries();
    plan_.servers.reserve(server_.real_server.size());
    for (std::size_t index = 0; index < server_.real_server.size(); ++index) add(server_.real_server[index], index);
    if (plan_.entries.empty() || plan_.servers.empty()) return std::nullopt;
    settings();
    quorum();
    sorry();
    return std::move(plan_);
  }

 private:
  std::vector<IpvsService> entries() const {
    std::vector<IpvsService> services;
    const auto keys = service_keys(config_, server_, plan_.marked.empty() ? max_range_size : 1);
    const bool has_addresses = std::ranges::any_of(keys, [](const auto &key) { return key.fwmark == 0; });
    const bool udp = !has_addresses || protocol_.value_or(parser::Protocol::udp) == parser::Protocol::udp;
    for (const auto &key : keys) services.push_back(entry(key, udp));
    return services;
  }

  /// `udp` is true if the protocol is UDP, or if the service has only firewall marks.
  IpvsService entry(const netlink::IpvsServiceKey &key, bool udp) const {
    IpvsService service;
    service.key = key;
    if (key.fwmark == 0) service.key.protocol = kernel_value(protocols, protocol_.value_or(parser::Protocol::udp));
    service.scheduler = parser::scheduler_name(server_);
    service.flags = flags_of(server_, udp);
    service.persistence_prefix = base::full_prefix(key.family);
    service.persistence_engine = server_.persistence_engine.value_or("");
    persist(service);
    return service;
  }

  /// A service for all ports has to be persistent.
  void persist(IpvsService &service) const {
    auto timeout = server_.persistence_timeout;
    const bool any_port = service.key.fwmark == 0 && service.key.port == 0;
    if (!timeout && any_port) timeout = default_persistence;
    if (!timeout) return;
    service.flags |= IpvsService::persistent;
    service.timeout = *timeout;
    if (server_.persistence_granularity)
      service.persistence_prefix = granularity(*server_.persistence_granularity, service.key.family);
  }

  void settings() {
    const auto &global = config_.global;
    plan_.alpha = server_.alpha;
    plan_.omega = server_.omega;
    // ha_suspend cannot apply to a firewall mark, because its addresses are unknown.
    const auto is_mark = [](const IpvsService &entry) { return entry.key.fwmark != 0; };
    plan_.ha_suspend = server_.ha_suspend && std::ranges::none_of(plan_.entries, is_mark);
    plan_.drain = server_.drain_timeout.value_or(base::Duration{0});
    plan_.is_group = server_.service.kind == Service::Kind::group;
    plan_.smtp_alert =
        server_.smtp_alert.value_or(global.smtp_alert_checker.value_or(global.smtp_alert.value_or(false)));
    plan_.quorum_up = resolved(server_.quorum_up);
    plan_.quorum_down = resolved(server_.quorum_down);
  }

  std::optional<base::Command> resolved(const parser::OptionalCommand &command) const {
    return command ? resolve_(*command, std::nullopt) : std::nullopt;
  }

  bool fits(const base::IpAddress &address, netlink::IpvsForwarding forwarding) const {
    if (forwarding == netlink::IpvsForwarding::tunnel) return true;
    return std::ranges::any_of(plan_.entries, [&](const auto &entry) { return entry.key.family == address.family(); });
  }

  ForwardingMethod method(const std::optional<ForwardingMethod> &own) const {
    return own.value_or(server_.lb_kind.value_or(ForwardingMethod{}));
  }

  /// Only a NAT server can have its own port; the others use the port of the service. A firewall mark has no port.
  std::uint16_t port_of(const Service &service, netlink::IpvsForwarding forwarding) const {
    const auto own = service.port.value_or(0);
    if (server_.service.kind == Service::Kind::group) return own;
    const auto shared = by_mark_ ? std::uint16_t{0} : server_.service.port.value_or(0);
    return own == 0 || forwarding != netlink::IpvsForwarding::nat ? shared : own;
  }

  void add(const parser::RealServer &real, std::size_t index) {
    ServerPlan plan;
    plan.given = static_cast<std::uint32_t>(index);
    plan.protocol = protocol_;
    set_forwarding(plan.destination, method(real.lvs_method));
    if (!fits(real.service.address, plan.destination.forwarding)) return;
    plan.destination.key = {real.service.address, port_of(real.service, plan.destination.forwarding)};
    if (!seen_.insert({real.service.address, real.service.port.value_or(0)}).second) return;
    plan.destination.weight = static_cast<std::uint32_t>(real.weight.value_or(server_.weight.value_or(1)));
    plan.destination.upper_threshold = real.uthreshold.value_or(0);
    plan.destination.lower_threshold = real.lthreshold.value_or(0);
    complete(plan, real);
    plan_.servers.push_back(std::move(plan));
  }

  void complete(ServerPlan &plan, const parser::RealServer &real) const {
    const auto &global = config_.global;
    plan.inhibit = real.inhibit_on_failure.value_or(server_.inhibit_on_failure);
    plan.smtp_alert = real.smtp_alert.value_or(global.smtp_alert_checker.value_or(global.smtp_alert.value_or(true)));
    plan.notify_up = resolved(real.notify_up);
    plan.notify_down = resolved(real.notify_down);
    const auto own = real.service.port.value_or(0);
    const auto port = own != 0 ? own : server_.service.port.value_or(0);
    plan.checks = plan_checks({config_, server_, real, port, resolve_});
  }

  /// The quorum is limited to the total weight of all servers.
  void quorum() {
    std::int64_t total = 0;
    for (const auto &server : plan_.servers) total += server.weight();
    const auto wanted = std::min<std::int64_t>(server_.quorum.value_or(1), total);
    plan_.quorum = static_cast<std::uint32_t>(std::max<std::int64_t>(wanted, 1));
    plan_.hysteresis = std::min(server_.hysteresis.value_or(0), plan_.quorum - 1);
  }

  void sorry() {
    if (!server_.sorry_server) return;
    SorryPlan plan;
    set_forwarding(plan.destination, method(server_.sorry_server_lvs_method));
    const auto &address = server_.sorry_server->address;
    if (!fits(address, plan.destination.forwarding)) return;
    plan.destination.key = {address, port_of(*server_.sorry_server, plan.destination.forwarding)};
    plan.name = address_name(address, protocol_, plan.destination.key.port);
    plan.inhibit = server_.sorry_server_inhibit;
    for (const auto &server : plan_.servers)
      if (server.destination.key == plan.destination.key) plan.inhibit = server.inhibit;
    plan_.sorry = std::move(plan);
  }

  const parser::Config &config_;
  const parser::VirtualServer &server_;
  const ResolveCommand &resolve_;
  bool by_mark_;
  std::optional<parser::Protocol> protocol_;
  std::set<std::pair<base::IpAddress, std::uint16_t>> seen_;
  ServicePlan plan_;
};

std::vector<event::TrackedFile> checked_files(const parser::Config &config, const std::vector<ServicePlan> &services) {
  std::set<std::string_view> checked;
  for (const auto &service : services)
    for (const auto &server : service.servers)
      for (const auto &check : server.checks)
        if (const auto *file = std::get_if<FileProbe>(&check.probe)) checked.insert(file->name);
  std::vector<event::TrackedFile> files;
  for (const auto &[name, path, weight, init, span] : config.track_files)
    if (path && checked.contains(name))
      files.push_back({name, *path, init ? std::optional{init->value} : std::nullopt, init && init->overwrite});
  return files;
}

}  // namespace

Plan make_plan(const parser::Config &config, const ResolveCommand &resolve, Marking marking) {
  Plan plan;
  plan.services.reserve(config.virtual_servers.size());
  for (std::size_t index = 0; index < config.virtual_servers.size(); ++index) {
    auto service = ServicePlanner{config, config.virtual_servers[index], resolve}.run(marking);
    if (!service) continue;
    service->given = index;
    plan.services.push_back(std::move(*service));
  }
  plan.files = checked_files(config, plan.services);
  const auto &global = config.global;
  plan.flush_at_start = global.lvs_flush;
  plan.flush_on_stop = global.lvs_flush_on_stop;
  if (const auto &timeouts = global.lvs_timeouts)
    plan.timeouts =
        netlink::IpvsTimeouts{timeouts->tcp.value_or(0), timeouts->tcpfin.value_or(0), timeouts->udp.value_or(0)};
  plan.notify_at_start = global.rs_init_notifies;
  plan.no_checker_mails = global.no_checker_emails;
  plan.tls = config.ssl;
  return plan;
}

std::string ServerPlan::name() const { return address_name(destination.key.address, protocol, destination.key.port); }

std::vector<netlink::DestinationRange> ServicePlan::addresses() const {
  if (!marked.empty()) return marked;
  std::vector<netlink::DestinationRange> ranges;
  for (const auto &entry : entries)
    if (entry.key.fwmark == 0) ranges.push_back(netlink::range_of(entry.key));
  return ranges;
}

netlink::IpvsDestination destination_for(const netlink::IpvsDestination &destination,
                                         const netlink::IpvsServiceKey &entry) {
  auto copy = destination;
  if (copy.forwarding != netlink::IpvsForwarding::nat || copy.key.port == 0) copy.key.port = entry.port;
  return copy;
}

}  // namespace sempervivum::checkers
