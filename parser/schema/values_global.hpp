/// Values of global_defs that no other block has.
#pragma once

#include <fmt/format.h>

#include <string>

#include "parser/schema/tables.hpp"

namespace sempervivum::parser {

/// umask: a number in C notation up to 0777, or names of bits with bars between
/// them: "IRUSR|IWUSR". Both take a GlobalDefs.
bool read_mask(void *object, Arguments &arguments, Reading &reading);
bool write_mask(const void *object, const Keyword &keyword, std::string &out);

/// include_check: words it does not know are reported and left out.
bool read_include_checks(void *object, Arguments &arguments, Reading &reading);

/// Reports a setting of iptables, in whose place nftables is used.
void report_iptables(const Arguments &arguments, Reading &reading);

/// A setting of iptables: reported, and read into that member of FirewallSettings.
template <auto Member>
inline constexpr Binding by_nftables{[](void *object, Arguments &arguments, Reading &reading) {
                                       report_iptables(arguments, reading);
                                       return member<&GlobalDefs::firewall, Member>.read(object, arguments, reading);
                                     },
                                     member<&GlobalDefs::firewall, Member>.write};

/// For checked<>.
template <base::Family Family>
Fault other_than_multicast(const base::IpAddress &group, std::string_view written) {
  if (group.is_multicast() && group.family() == Family) return {};
  return {fmt::format("{} is not an {} multicast address", written, Family == base::Family::ipv4 ? "IPv4" : "IPv6")};
}

/// No time between packets is the default, of which the incumbent wants to hear nothing.
template <auto Member>
inline constexpr Binding spacing{[](void *object, Arguments &arguments, Reading &reading) {
                                   const auto *word = arguments.peek();
                                   if (!word || word->text != "0")
                                     return member<&GlobalDefs::garp, Member>.read(object, arguments, reading);
                                   arguments.take();
                                   reading.complain(FindingId::default_value, word->span,
                                                    fmt::format("0 is what `{}` is without this line", reading.name()),
                                                    "remove the line: keepalived complains of it");
                                   member_of<&GlobalDefs::garp, Member>(object).reset();
                                   return true;
                                 },
                                 [](const void *object, const Keyword &row, std::string &out) {
                                   const auto &given = member_of<&GlobalDefs::garp, Member>(object);
                                   return given && given->count() > 0 && write_value(*given, row.takes, out);
                                 }};

}  // namespace sempervivum::parser
