/// What one VRRP process leaves to the next at a handover (option --handover).
///
/// Both run the same configuration, and steady_clock is the same in both: what is
/// left is the state of the routers, what the trackers said last, and which kernel
/// settings have to be put back one day. Addresses, routes, virtual links and
/// packet filters stay in the kernel, where the heir finds them.
///
/// On the wire it is text: fields that end in NUL, the first of which names the
/// version. Another version, or anything that is not whole, is no handover state. What comes
/// after a record that a reader does not know is passed over: so what is added to the
/// format follows all that was there before, and an heir of either age understands.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/strong.hpp"
#include "vrrp/protocol/router.hpp"
#include "vrrp/protocol/tracking.hpp"

namespace sempervivum::vrrp {

struct HandoverState {
  struct Instance {
    std::string name;
    base::Vrid vrid;
    RouterState memory;
    /// Of the authentication header.
    std::uint32_t sequence = 0;
  };

  std::vector<Instance> instances;
  /// Of sync groups.
  std::map<std::string, State> groups;
  std::map<std::string, Verdict> scripts;
  /// By path below /proc/sys/net: what each was before we set it.
  std::map<std::string, std::int64_t> settings;

  /// Whether BFD sessions were up.
  std::map<std::string, bool> sessions{};

  const Instance *find(std::string_view name, base::Vrid vrid) const;
};

std::string encode(const HandoverState &handover_state);
std::optional<HandoverState> decode_handover_state(std::string_view text);

}  // namespace sempervivum::vrrp
