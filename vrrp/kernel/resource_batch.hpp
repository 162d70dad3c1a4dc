/// A netlink batch that removes and adds resources. It can map a failed request back to its resource.
///
/// Removals come first, in keepalived's order: rules, routes, addresses. Additions follow: addresses, routes, rules.
#pragma once

#include <string>
#include <utility>

#include "netlink/batch.hpp"
#include "vrrp/plan/resources.hpp"

namespace sempervivum::vrrp {

class ResourceBatch {
 public:
  ResourceBatch(const SharedResources &removed, const SharedResources &added);

  netlink::Batch batch;

  struct Subject {
    bool adding = false;
    ResourceKey key;
    /// The describe() text of the resource.
    std::string text;
    /// The netlink message type, such as RTM_NEWADDR.
    std::string message;
    /// The error means that there was nothing to do: the added resource exists, or the removed one does not.
    bool harmless = false;
  };
  /// Describes the requests, and outlives the batch. at() describes request `index`, which failed with errno `code`.
  class Subjects {
   public:
    Subjects(SharedResources removed, SharedResources added) : removed_{std::move(removed)}, added_{std::move(added)} {}
    Subject at(std::size_t index, int code) const;
    /// Returns the resource that request `index` removes, or none if the request adds one.
    Resources removed_by(std::size_t index) const;
    const Resources &removed() const { return contents(removed_); }
    const SharedResources &shared_removed() const { return removed_; }
    const Resources &added() const { return contents(added_); }

   private:
    SharedResources removed_;
    SharedResources added_;
  };
  const Subjects &subjects() const { return subjects_; }

 private:
  Subjects subjects_;
};

}  // namespace sempervivum::vrrp
