/// nftables_ipvs: gives each virtual_server_group a firewall mark for each protocol, and so one IPVS service for each
/// protocol and family. A group that has an fwmark entry is left as it is. Pure.
///
/// The marks are numbered as in keepalived, because connection sync names a persistent service by its mark. They count
/// up in the order of the virtual_server blocks. At a reload a group keeps its mark, and a new one gets the next.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "checkers/plan/plan.hpp"
#include "netlink/mark_table.hpp"

namespace sempervivum::checkers {

/// The keywords of nftables_ipvs, with their defaults.
struct MarkSettings {
  bool enabled = false;
  std::string table;
  std::int32_t priority = 0;
  std::uint32_t first_mark = 0;
  bool counters = false;
};

MarkSettings mark_settings(const parser::Config &config);

/// Remembers the marks of the groups from one plan to the next. Each `plan` is the result of make_plan() for `config`.
class GroupMarks {
 public:
  /// Lets the groups keep the marks that an earlier process has given to their addresses.
  void adopt(const parser::Config &config, const Plan &plan, const netlink::DestinationMarks &found);
  /// Replaces the entries of the groups by marks, and returns the rules that set these. It forgets other groups.
  netlink::MarkRules apply(const parser::Config &config, Plan &plan);

 private:
  /// The name of a group, and a protocol.
  using Use = std::pair<std::string, std::uint16_t>;

  static std::optional<Use> use_of(const parser::Config &config, const ServicePlan &service);
  std::uint32_t take_next(std::uint32_t first, const std::set<std::uint32_t> &taken);

  std::map<Use, std::uint32_t> marks_;
  /// The last mark that was given out, or 0.
  std::uint32_t last_ = 0;
};

/// Returns the key of the IPVS service that receives the packets with this mark.
netlink::IpvsServiceKey marked_service(base::Family family, std::uint32_t mark);

}  // namespace sempervivum::checkers
