#include "daemon/ctl/doctor/director_watch.hpp"

#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <fstream>
#include <set>
#include <sstream>
#include <thread>
#include <utility>

#include "checkers/plan/group_marks.hpp"
#include "daemon/host/net_namespace.hpp"
#include "netlink/ipvs_reader.hpp"
#include "netlink/monitor.hpp"
#include "netlink/sysctl.hpp"
#include "vrrp/examination/host_facts.hpp"

namespace sempervivum::ctl {
namespace {

constexpr std::chrono::milliseconds min_watch_time{1200};
/// A client repeats its SYN after one and after three seconds, and the kernel updates its counters every two.
constexpr std::chrono::milliseconds handshake_watch_time{3200};

using IpvsVisit = std::optional<daemon::ScopedNamespace>;

std::expected<IpvsVisit, std::string> visit_ipvs_namespace(const std::optional<std::string> &name) {
  if (!name) return IpvsVisit{};
  auto visit = daemon::ScopedNamespace::enter(*name);
  if (!visit) return std::unexpected(visit.error().message());
  return IpvsVisit{std::move(*visit)};
}

/// With nftables_ipvs, the rules in the kernel tell which mark a group has.
checkers::Plan director_plan(const parser::Config &config) {
  auto plan = checkers::make_plan(config, [](const auto &, const auto &) { return std::optional<base::Command>{}; });
  const auto settings = checkers::mark_settings(config);
  if (!settings.enabled) return plan;
  checkers::GroupMarks marks;
  netlink::FilterSocket socket;
  if (const auto found = netlink::read_marks(socket, settings.table)) marks.adopt(config, plan, *found);
  marks.apply(config, plan);
  return plan;
}

/// A route of type local needs no address on an interface. Only the beginning of a large range is looked up.
bool has_local_route(const netlink::DestinationRange &range) {
  constexpr std::size_t max_lookups = 256;
  return std::ranges::any_of(netlink::expand(range, max_lookups),
                             [](const auto &address) { return vrrp::route_to(address).is_local; });
}

/// `host` is null if the interfaces cannot be read.
ExaminedService examined_service(checkers::ServicePlan plan, const parser::Config &config,
                                 const netlink::LinkCache *host) {
  const bool has_address = (host != nullptr && netlink::has_address_in(*host, plan.marked)) ||
                           std::ranges::any_of(plan.addresses(), has_local_route);
  const auto &given = config.virtual_servers[plan.given];
  // A firewall mark without a protocol may stand for any.
  const bool is_udp = given.protocol ? given.protocol == parser::Protocol::udp : !plan.addresses().empty();
  return {std::move(plan), has_address, is_udp};
}

/// Returns the sysctl that keeps the kernel from forwarding the replies that arrive on `link`, or an empty string.
/// IPv4 uses the setting of that interface. IPv6 uses the global one, unless force_forwarding (Linux 6.17) is set.
std::string closed_forwarding_switch(base::Family family, const std::string &link) {
  const auto value_of = [family](const std::string &name, std::string_view setting) {
    return netlink::read_sysctl(netlink::interface_setting(family, name, setting));
  };
  const bool is_off = value_of("all", "forwarding").value_or(1) == 0;
  if (family == base::Family::ipv6)
    return is_off && value_of(link, "force_forwarding").value_or(0) == 0 ? "net.ipv6.conf.all.forwarding" : "";
  if (value_of(link.empty() ? "all" : link, "forwarding").value_or(1) != 0) return {};
  return is_off ? "net.ipv4.ip_forward" : "net/" + netlink::interface_setting(family, link, "forwarding");
}

void add_arp_entries(std::map<base::IpAddress, ServerFacts> &servers) {
  std::ifstream file{"/proc/self/net/arp"};
  for (std::string line; std::getline(file, line);) {
    std::string address;
    std::string skipped;
    std::string hardware;
    std::istringstream{line} >> address >> skipped >> skipped >> hardware;
    if (const auto parsed = base::IpAddress::parse(address); parsed && servers.contains(*parsed))
      servers[*parsed].hardware = hardware;
  }
}

std::map<base::IpAddress, ServerFacts> server_facts(const std::vector<ExaminedService> &services) {
  std::map<base::IpAddress, ServerFacts> servers;
  for (const auto &service : services) {
    for (const auto &server : service.plan.servers) servers.try_emplace(server.destination.key.address);
    if (const auto &sorry = service.plan.sorry) servers.try_emplace(sorry->destination.key.address);
  }
  for (auto &[address, facts] : servers) {
    const auto route = vrrp::route_to(address);
    facts.is_local = route.is_local;
    if (!route.is_local) facts.forwarding_switch = closed_forwarding_switch(address.family(), route.link);
  }
  add_arp_entries(servers);
  return servers;
}

base::SystemResult<IpvsReading> read_ipvs(const std::set<netlink::IpvsServiceKey> &wanted) {
  auto reader = netlink::IpvsReader::open();
  if (!reader) return std::unexpected(reader.error());
  const auto services = reader->services();
  if (!services) return std::unexpected(services.error());
  IpvsReading reading;
  for (const auto &report : *services) {
    if (!wanted.contains(report.service.key)) continue;
    auto destinations = reader->destinations(report.service.key);
    if (!destinations) return std::unexpected(destinations.error());
    reading.services[report.service.key] = std::move(*destinations);
  }
  if (std::ifstream table{"/proc/self/net/ip_vs_conn"}; table) reading.connections = parse_connections(table);
  return reading;
}

}  // namespace

DirectorWatch::DirectorWatch(const parser::Config &config, bool daemon_runs)
    : namespace_{config.process.net_namespace_ipvs} {
  if (config.virtual_servers.empty()) return;
  const auto visit = visit_ipvs_namespace(namespace_);
  boost::asio::io_context io;
  const auto host = netlink::Monitor::open(io);
  for (auto &plan : director_plan(config).services)
    evidence_.services.push_back(examined_service(std::move(plan), config, host ? &host->link_cache() : nullptr));
  if (evidence_.services.empty()) return;
  if (!visit) {
    evidence_.unread = visit.error();
    return;
  }
  evidence_.servers = server_facts(evidence_.services);
  if (!daemon_runs && access("/proc/self/net/ip_vs", F_OK) != 0)
    evidence_.unread = "the module ip_vs is not loaded";
  else if (auto reading = read())
    evidence_.first = std::move(*reading);
  else
    evidence_.unread = reading.error();
  first_read_at_ = base::Clock::now();
}

DirectorEvidence DirectorWatch::finish() && {
  if (evidence_.services.empty() || evidence_.unread) return std::move(evidence_);
  const auto &connections = evidence_.first.connections;
  const bool has_half_open = connections && std::ranges::any_of(*connections, &IpvsConnection::is_half_open);
  std::this_thread::sleep_for(first_read_at_ + (has_half_open ? handshake_watch_time : min_watch_time) -
                              base::Clock::now());
  evidence_.apart = base::Clock::now() - first_read_at_;
  if (auto reading = read()) {
    evidence_.second = std::move(*reading);
  } else {
    evidence_.unread = reading.error();
    evidence_.first = {};
  }
  return std::move(evidence_);
}

std::expected<IpvsReading, std::string> DirectorWatch::read() const {
  const auto visit = visit_ipvs_namespace(namespace_);
  if (!visit) return std::unexpected(visit.error());
  std::set<netlink::IpvsServiceKey> wanted;
  for (const auto &service : evidence_.services)
    for (const auto &entry : service.plan.entries) wanted.insert(entry.key);
  auto reading = read_ipvs(wanted);
  if (reading) return std::move(*reading);
  return std::unexpected(reading.error().message() +
                         (reading.error().code == EPERM ? " (doctor needs root, or CAP_NET_ADMIN)" : ""));
}

}  // namespace sempervivum::ctl
