/// The nodes of a cluster while they are compared: their instances, paired, and where everything stands.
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
#include "parser/schema/places.hpp"

namespace sempervivum::parser {

/// One node's configuration within the comparison's source.
class Node {
 public:
  /// `first_line`: where its lines begin there.
  Node(const NodeFile &file, std::uint32_t first_line);

  const std::string &name() const { return name_; }
  const Config &config() const { return loaded_.config; }
  const TrackedObjects &objects() const { return objects_; }
  /// Whether its file has no error: only then what is missing in it is really missing.
  bool is_valid() const { return is_valid_; }
  /// The first instance with this virtual address; null without one.
  const VrrpInstance *holder_of(const base::IpAddress &address) const;
  /// Null if there is no such vrrp_script.
  const Script *script_called(std::string_view name) const;

  /// A place of its own source in that of the comparison.
  SourceSpan at(SourceSpan own) const;
  /// The value of a keyword in a block; the block if it is not there.
  SourceSpan at(SourceSpan block, std::string_view keyword) const;
  /// In the last such block outside any other, like global_defs; `otherwise` if it is not there.
  SourceSpan at(std::string_view block, std::string_view keyword, SourceSpan otherwise) const;
  SourceSpan at_weight(const Tracked &tracked) const;
  /// The value of a keyword in a block as the file has it; empty if it is not there.
  std::string_view written(SourceSpan block, std::string_view keyword) const;

  /// Whether it is said already that something is wrong with this keyword of a block, so that a difference
  /// tells nothing new.
  bool is_explained(SourceSpan block, std::string_view keyword) const;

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
  bool is_explained(std::string_view keyword) const { return node->is_explained(instance->span, keyword); }
  PriorityRange priorities() const { return {*instance, node->objects().of(*instance)}; }
};

/// Its instances, at most one of each node, in the order of the nodes.
using VirtualRouter = std::vector<Member>;

/// Which of some things belong together, by the number of the first of them.
class Groups {
 public:
  explicit Groups(std::size_t count) : first_(count) { std::iota(first_.begin(), first_.end(), std::size_t{0}); }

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

/// Those nodes that belong together, and their instances. Nodes without any relation are left out.
std::vector<Cluster> find_clusters(std::span<const Node> nodes);

/// For messages: the first virtual address, or the instance's name if there is none.
std::string address_of(const VrrpInstance &instance);

/// The item whose value most others have; of several the first.
template <class Items, class Value>
const auto &usual(const Items &items, Value value) {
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

// What is compared, a file each.

/// What makes a node deaf for another one's adverts, so that both become master.
void compare_adverts(const Cluster &cluster, Diagnostics &diagnostics);
/// Who has which address, and who is to have it first.
void compare_addresses(const Cluster &cluster, Diagnostics &diagnostics);
/// Sync groups.
void compare_groups(const Cluster &cluster, Diagnostics &diagnostics);
/// What is tracked, and whether a failure moves anything.
void compare_checks(const Cluster &cluster, Diagnostics &diagnostics);
/// Virtual servers.
void compare_services(const Cluster &cluster, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
