/// Formatting that several dumps share. The formats are keepalived's.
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

/// What a dump shows about an address in addition to its plan.
struct AddressMarks {
  /// The base interface, if the address is on a virtual link; otherwise empty.
  std::string_view base{};
  /// The address line has use_vmac.
  bool own_vmac = false;
  std::string_view track_group{};
  /// This node has the address set.
  bool held = false;
  /// Packets to it are dropped (no_accept).
  bool filtered = false;
};
/// Returns a text such as `10.0.0.1/24 dev eth0 scope global label eth0:1 set`.
std::string dump_text(const PlannedAddress &planned, const AddressMarks &marks);
/// Returns one text for each planned route or rule. keepalived shows an option only if it is configured, so `lines` are
/// the configuration lines, in order. Lines that the plan left out are skipped.
std::vector<std::string> dump_text(const std::vector<PlannedRoute> &planned, const std::vector<parser::Route> &lines);
std::vector<std::string> dump_text(const std::vector<PlannedRule> &planned, const std::vector<parser::Rule> &lines);
/// A host address is written without its prefix length.
std::string dump_text(const netlink::Prefix &prefix);
/// Returns bridge, private or vepa.
std::string_view dump_text(const netlink::Ipvlan &ipvlan);

/// Puts each argument in single quotes.
std::string dump_text(const base::Command &command);

/// Returns the parameters of a tracked process, separated by blanks.
std::string parameters(const ProcessPlan &plan);

/// Returns the seconds in their shortest form: 1, 0.5, 0.01.
std::string seconds_text(base::Duration duration);

/// The formats of a time stamp. Each starts with seconds, such as 1795433003.141847, and has this in parentheses:
enum class StampForm : std::uint8_t {
  fraction_in_time,     ///< Mon Nov 23 11:23:23.141847 2026
  fraction_after_year,  ///< Mon Nov 23 11:23:23 2026.141847
  without_year,         ///< Mon Nov 23 11:23:23.141847
};
/// `when` is in seconds since 1970.
std::string stamp_text(double when, StampForm form);

/// Passwords are never shown.
inline constexpr std::string_view masked_password = "********";

}  // namespace sempervivum::vrrp
