/// The state that one VRRP process passes to its successor at a handover (option --handover).
///
/// Both processes run the same configuration and share steady_clock. The state consists of the routers, their
/// unsent announcements, the last results of the trackers, and the original values of the sysctls. Addresses, routes,
/// virtual links and packet filter rules stay in the kernel, where the successor finds them.
///
/// The format is a sequence of NUL-terminated text fields, the first of which is the version. Another version or an
/// incomplete text is rejected. A reader ignores everything from the first unknown record on. The instances come first,
/// so that it still knows each VIP that the predecessor leaves on the host.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/strong.hpp"
#include "vrrp/announce/unsent_announcements.hpp"
#include "vrrp/driver/tracking.hpp"
#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

struct HandoverState {
  struct Instance {
    std::string name;
    base::Vrid vrid;
    RouterState memory;
    /// The sequence number of the authentication header.
    std::uint32_t sequence = 0;
    UnsentAnnouncements unsent{};
    /// When the state was entered, since 1970. It is zero if that is unknown.
    std::chrono::microseconds entered{};
  };

  std::vector<Instance> instances;
  /// The states of the sync groups.
  std::map<std::string, State> groups;
  std::map<std::string, Verdict> scripts;
  /// The original value of each sysctl that we have changed, by its path below /proc/sys/net.
  std::map<std::string, std::int64_t> settings;

  /// Whether BFD sessions were up.
  std::map<std::string, bool> sessions{};
  /// The scripts that are still on probation (base/probation.hpp).
  std::set<std::string> scripts_on_probation{};
  /// The scripts whose verdict is that of a command that a reload has replaced.
  std::set<std::string> scripts_inheriting{};

  const Instance *find(std::string_view name, base::Vrid vrid) const;
};

std::string encode(const HandoverState &handover_state);
std::optional<HandoverState> decode_handover_state(std::string_view text);

}  // namespace sempervivum::vrrp
