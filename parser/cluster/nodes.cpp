#include "parser/cluster/nodes.hpp"

#include <array>
#include <iterator>
#include <ranges>
#include <tuple>
#include <utility>

#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

// One node.

Node::Node(const NodeFile &file, std::uint32_t first_line)
    : name_{file.name}, loaded_{*file.loaded}, first_line_{first_line}, objects_{file.loaded->config} {
  for (const auto &instance : config().instances)
    for (const auto *address : all_addresses(instance)) holders_.emplace(address->prefix.address, &instance);
  for (const auto &script : config().scripts) scripts_.emplace(script.name, &script);
}

const Script *Node::script_named(std::string_view name) const {
  const auto found = scripts_.find(name);
  return found == scripts_.end() ? nullptr : found->second;
}

const VrrpInstance *Node::instance_with_address(const base::IpAddress &address) const {
  const auto found = holders_.find(address);
  return found == holders_.end() ? nullptr : found->second;
}

SourceSpan Node::at(SourceSpan own) const {
  if (own.is_set()) own.line += first_line_;
  return own;
}

SourceSpan Node::at(SourceSpan block, std::string_view keyword) const {
  return at(SettingLocator{loaded_.source}.of(block, keyword));
}

SourceSpan Node::at(std::string_view block, std::string_view keyword, SourceSpan otherwise) const {
  const auto found = SettingLocator{loaded_.source}.anywhere(block, keyword);
  return at(found.is_set() ? found : otherwise);
}

SourceSpan Node::at_weight(const Tracked &tracked) const {
  if (const auto *script = script_named(tracked.name());
      script && tracked.kind == Tracked::Kind::script && !tracked.line->weight)
    return at(script->span, "weight");
  return at(weight_span(tracked, config(), SettingLocator{loaded_.source}));
}

std::string_view Node::written(SourceSpan block, std::string_view keyword) const {
  const auto value = SettingLocator{loaded_.source}.of(block, keyword);
  return value.line == block.line ? std::string_view{} : loaded_.source.text(value);
}

bool Node::is_already_reported(SourceSpan block, std::string_view keyword) const {
  constexpr std::ptrdiff_t max_findings = 50;  // a block with more findings is too broken to compare
  if (!block.is_set() || loaded_.diagnostics.empty()) return false;
  const SettingLocator places{loaded_.source};
  const auto findings = loaded_.diagnostics.findings();
  const auto line_of = [](const Finding &finding) { return finding.span.line; };
  const auto first = std::ranges::upper_bound(findings, block.line, {}, line_of);
  for (auto found = first; found != findings.end() && found - first < max_findings; ++found) {
    const auto inside = found->span.is_set() ? places.keyword_at(block, found->span.line) : std::string_view{};
    if (inside.empty()) return false;
    if (found->meant == keyword || found->about == keyword) return true;
    if (inside == keyword && found->kind().severity == Severity::error) return true;
  }
  return findings.end() - first > max_findings;
}

std::string address_of(const VrrpInstance &instance) {
  const auto addresses = all_addresses(instance);
  return addresses.empty() ? instance.name : addresses.front()->prefix.address.to_string();
}

namespace {

/// The scores of the evidence that two instances are one virtual router.
constexpr int shared_address = 4;
constexpr int shared_router_id = 2;
constexpr int shared_name = 1;

/// Link-local addresses are the same on many networks.
bool identifies_router(const VirtualAddress &address) { return !address.prefix.address.is_link_local(); }

/// Returns the network of the first VIP. It assumes a /24 or /64, because VIPs often have no prefix length.
base::IpAddress network_of(const VrrpInstance &instance) {
  constexpr std::size_t ipv4_bytes = 3;
  constexpr std::size_t ipv6_bytes = 8;
  for (const auto *one : all_addresses(instance))
    if (identifies_router(*one)) {
      const auto &address = one->prefix.address;
      return {address.family(),
              address.bytes().first(address.family() == base::Family::ipv4 ? ipv4_bytes : ipv6_bytes)};
    }
  return base::IpAddress::any(instance.family);
}

/// A key that two instances can share: a VIP alone, or the network, virtual_router_id, name and interface together, as
/// in a copy with different VIPs. A virtual_router_id alone is too common to count.
using Trait = std::tuple<base::IpAddress, unsigned, std::string_view, std::string_view>;

Trait copy_trait(const VrrpInstance &instance) {
  const std::string_view interface = instance.interface ? std::string_view{*instance.interface} : std::string_view{};
  return {network_of(instance), instance.virtual_router_id->value(), instance.name, interface};
}

/// Returns the keys of an instance without VIPs.
std::array<Trait, 3> traits_without_address(const VrrpInstance &instance) {
  const auto [network, id, name, interface] = copy_trait(instance);
  return {Trait{{}, id, name, {}}, Trait{{}, id, {}, interface}, Trait{{}, 0, name, interface}};
}

struct Candidate {
  std::size_t node = 0;
  const VrrpInstance *instance = nullptr;
};

/// For each trait and node, the index of the first candidate that has the trait.
using Sharing = std::map<Trait, std::map<std::size_t, std::size_t>>;

/// The instances of one virtual router, by their node.
using PairedInstances = std::map<std::size_t, const VrrpInstance *>;

class Pairing {
 public:
  explicit Pairing(std::span<const Node> nodes) {
    for (std::size_t node = 0; node < nodes.size(); ++node)
      for (const auto &instance : nodes[node].config().instances)
        if (instance.virtual_router_id) candidates_.push_back({node, &instance});
  }

  std::vector<PairedInstances> routers() {
    score_pairs();
    // Each group has a candidate for some of the nodes; `home` is the group of each candidate.
    std::vector<std::map<std::size_t, std::size_t>> groups;
    std::vector<std::size_t> home;
    for (const auto &candidate : candidates_) {
      home.push_back(groups.size());
      groups.emplace_back().emplace(candidate.node, home.back());
    }
    for (const auto &[left, right] : best_first()) {
      auto &own = groups[home[left]];
      auto &other = groups[home[right]];
      const auto meets = [&](const auto &member) { return own.contains(member.first); };
      if (home[left] == home[right] || std::ranges::any_of(other, meets)) continue;
      const auto kept = home[left];
      for (const auto &[node, candidate] : other) home[candidate] = kept;
      own.merge(other);
    }
    std::vector<PairedInstances> routers;
    for (const auto &group : groups) {
      if (group.empty()) continue;
      auto &router = routers.emplace_back();
      for (const auto &[node, candidate] : group) router.emplace(node, candidates_[candidate].instance);
    }
    return routers;
  }

 private:
  using Pair = std::pair<std::size_t, std::size_t>;

  void score_pairs() {
    Sharing addresses;
    Sharing copies;
    for (std::size_t at = 0; at < candidates_.size(); ++at) {
      const auto &[node, instance] = candidates_[at];
      for (const auto *address : all_addresses(*instance))
        if (identifies_router(*address)) addresses[{address->prefix.address, 0, {}, {}}].emplace(node, at);
      copies[copy_trait(*instance)].emplace(node, at);
    }
    count(addresses, [](const VrrpInstance &, const VrrpInstance &) { return shared_address; });
    count(copies, [](const VrrpInstance &left, const VrrpInstance &right) {
      return left.authentication == right.authentication ? shared_name : 0;
    });
    score_pairs_without_addresses();
    for (auto &[pair, likeness] : likeness_)
      if (candidates_[pair.first].instance->virtual_router_id == candidates_[pair.second].instance->virtual_router_id)
        likeness += shared_router_id;
  }

  /// An instance without VIPs has no known network, so two of virtual_router_id, name and interface must match.
  void score_pairs_without_addresses() {
    Sharing sharing;
    for (std::size_t at = 0; at < candidates_.size(); ++at)
      for (const auto &trait : traits_without_address(*candidates_[at].instance))
        sharing[trait].emplace(candidates_[at].node, at);
    for (std::size_t at = 0; at < candidates_.size(); ++at) {
      const auto &[own_node, instance] = candidates_[at];
      if (!all_addresses(*instance).empty()) continue;
      for (const auto &trait : traits_without_address(*instance))
        for (const auto &[node, other] : sharing[trait])
          if (node != own_node)
            likeness_[{std::min(at, other), std::max(at, other)}] =
                instance->name == candidates_[other].instance->name ? shared_name : 0;
    }
  }

  template <class Likeness>
  void count(const Sharing &sharing, Likeness likeness_of) {
    for (const auto &[trait, holders] : sharing)
      for (auto left = holders.begin(); left != holders.end(); ++left)
        for (auto right = std::next(left); right != holders.end(); ++right) {
          const auto &[one, other] = std::pair{candidates_[left->second].instance, candidates_[right->second].instance};
          const int likeness = one->family == other->family ? likeness_of(*one, *other) : 0;
          if (likeness > 0) likeness_[{left->second, right->second}] += likeness;
        }
  }

  std::vector<Pair> best_first() const {
    std::vector<std::pair<int, Pair>> pairs;
    for (const auto &[pair, likeness] : likeness_) pairs.emplace_back(-likeness, pair);
    std::ranges::sort(pairs);
    return pairs | std::views::values | std::ranges::to<std::vector>();
  }

  std::vector<Candidate> candidates_;
  std::map<Pair, int> likeness_;
};

bool sends_to(const VrrpInstance &one, const VrrpInstance &other) {
  const auto is_other = [&](const UnicastPeer &peer) { return peer.address == *other.unicast_src_ip; };
  return other.unicast_src_ip && std::ranges::any_of(one.unicast_peer, is_other);
}

/// Returns whether the unicast peers of `one` are known to lack `other`.
bool sends_elsewhere(const VrrpInstance &one, const VrrpInstance &other) {
  return !one.unicast_peer.empty() && other.unicast_src_ip && !sends_to(one, other);
}

bool is_mistyped_copy(const PairedInstances &left, const PairedInstances &right) {
  const auto &one = *left.begin()->second;
  const auto &other = *right.begin()->second;
  const auto is_on_left = [&](const auto &member) { return left.contains(member.first); };
  return std::min(left.size(), right.size()) == 1 && std::ranges::none_of(right, is_on_left) &&
         one.authentication == other.authentication && !(sends_elsewhere(one, other) && sends_elsewhere(other, one));
}

DisjointSets nodes_by_router(std::size_t count, const std::vector<PairedInstances> &routers) {
  DisjointSets groups{count};
  for (const auto &router : routers)
    for (const auto &[node, instance] : router) groups.join(router.begin()->first, node);
  return groups;
}

/// Finds for a lone instance the one virtual router that has its virtual_router_id, name and interface, but another
/// network. If several have them, the files are those of different clusters that began with the same example.
/// The two are joined if their nodes share another virtual router or are each other's peers. The rest is returned.
std::vector<PossiblePair> join_mistyped(std::span<const Node> nodes, std::vector<PairedInstances> &routers) {
  const auto groups = nodes_by_router(nodes.size(), routers);
  std::map<Trait, std::vector<PairedInstances *>> namesakes;
  for (auto &router : routers) {
    const auto &instance = *router.begin()->second;
    auto trait = copy_trait(instance);
    std::get<base::IpAddress>(trait) = base::IpAddress::any(instance.family);
    namesakes[trait].push_back(&router);
  }
  std::vector<PossiblePair> possible;
  for (const auto &[trait, alike] : namesakes) {
    if (alike.size() != 2 || !is_mistyped_copy(*alike.front(), *alike.back())) continue;
    const auto [left, one] = *alike.front()->begin();
    const auto [right, other] = *alike.back()->begin();
    if (groups.of(left) == groups.of(right) || (sends_to(*one, *other) && sends_to(*other, *one)))
      alike.front()->merge(*alike.back());
    else
      possible.push_back({{&nodes[left], one}, {&nodes[right], other}});
  }
  std::erase_if(routers, [](const PairedInstances &router) { return router.empty(); });
  return possible;
}

/// Directors without VRRP are matched by their virtual servers.
void join_directors(std::span<const Node> nodes, DisjointSets &groups) {
  std::map<std::pair<base::IpAddress, unsigned>, std::size_t> first;
  for (std::size_t node = 0; node < nodes.size(); ++node)
    for (const auto &server : nodes[node].config().virtual_servers)
      if (server.service.kind == Service::Kind::address)
        groups.join(first.try_emplace({server.service.address, server.service.port.value_or(0)}, node).first->second,
                    node);
}

}  // namespace

std::vector<PossiblePair> find_possible_pairs(std::span<const Node> nodes) {
  auto routers = Pairing{nodes}.routers();
  return join_mistyped(nodes, routers);
}

std::vector<Cluster> find_clusters(std::span<const Node> nodes) {
  auto routers = Pairing{nodes}.routers();
  join_mistyped(nodes, routers);
  auto groups = nodes_by_router(nodes.size(), routers);
  join_directors(nodes, groups);
  std::map<std::size_t, Cluster> clusters;
  for (std::size_t node = 0; node < nodes.size(); ++node) clusters[groups.of(node)].nodes.push_back(&nodes[node]);
  for (const auto &router : routers) {
    auto &members = clusters[groups.of(router.begin()->first)].routers.emplace_back();
    for (const auto &[node, instance] : router) members.push_back({&nodes[node], instance});
  }
  std::vector<Cluster> several;
  for (auto &[first, cluster] : clusters)
    if (cluster.nodes.size() > 1) several.push_back(std::move(cluster));
  return several;
}

}  // namespace sempervivum::parser
