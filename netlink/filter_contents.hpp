/// What an nftables table contains, read from the kernel's replies or from our own requests, which have the same form.
/// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "netlink/message.hpp"
#include "netlink/packet_filter.hpp"

namespace sempervivum::netlink {

struct FilterContents {
  struct Rule {
    std::string chain;
    /// The kernel's number of the rule, as it has sent it.
    FilterValue handle;
    std::optional<FilterStamp> stamp;
  };

  /// NFT_TABLE_F_*
  std::uint32_t flags = 0;
  /// The kernel's count of the table's chains, sets and other objects.
  std::uint32_t parts = 0;
  std::vector<std::string> chains;
  std::map<std::string, FilterElements> sets;
  std::vector<Rule> rules;
};

/// Records the table, chain, set, elements or rule of an NFT_MSG_NEW* message. Ignores other messages, and tables of
/// other families than ip and ip6.
void add_to_ruleset(FilterRuleset &ruleset, const Message &message);

/// Returns the tables that the requests create.
FilterRuleset ruleset_of(const Batch &requests);

}  // namespace sempervivum::netlink
