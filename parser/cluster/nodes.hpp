/// The nodes of a cluster during a comparison: their paired instances and source locations.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <numeric>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "parser/check/tracked.hpp"
#include "parser/cluster/cluster.hpp"
#include "parser/schema/setting_locator.hpp"

namespace sempervivum::parser {

/// One node's configuration within the comparison's source.
class Node {
 public:
  /// `first_line` is the index of the node's first line in that source.
  Node(const NodeFile &file, std::uint32_t first_line);

  const std::string &name() const { return name_; }
  const Config &config() const { return loaded_.config; }
  const TrackedObjects &objects() const { return objects_; }
  /// Whether the file has no error. An error can make a configured object appear to be missing.
  bool is_valid() const { return is_valid_; }
  /// The first instance with this virtual address; null without one.
  const VrrpInstance *instance_with_address(const base::IpAddress &address) const;
  /// Null if there is no such vrrp_script.
  const Script *script_named(std::string_view name) const;

  /// Converts a span of the node's source to a span of the comparison's source.
  SourceSpan at(SourceSpan own) const;
  /// Returns the location of a keyword's value in a block, or that of the block if the keyword is absent.
  SourceSpan at(SourceSpan block, std::string_view keyword) const;
  /// The same for the last top-level block of this name, such as global_defs. Returns `otherwise` if it is absent.
  SourceSpan at(std::string_view block, std::string_view keyword, SourceSpan otherwise) const;
  SourceSpan at_weight(const Tracked &tracked) const;
  /// Returns the value of a keyword in a block as written, or an empty string if it is absent.
  std::string_view written(SourceSpan block, std::string_view keyword) const;

  /// Whether the node's own findings already report a problem with this keyword, so that a difference need not be
  /// reported.
  bool is_already_reported(SourceSpan block, std::string_view keyword) const;

 private:
  std::string name_;
  const Loaded &loaded_;
  bool is_valid_ = loaded_.valid();
  std::uint32_t first_line_;
  TrackedObjects objects_;
  std::map<base::IpAddress, const VrrpInstance *> holders_;
  std::map<std::string_view, const Script *> scripts_;
};

/// A virtual router's instance on one node.
struct Member {
  const Node *node = nullptr;
  const VrrpInstance *instance = nullptr;

  const std::string &name() const { return node->name(); }
  SourceSpan at(std::string_view keyword) const { return node->at(instance->span, keyword); }
  bool is_already_reported(std::string_view keyword) const {
    return node->is_already_reported(instance->span, keyword);
  }
  PriorityRange priorities() const { return {*instance, node->objects().of(*instance)}; }
};

/// The instances of one virtual router, at most one per node, in the order of the nodes.
using VirtualRouter = std::vector<Member>;

/// Disjoint sets of indices. Each set is identified by its lowest index.
class DisjointSets {
 public:
  explicit DisjointSets(std::size_t count) : first_(count) { std::iota(first_.begin(), first_.end(), std::size_t{0}); }

  void join(std::size_t left, std::size_t right) {
    const auto [kept, gone] = std::minmax({first_[left], first_[right]});
    std::ranges::replace(first_, std::size_t{gone}, std::size_t{kept});
  }
  std::size_t of(std::size_t thing) const { return first_[thing]; }

 private:
  std::vector<std::size_t> first_;
};

struct Cluster {
  std::vector<const Node *> nodes;  // two or more
  std::vector<VirtualRouter> routers;
};

/// Groups the nodes into clusters and pairs their instances. Unrelated nodes are omitted.
std::vector<Cluster> find_clusters(std::span<const Node> nodes);

/// Two instances that are either one virtual router with a mistyped VIP, or belong to two sites.
struct PossiblePair {
  Member one;
  Member other;
};

/// Returns the instances that find_clusters() leaves apart, because pairing them would be a guess.
std::vector<PossiblePair> find_possible_pairs(std::span<const Node> nodes);

/// For messages: the first virtual address, or the instance's name if there is none.
std::string address_of(const VrrpInstance &instance);

/// Returns the first item with the most common value.
template <class Items, class Value>
const auto &most_common(const Items &items, Value value) {
  const auto *best = &items.front();
  std::size_t most = 0;
  for (const auto &item : items) {
    std::size_t alike = 0;
    for (const auto &other : items) alike += value(other) == value(item) ? 1U : 0U;
    if (alike > most) best = &item;
    most = std::max(most, alike);
  }
  return *best;
}

// The comparisons. Each has its own source file.

/// Settings that make a node miss or reject another's adverts, which causes split brain.
void compare_adverts(const Cluster &cluster, Diagnostics &diagnostics);
/// VIPs and priorities.
void compare_addresses(const Cluster &cluster, Diagnostics &diagnostics);
/// Sync groups.
void compare_groups(const Cluster &cluster, Diagnostics &diagnostics);
/// Tracked objects, and whether their failure causes a failover.
void compare_checks(const Cluster &cluster, Diagnostics &diagnostics);
/// Virtual servers.
void compare_services(const Cluster &cluster, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
