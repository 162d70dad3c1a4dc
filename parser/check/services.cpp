// Checks virtual servers and their real servers.

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"
#include "parser/schema/suggest.hpp"

namespace sempervivum::parser {

namespace {

std::string name_of(const Service &service) {
  if (service.kind == Service::Kind::fwmark) return base::format("fwmark {}", service.fwmark);
  if (service.kind == Service::Kind::group) return "group " + service.group;
  return service.port ? base::format("[{}]:{}", service.address.to_string(), *service.port)
                      : base::format("[{}]", service.address.to_string());
}

/// The objects that virtual servers can refer to.
struct ServiceReferences {
  std::map<std::string_view, const VirtualServerGroup *> groups;
};

class ServiceCheck {
 public:
  /// `end`: the line at which the next virtual server begins.
  ServiceCheck(const VirtualServer &server, std::uint32_t end, const ServiceReferences &references,
               const SettingLocator &locator, Diagnostics &diagnostics)
      : server_{server},
        end_{end},
        references_{references},
        locator_{locator},
        by_address_{server.service.kind == Service::Kind::address},
        by_mark_{server.service.kind == Service::Kind::fwmark},
        diagnostics_{diagnostics} {}

  void run() {
    group();
    if (server_.real_server.empty()) return add(FindingId::no_real_servers, "has no real servers and is ignored");
    settings();
    flags();
    drain();
    granularity();
    method(server_.lb_kind, server_.span, "lb_kind");
    std::int64_t total = 0;
    for (const auto &real : server_.real_server) total += real_server(real);
    sorry_server();
    quorum(total);
  }

 private:
  Finding &at(FindingId id, const SourceSpan &span, std::string_view message, std::string help = {}) {
    return diagnostics_.add(id, span, base::format("virtual_server {} {}", name_of(server_.service), message),
                            std::move(help));
  }
  void add(FindingId id, std::string_view message, std::string help = {}) {
    at(id, server_.span, message, std::move(help));
  }
  void add_at(FindingId id, std::string_view keyword, std::string_view message, std::string help = {}) {
    at(id, locator_.of(server_.span, keyword), message, std::move(help));
  }
  void add(FindingId id, const SourceSpan &span, std::string_view message, std::string help = {}) {
    diagnostics_.add(id, span, base::format("virtual_server {}: {}", name_of(server_.service), message),
                     std::move(help));
  }
  /// Reports that a default is used. The finding is hidden if a wrong value for the keyword is already reported.
  Finding &lacks(std::string_view keyword, std::string_view message, std::string help = {}) {
    auto &finding = at(FindingId::service_incomplete, server_.span, message, std::move(help));
    finding.implied = diagnostics_.explained(keyword, server_.span.line, end_);
    return finding;
  }

  void group() {
    if (server_.service.kind != Service::Kind::group || references_.groups.contains(server_.service.group)) return;
    const auto names = references_.groups | std::views::keys | std::ranges::to<std::vector<std::string_view>>();
    const auto likely = did_you_mean(server_.service.group, names);
    add(FindingId::unknown_group, "does not exist: there is no virtual_server_group of that name",
        likely.empty() ? "add a `virtual_server_group` block" : likely);
  }

  void settings() {
    if (!server_.lb_algo) lacks("lb_algo", "has no lb_algo; wlc is used", "add `lb_algo wlc`").lower_to_note_if(true);
    const bool inherits_method =
        (server_.sorry_server && !server_.sorry_server_lvs_method) ||
        std::ranges::any_of(server_.real_server, [](const RealServer &real) { return !real.lvs_method; });
    if (!server_.lb_kind && inherits_method) lacks("lb_kind", "has no lb_kind; NAT is used", "add `lb_kind NAT`");
    if (has_addresses() && !server_.protocol)
      lacks("protocol", "has no protocol; UDP is used",
            "add `protocol UDP` to keep that; most services want `protocol TCP`");
    if (!has_addresses() && server_.protocol)
      add_at(FindingId::service_conflict, "protocol",
             by_mark_ ? "is a firewall mark, so IPVS ignores its protocol; only keepalivedctl uses it"
                      : "has firewall marks only: its protocol is ignored");
    if (has_all_ports() && !server_.persistence_timeout)
      add(FindingId::service_conflict, "has no port, which needs persistence; persistence is enabled");
  }

  /// Whether the service or its group has an entry of this kind. An undefined group is assumed to have addresses.
  bool has(Service::Kind kind) const {
    if (server_.service.kind != Service::Kind::group) return server_.service.kind == kind;
    const auto group = references_.groups.find(server_.service.group);
    if (group == references_.groups.end()) return kind == Service::Kind::address;
    return std::ranges::contains(group->second->entries, kind, &GroupEntry::kind);
  }
  bool has_addresses() const { return has(Service::Kind::address); }

  bool has_all_ports() const {
    if (by_address_) return server_.service.port.value_or(0) == 0;
    const auto group = references_.groups.find(server_.service.group);
    return group != references_.groups.end() &&
           std::ranges::any_of(group->second->entries, [](const GroupEntry &entry) {
             return entry.kind == Service::Kind::address && entry.port.value_or(0) == 0;
           });
  }

  static bool keeps_port(const std::optional<ForwardingMethod> &own, const std::optional<ForwardingMethod> &inherited) {
    const auto &method = own ? own : inherited;
    return method && method->kind != ForwardingMethod::Kind::nat;
  }

  void sorry_server() {
    const auto &sorry = server_.sorry_server;
    follows_sorry_server(server_.sorry_server_inhibit, "sorry_server_inhibit");
    follows_sorry_server(server_.sorry_server_lvs_method.has_value(), "sorry_server_lvs_method");
    method(server_.sorry_server_lvs_method, server_.span, "sorry_server_lvs_method");
    if (sorry && !fits(*sorry, server_.sorry_server_lvs_method))
      add(FindingId::service_conflict, "has a sorry_server of another address family");
    const auto is_other = [&](const RealServer &real) {
      return real.service.address == sorry->address && real.service.port == sorry->port &&
             real.inhibit_on_failure.value_or(server_.inhibit_on_failure) != server_.sorry_server_inhibit;
    };
    if (sorry && std::ranges::any_of(server_.real_server, is_other))
      add_at(FindingId::service_conflict, "sorry_server",
             "has a real server as its sorry_server; that server's inhibit_on_failure applies to both",
             "set `sorry_server_inhibit` if and only if the real server has `inhibit_on_failure`");
    const auto port = sorry ? sorry->port.value_or(0) : std::uint16_t{0};
    if (port == 0 || !keeps_port(server_.sorry_server_lvs_method, server_.lb_kind)) return;
    if (is_other_port(port))
      add_at(FindingId::service_conflict, "sorry_server",
             "has a sorry_server on a different port, which only NAT allows; the port is ignored");
  }

  void flags() {
    const auto &flags = server_.flags;
    if (flags.ops && has_addresses() && server_.protocol && *server_.protocol != Protocol::udp)
      add(FindingId::service_conflict, "has ops, which is for UDP only");
    if (server_.ha_suspend && has(Service::Kind::fwmark))
      add_at(FindingId::service_conflict, "ha_suspend",
             "has ha_suspend, which needs addresses; with a firewall mark it has no effect", "remove it, or the mark");
    if (flags.hashed && server_.lb_algo != Scheduler::sh && server_.lb_algo != Scheduler::mh)
      add(FindingId::service_conflict, "has the flag hashed, which needs the scheduler sh or mh");
    if (by_address_ && server_.ip_family && *server_.ip_family != server_.service.address.family())
      add(FindingId::service_conflict, "has an ip_family that does not match its address");
  }

  /// A server drains with weight 0. The hashing schedulers still choose it, and then refuse the client.
  void drain() {
    if (server_.drain_timeout.value_or(base::Duration{}) == base::Duration{}) return;
    const auto scheduler = scheduler_name(server_);
    if (!refuses_clients_at_weight_0(scheduler, has_fallback_flag(server_))) return;
    auto help = server_.lb_algo == Scheduler::dh
                    ? std::string{"remove `drain_timeout`: the scheduler dh has no fallback"}
                    : base::format("add `{}-fallback` below `lb_algo`", scheduler);
    add_at(FindingId::drain_refuses_clients, "drain_timeout",
           "has a scheduler that would refuse the clients of a draining server, so drain_timeout has no effect",
           std::move(help));
  }

  void granularity() {
    if (server_.service.kind != Service::Kind::group || !server_.persistence_granularity) return;
    add_at(
        FindingId::group_granularity, "persistence_granularity",
        "sends all clients of one such network to one server; keepalived ignores persistence_granularity for a group",
        "remove it to keep the persistence for each client");
  }

  void method(const std::optional<ForwardingMethod> &method, const SourceSpan &block, std::string_view keyword) {
    const auto fault = method ? error_of(*method) : std::string_view{};
    if (fault.empty()) return;
    auto span = locator_.of(block, keyword);
    if (span.line == block.line) span = locator_.of(block, "lvs_method");
    const bool gue = method->type == ForwardingMethod::Tunnel::gue;
    add(gue ? FindingId::incomplete_tunnel : FindingId::service_conflict, span,
        base::format("{}; the tunnel options are ignored", fault));
  }

  /// The settings of a sorry server must come after it.
  void follows_sorry_server(bool given, std::string_view keyword) {
    if (!given) return;
    const auto span = locator_.of(server_.span, keyword);
    if (!server_.sorry_server)
      at(FindingId::service_conflict, span, base::format("has {} without a sorry_server", keyword));
    else if (span.line < locator_.of(server_.span, "sorry_server").line)
      add(FindingId::tolerated, span, base::format("keepalived ignores {} above sorry_server", keyword),
          "move it down");
  }

  /// Records the real server, and returns whether it is a duplicate.
  bool repeated(const RealServer &real) {
    return !seen_.emplace(real.service.address, real.service.port.value_or(0)).second;
  }

  /// Only a tunnel can reach a real server of another family. A service without an address has the family of ip_family,
  /// or else that of its first real server.
  bool fits(const Service &service, const std::optional<ForwardingMethod> &own) {
    const auto &method = own ? own : server_.lb_kind;
    if (method && method->kind == ForwardingMethod::Kind::tun) return true;
    if (!family_)
      family_ = by_address_ ? server_.service.address.family() : server_.ip_family.value_or(service.address.family());
    return service.address.family() == family_;
  }

  void quorum(std::int64_t total) {
    const auto wanted = static_cast<std::int64_t>(server_.quorum.value_or(1));
    if (wanted > total)
      add(FindingId::quorum_unreachable,
          base::format("needs a quorum of {}, but the total weight of its real servers is {}", wanted, total),
          total > 0 ? base::format("lower `quorum` to {} at most, or raise the weights", total) : "raise the weights");
    const auto used = std::min(wanted, total);
    if (server_.hysteresis && *server_.hysteresis >= used)
      add(FindingId::hysteresis_too_large,
          base::format("has a hysteresis of {}, which must be less than the quorum of {}", *server_.hysteresis, used),
          used > 0 ? base::format("lower `hysteresis` to {} at most", used - 1) : "remove `hysteresis`");
  }

  /// Checks a real server and returns its weight, or 0 if it is ignored.
  std::int64_t real_server(const RealServer &real) {
    method(real.lvs_method, real.span, "lvs_method");
    const bool fitting = fits(real.service, real.lvs_method);
    if (!fitting && !by_address_)
      add(FindingId::service_conflict, real.span,
          "keepalived ignores a real server whose address family differs from the service's",
          "give each family a virtual_server of its own");
    if (!fitting && by_address_) {
      add(FindingId::address_family, real.span, "a real server of another address family is ignored");
      return 0;
    }
    if (repeated(real)) {
      add(FindingId::duplicate_real_server, real.span, "this real server is listed twice; the second one is ignored",
          "remove one of the two");
      return 0;
    }
    port(real);
    return real.weight.value_or(server_.weight.value_or(1));
  }

  /// Whether any entry of the service has a different port. A firewall mark has no port and always differs.
  bool is_other_port(std::uint16_t port) const {
    if (by_address_) return port != server_.service.port.value_or(0);
    const auto group = references_.groups.find(server_.service.group);
    return by_mark_ || (group != references_.groups.end() &&
                        std::ranges::any_of(group->second->entries, [=](const GroupEntry &entry) {
                          return entry.kind == Service::Kind::fwmark || entry.port.value_or(0) != port;
                        }));
  }

  void port(const RealServer &real) {
    const auto port = real.service.port.value_or(0);
    const bool is_unused = port != 0 && keeps_port(real.lvs_method, server_.lb_kind) && is_other_port(port);
    if (is_unused && !has_addresses())
      add(FindingId::ignored_setting, real.span,
          "only NAT can change the port; with a firewall mark only the checks use it",
          "give each check a connect_port with this port, and then write port 0 here");
    else if (is_unused)
      add(FindingId::service_conflict, real.span, "only NAT can change the port; the virtual server's is used");
    if (real.uthreshold.value_or(0) != 0 && real.lthreshold.value_or(0) > *real.uthreshold)
      add(FindingId::thresholds, locator_.of(real.span, "lthreshold"),
          "lthreshold is above uthreshold, so the kernel refuses this server",
          "make uthreshold greater than lthreshold");
  }

  const VirtualServer &server_;
  std::uint32_t end_;
  const ServiceReferences &references_;
  const SettingLocator &locator_;
  bool by_address_;
  bool by_mark_;
  std::optional<base::Family> family_;
  std::set<std::pair<base::IpAddress, std::uint16_t>> seen_;
  Diagnostics &diagnostics_;
};

/// Returns the key that identifies a service in IPVS.
std::string key_of(const VirtualServer &server) {
  const auto protocol = std::to_underlying(server.protocol.value_or(Protocol::udp));
  if (server.service.kind == Service::Kind::fwmark)
    return base::format("{} {}", name_of(server.service), static_cast<int>(mark_family(server)));
  return base::format("{} {}", name_of(server.service), protocol);
}

constexpr const char *marking_advice = "set nftables_ipvs in global_defs, and keep fwmark entries out of this group";

void check_range_size(const GroupEntry &entry, Diagnostics &diagnostics) {
  if (entry.kind == Service::Kind::fwmark) return;
  static_assert(max_range_bits == 16, "the message names the number");
  if (!base::same_prefix(entry.first, entry.last, base::full_prefix(entry.first.family()) - max_range_bits))
    diagnostics.add(FindingId::ignored_value, entry.span, "only the first 65,536 addresses of this range are served",
                    marking_advice);
}

void check_service_group(const VirtualServerGroup &group, const GlobalDefs &global, Diagnostics &diagnostics) {
  if (!global.firewall.nftables_ipvs ||
      std::ranges::contains(group.entries, Service::Kind::fwmark, &GroupEntry::kind)) {
    for (const auto &entry : group.entries) check_range_size(entry, diagnostics);
    if (has_too_many_addresses(group.entries))
      diagnostics.add(FindingId::out_of_range, group.span,
                      base::format("virtual_server_group {} has more than {} addresses, and is not served", group.name,
                                   max_group_addresses),
                      marking_advice);
  }
  if (group.entries.empty())
    diagnostics.add(FindingId::empty_group, group.span,
                    base::format("virtual_server_group {} has no entries and is ignored", group.name));
  std::set<std::optional<base::Family>> families;
  for (const auto &entry : group.entries)
    families.insert(entry.kind == Service::Kind::fwmark ? entry.family : entry.first.family());
  if (families.size() == 3)
    diagnostics.add(
        FindingId::service_conflict, group.span,
        base::format("virtual_server_group {} has IPv4 and IPv6 entries, so the family of a mark is not known",
                     group.name),
        "add `inet` or `inet6` to each fwmark: keepalived ignores this group");
}

void check_repeated_services(const Config &config, Diagnostics &diagnostics) {
  std::map<std::string, const VirtualServer *> first;
  for (const auto &server : config.virtual_servers) {
    const auto [entry, added] = first.try_emplace(key_of(server), &server);
    if (added) continue;
    auto &finding =
        diagnostics.add(FindingId::repeated_service, server.span,
                        base::format("virtual_server {} is already defined; the settings of the first one are used",
                                     name_of(server.service)),
                        "put all real servers into one block");
    finding.related.push_back({entry->second->span, "the first one is here"});
  }
}

}  // namespace

void check_services(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics) {
  ServiceReferences references;
  for (const auto &group : config.virtual_server_groups) references.groups.emplace(group.name, &group);
  const auto &servers = config.virtual_servers;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const auto end = i + 1 < servers.size() ? servers[i + 1].span.line : UINT32_MAX;
    ServiceCheck{servers[i], end, references, locator, diagnostics}.run();
  }
  check_repeated_services(config, diagnostics);
  for (const auto &group : config.virtual_server_groups) check_service_group(group, config.global, diagnostics);
}

}  // namespace sempervivum::parser
