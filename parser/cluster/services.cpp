// Compares a virtual server across directors. Clients should reach the same real servers through each of them.

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "base/format.hpp"
#include "parser/cluster/nodes.hpp"

namespace sempervivum::parser {

namespace {

std::string with_port(const base::IpAddress &address, std::optional<std::uint16_t> port) {
  const bool bracketed = address.family() == base::Family::ipv6 && port.value_or(0) != 0;
  const auto text = bracketed ? base::format("[{}]", address.to_string()) : address.to_string();
  return port.value_or(0) == 0 ? text : base::format("{}:{}", text, *port);
}

/// Returns the key that identifies the service in IPVS, as text.
std::string name_of_service(const VirtualServer &server) {
  constexpr std::array<std::string_view, 3> protocols{"tcp", "udp", "sctp"};
  if (server.service.kind == Service::Kind::fwmark) return base::format("fwmark {}", server.service.fwmark);
  if (server.service.kind == Service::Kind::group) return "group " + server.service.group;
  const auto protocol = protocols[std::to_underlying(server.protocol.value_or(Protocol::udp))];
  return base::format("{} {}", with_port(server.service.address, server.service.port), protocol);
}

/// A virtual server on one director.
struct Director {
  const Node *node = nullptr;
  const VirtualServer *server = nullptr;

  SourceSpan at(std::string_view keyword) const { return node->at(server->span, keyword); }
  bool is_already_reported(std::string_view keyword) const { return node->is_already_reported(server->span, keyword); }
  std::set<std::string> real_servers() const {
    std::set<std::string> names;
    for (const auto &real : server->real_server)
      names.insert(with_port(real.service.address, real.service.port ? real.service.port : server->service.port));
    return names;
  }
  /// Whether the service has one real server, and runs a script when that fails.
  bool watches_one_server() const {
    return server->real_server.size() == 1 && (server->real_server.front().notify_down || server->quorum_down);
  }
  unsigned scheduler() const { return std::to_underlying(server->lb_algo.value_or(Scheduler::wlc)); }
  unsigned method() const { return std::to_underlying(server->lb_kind.value_or(ForwardingMethod{}).kind); }
  unsigned persistence() const { return server->persistence_timeout.value_or(0); }
};

using Directors = std::vector<Director>;

class ServiceComparison {
 public:
  ServiceComparison(std::string name, const Directors &directors, Diagnostics &diagnostics)
      : name_{std::move(name)}, directors_{directors}, diagnostics_{diagnostics} {}

  void run() {
    real_servers();
    differing("lb_algo", &Director::scheduler, "connections are distributed differently after a failover");
    differing("lb_kind", &Director::method,
              "real servers that are set up for one forwarding method do not work with the other");
    differing("persistence_timeout", &Director::persistence,
              "a returning client may get a different real server there");
  }

 private:
  Finding &add(SourceSpan place, std::string_view message, std::string help) {
    return diagnostics_.add(FindingId::service_differs, place, base::format("virtual_server {}: {}", name_, message),
                            std::move(help));
  }

  void differing(std::string_view keyword, unsigned (Director::*value)() const, std::string_view effect) {
    const auto value_of = [value](const Director &director) { return (director.*value)(); };
    const auto &other = most_common(directors_, value_of);
    for (const auto &director : directors_) {
      if (value_of(director) == value_of(other) || director.is_already_reported(keyword) ||
          other.is_already_reported(keyword))
        continue;
      const auto own = director.node->written(director.server->span, keyword);
      const auto theirs = other.node->written(other.server->span, keyword);
      const auto what = own.empty() || theirs.empty()
                            ? base::format("{} differs from that on {}", keyword, other.node->name())
                            : base::format("{} {}, but {} on {}", keyword, own, theirs, other.node->name());
      add(director.at(keyword), base::format("{}: {}", what, effect), "use the same on all nodes")
          .related.push_back({other.at(keyword), base::format("{}'s is here", other.node->name())});
    }
  }

  void real_servers() {
    // Each node of a database pair lists only itself, and its script gives up the VIP.
    if (std::ranges::all_of(directors_, &Director::watches_one_server)) return;
    const auto value_of = [](const Director &director) { return director.real_servers(); };
    const auto &other = most_common(directors_, value_of);
    for (const auto &director : directors_)
      if (value_of(director) != value_of(other) && !director.is_already_reported("real_server") &&
          !other.is_already_reported("real_server"))
        sets(director, other);
  }

  static std::string list_of_servers(const std::set<std::string> &all, const std::set<std::string> &others) {
    constexpr std::size_t shown = 3;
    std::vector<std::string> rest;
    std::ranges::set_difference(all, others, std::back_inserter(rest));
    auto text = base::join(rest | std::views::take(shown), ", ");
    return rest.size() > shown ? text + base::format(" and {} more", rest.size() - shown) : text;
  }

  void sets(const Director &director, const Director &other) {
    const auto missing = list_of_servers(other.real_servers(), director.real_servers());
    const auto more = list_of_servers(director.real_servers(), other.real_servers());
    std::string message;
    if (!missing.empty()) message = base::format("{} only on {}", missing, other.node->name());
    if (!more.empty())
      message += (message.empty() ? "" : ", ") + base::format("{} only on {}", more, director.node->name());
    const bool may_be_local = director.server->real_server.size() == 1 && other.server->real_server.size() == 1;
    add(director.node->at(director.server->span), message + ": after a failover clients reach different real servers",
        may_be_local ? "correct the address, unless each node is meant to have a server of its own"
                     : "give all nodes the same real servers")
        .related.push_back({other.node->at(other.server->span), base::format("{}'s are here", other.node->name())});
  }

  std::string name_;
  const Directors &directors_;
  Diagnostics &diagnostics_;
};

void report_missing_service(const Cluster &cluster, const std::string &name, const Director &only,
                            Diagnostics &diagnostics) {
  for (const auto *node : cluster.nodes) {
    const bool asked = node != only.node && node->is_valid() && only.server->service.kind == Service::Kind::address;
    const auto *holder = asked ? node->instance_with_address(only.server->service.address) : nullptr;
    if (!holder) continue;
    diagnostics
        .add(FindingId::service_missing, only.node->at(only.server->span),
             base::format("virtual_server {} is only on {}: while {} is master, nothing is forwarded", name,
                          only.node->name(), node->name()),
             base::format("put it into {}'s file too", node->name()))
        .related.push_back({node->at(holder->span), base::format("{} has the address here", node->name())});
    return;
  }
}

}  // namespace

void compare_services(const Cluster &cluster, Diagnostics &diagnostics) {
  std::map<std::string, Directors> services;
  for (const auto *node : cluster.nodes)
    for (const auto &server : node->config().virtual_servers) {
      auto &directors = services[name_of_service(server)];
      if (directors.empty() || directors.back().node != node) directors.push_back({node, &server});
    }
  for (const auto &[name, directors] : services)
    if (directors.size() > 1)
      ServiceComparison{name, directors, diagnostics}.run();
    else
      report_missing_service(cluster, name, directors.front(), diagnostics);
}

}  // namespace sempervivum::parser
