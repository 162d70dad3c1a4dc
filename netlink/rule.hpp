/// Policy rules as values, and the requests that add and remove them
/// (RTM_NEWRULE, RTM_DELRULE; rtnetlink(7), ip-rule(8)).
#pragma once

#include <linux/fib_rules.h>

#include <cstdint>
#include <optional>
#include <string>

#include "base/address.hpp"
#include "netlink/address.hpp"
#include "netlink/batch.hpp"
#include "netlink/message.hpp"
#include "netlink/route.hpp"

namespace sempervivum::netlink {

enum class RuleAction : std::uint8_t {
  lookup = FR_ACT_TO_TBL,
  go_to = FR_ACT_GOTO,
  nop = FR_ACT_NOP,
  blackhole = FR_ACT_BLACKHOLE,
  unreachable = FR_ACT_UNREACHABLE,
  prohibit = FR_ACT_PROHIBIT,
};

/// A packet matches if its firewall mark equals `value` in the bits of `mask`.
struct Mark {
  std::uint32_t value = 0;
  std::uint32_t mask = 0xffffffff;

  auto operator<=>(const Mark &) const = default;
};

/// Both ends included.
template <class T>
struct Range {
  T first{};
  T last{};

  auto operator<=>(const Range &) const = default;
};
using PortRange = Range<std::uint16_t>;
using UidRange = Range<std::uint32_t>;

/// An unset condition matches every packet.
struct Rule {
  base::Family family = base::Family::ipv4;
  /// Rules with a lower number are evaluated first. Several rules may have the same priority.
  std::uint32_t priority = 0;
  /// "not": the rule applies to packets that do not match its conditions.
  bool inverted = false;

  std::optional<Prefix> source;
  std::optional<Prefix> destination;
  std::uint8_t tos = 0;
  /// Names of interfaces, which need not exist yet.
  std::string input;
  std::string output;
  std::optional<Mark> mark;
  /// The id of the tunnel through which the packet arrived.
  std::uint64_t tunnel = 0;
  std::optional<UidRange> uids;
  /// IPPROTO_*
  std::uint8_t ip_protocol = 0;
  std::optional<PortRange> source_ports;
  std::optional<PortRange> destination_ports;

  RuleAction action = RuleAction::lookup;
  /// For lookup; 0 only with `l3mdev`.
  std::uint32_t table = 0;
  /// Looks up the table of the VRF the packet belongs to.
  bool l3mdev = false;
  /// For go_to: a priority number greater than the rule's own.
  std::uint32_t target = 0;
  /// See NextHop::realms. IPv4 only.
  std::uint32_t realms = 0;
  /// The result of the lookup is rejected if its prefix is at most this long, or if its interface is in this group.
  std::optional<std::uint32_t> suppress_prefix_length;
  std::optional<std::uint32_t> suppress_group;

  /// The protocol that added the rule (Linux 4.17).
  std::uint8_t protocol = keepalived_protocol;

  auto operator<=>(const Rule &) const = default;
};

/// Parses RTM_NEWRULE or RTM_DELRULE. Other messages and non-IP families give ParseError::wrong_type. Unknown
/// conditions are skipped.
Parsed<Rule> parse_rule(const Message &message);

/// Fails with EEXIST if the same rule exists, with any protocol.
void add_rule(Batch &batch, const Rule &rule);

/// Fails with ENOENT if there is no such rule, and with EPERM for the kernel's own rule at priority 0.
void remove_rule(Batch &batch, const Rule &rule);

/// Requests all rules of both families.
void dump_rules(Batch &batch);

}  // namespace sempervivum::netlink
