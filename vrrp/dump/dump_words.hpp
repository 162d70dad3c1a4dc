/// Words that several dumps use, as keepalived writes them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/script.hpp"
#include "netlink/link.hpp"
#include "parser/model/model.hpp"
#include "vrrp/plan/resources.hpp"
#include "vrrp/plan/tracker_plan.hpp"

namespace sempervivum::vrrp {

/// What is said of an address beside what is planned.
struct AddressMarks {
  /// The interface below the virtual one it is on; empty if there is none.
  std::string_view base{};
  /// Its line says use_vmac.
  bool own_vmac = false;
  std::string_view track_group{};
  /// We have it.
  bool held = false;
  /// Packets to it are dropped (no_accept).
  bool filtered = false;
};
/// `10.0.0.1/24 dev eth0 scope global label eth0:1 set`
std::string dump_words(const PlannedAddress &planned, const AddressMarks &marks);
/// One text for each planned route or rule. keepalived shows an option only if the line gives it, so
/// `lines` are those that were planned, in order; a line that was left out is skipped.
std::vector<std::string> dump_words(const std::vector<PlannedRoute> &planned, const std::vector<parser::Route> &lines);
std::vector<std::string> dump_words(const std::vector<PlannedRule> &planned, const std::vector<parser::Rule> &lines);
/// A single address is written without the length of its prefix.
std::string dump_words(const netlink::Prefix &prefix);
/// bridge, private or vepa.
std::string_view dump_words(const netlink::Ipvlan &ipvlan);

/// Every word in single quotes.
std::string dump_words(const base::Command &command);

/// Those of a tracked process, with blanks between them.
std::string parameters(const ProcessPlan &plan);

/// 1, 0.5, 0.01 …
std::string seconds_in_words(base::Duration duration);

/// The forms of a time of day: 1795433003.141847, followed in parentheses by
enum class StampForm : std::uint8_t {
  fraction_in_time,     ///< Mon Nov 23 11:23:23.141847 2026
  fraction_after_year,  ///< Mon Nov 23 11:23:23 2026.141847
  without_year,         ///< Mon Nov 23 11:23:23.141847
};
/// `when` is in seconds since 1970.
std::string stamp_words(double when, StampForm form);
/// An instant of our clock in seconds since 1970.
double time_of_day(base::Instant instant);

/// Passwords are never shown.
inline constexpr std::string_view masked_password = "********";

}  // namespace sempervivum::vrrp
