/// Values of global_defs that no other block has.
#pragma once

#include <string>

#include "base/format.hpp"
#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

/// umask: a number in C notation up to 0777, or bit names separated by bars: "IRUSR|IWUSR". `object` is a GlobalDefs.
bool read_mask(void *object, Arguments &arguments, ReadContext &reading);
bool write_mask(const void *object, const Keyword &keyword, std::string &out);

/// include_check: unknown words are reported and dropped.
bool read_include_checks(void *object, Arguments &arguments, ReadContext &reading);

/// Reports that nftables is used instead of an iptables setting.
void report_iptables(const Arguments &arguments, ReadContext &reading);

/// Binds an iptables keyword to `Member` of FirewallSettings. Reading it also reports that nftables is used instead.
template <auto Member>
inline constexpr Binding iptables_setting{[](void *object, Arguments &arguments, ReadContext &reading) {
                                            report_iptables(arguments, reading);
                                            return member<&GlobalDefs::firewall, Member>.read(object, arguments,
                                                                                              reading);
                                          },
                                          member<&GlobalDefs::firewall, Member>.write};

/// A validator for checked<>.
template <base::Family Family>
ValueError validate_multicast(const base::IpAddress &group, std::string_view written) {
  if (group.is_multicast() && group.family() == Family) return {};
  return {base::format("{} is not an {} multicast address", written, Family == base::Family::ipv4 ? "IPv4" : "IPv6")};
}

/// Reads the interval between GARPs or neighbour advertisements. An explicit 0 is the default, and is reported because
/// keepalived complains about it.
template <auto Member>
inline constexpr Binding garp_interval_binding{
    [](void *object, Arguments &arguments, ReadContext &reading) {
      const auto *word = arguments.peek();
      if (!word || word->text != "0") return member<&GlobalDefs::garp, Member>.read(object, arguments, reading);
      arguments.take();
      report_default_value(*word, reading);
      member_of<&GlobalDefs::garp, Member>(object).reset();
      return true;
    },
    [](const void *object, const Keyword &row, std::string &out) {
      const auto &given = member_of<&GlobalDefs::garp, Member>(object);
      return given && given->count() > 0 && write_value(*given, row.takes, out);
    }};

}  // namespace sempervivum::parser
