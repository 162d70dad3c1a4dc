/// A cache of the kernel's links and addresses that reports changes. Pure.
///
/// The cache takes notifications and dump messages alike, and returns the changes that they cause. A dump between
/// begin_dump() and end_dump() replaces the contents: entries that it lacks are removed, so that observers also learn
/// of changes whose notifications were lost. Malformed messages are counted and change nothing.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <variant>
#include <vector>

#include "netlink/address.hpp"
#include "netlink/link.hpp"
#include "netlink/message.hpp"

namespace sempervivum::netlink {

struct LinkAdded {
  Link link;
};
/// Any change, including a new name or hardware address.
struct LinkChanged {
  Link before;
  Link after;
};
/// Follows an AddressRemoved for each address of the link.
struct LinkRemoved {
  Link link;
};
struct AddressAdded {
  Address address;
};
/// A change of flags (tentative, deprecated …), label, broadcast address or scope. Lifetimes are ignored.
struct AddressChanged {
  Address before;
  Address after;
};
struct AddressRemoved {
  Address address;
};

using Change = std::variant<LinkAdded, LinkChanged, LinkRemoved, AddressAdded, AddressChanged, AddressRemoved>;

/// Returns the added, changed or removed address in its latest state, or nullptr for a change of a link.
const Address *changed_address(const Change &change);
inline bool is_about_addresses(const Change &change) { return changed_address(change) != nullptr; }

/// Whether a link was added, removed or renamed.
bool changes_names(const Change &change);

/// In the order in which they happened.
using Changes = std::vector<Change>;

class LinkCache {
 public:
  /// Applies `message` and appends the resulting changes. Messages about neither links nor addresses are ignored.
  void apply(const Message &message, Changes &changes);

  void begin_dump();
  void end_dump(Changes &changes);

  /// These return nullptr if there is no match. The pointer is valid until the next apply() or end_dump().
  const Link *link(base::InterfaceIndex index) const;
  const Link *link(std::string_view name) const;
  /// Returns the parent of a macvlan or an ipvlan.
  const Link *link_below(const Link &upper) const;
  /// Returns the VRF that the link is enslaved to, or 0.
  base::InterfaceIndex vrf_of(const Link &member) const;
  const Address *address(const AddressKey &key) const;

  /// Whether the link has `address`, with any prefix length, and can use it as a source.
  bool can_send(base::InterfaceIndex link, const base::IpAddress &address) const;

  /// Links are visited in the order of their index, addresses by family and address.
  template <class Visit>
  void for_each_link(Visit &&visit) const {
    for (const auto &[index, known] : links_) visit(known.value);
  }
  template <class Visit>
  void for_each_address(base::InterfaceIndex link, Visit &&visit) const {
    for (auto at = addresses_.lower_bound(first_key(link)); at != addresses_.end() && at->first.link == link; ++at)
      visit(at->second.value);
  }
  /// Returns the first address for which `accept` is true, or nullptr. The first is the one that has been cached
  /// longest or that the kernel listed first. For IPv4 that is the primary address of the interface. For IPv6 it is the
  /// newest one at start-up, which keepalived chooses as its link-local address.
  template <class Accept>
  const Address *first_address(base::InterfaceIndex link, Accept &&accept) const {
    const Known<Address> *first = nullptr;
    for (auto at = addresses_.lower_bound(first_key(link)); at != addresses_.end() && at->first.link == link; ++at)
      if ((first == nullptr || at->second.order < first->order) && accept(at->second.value)) first = &at->second;
    return first == nullptr ? nullptr : &first->value;
  }
  std::size_t link_count() const { return links_.size(); }
  std::size_t address_count() const { return addresses_.size(); }
  /// The number of malformed messages.
  std::uint64_t unreadable() const { return unreadable_; }

 private:
  template <class T>
  struct Known {
    T value;
    std::uint32_t dump = 0;  // the number of the latest dump during or after which it was seen
    std::int64_t order = 0;  // addresses only: lower for those that were listed earlier
  };

  static AddressKey first_key(base::InterfaceIndex link) { return {link, {}, 0, {}}; }
  void set(Link link, Changes &changes);
  void set(Address address, Changes &changes);
  void remove(const Link &link, Changes &changes);
  void remove(const Address &address, Changes &changes);
  void remove_addresses(base::InterfaceIndex link, Changes &changes);

  std::map<base::InterfaceIndex, Known<Link>> links_;
  std::map<AddressKey, Known<Address>> addresses_;
  std::uint32_t dump_ = 0;
  /// The current message is part of a dump.
  bool dumped_ = false;
  std::int64_t order_ = 0;
  std::uint64_t unreadable_ = 0;
};

}  // namespace sempervivum::netlink
