/// The reasons that put an instance into the FAULT state.
///
/// The set is recomputed from the facts whenever one changes and compared with
/// the previous one; nothing is ever counted up or down.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::vrrp {

enum class FaultReason : std::uint8_t {
  interface_missing,
  interface_down,
  no_source_address,
  /// The configured source address is not on this host; the subject is the address.
  source_not_here,
  /// The instance cannot send or receive; the subject names the interface and the error.
  no_socket,
  tracked_interface_down,
  tracked_script_failed,
  no_unicast_peer,
  no_multicast,
  tracked_file,
  tracked_process,
  tracked_bfd_down,
  /// The subject is the operator who started the maintenance.
  maintenance,
  /// auth_hmac has no key to sign with; the subject says why.
  no_key,
};
/// Returns the text of a reason. "{}" marks the position of the subject; without it the subject is appended.
std::string_view to_string(FaultReason reason);

struct Fault {
  FaultReason reason;
  /// The interface or script concerned.
  std::string subject;

  auto operator<=>(const Fault &) const = default;
};

/// Sorted and without duplicates.
using FaultSet = std::vector<Fault>;
/// The text of the event that ends the last fault. The status page looks for it in stored events.
inline constexpr std::string_view no_faults_text = "fault cleared";

/// Returns whether the fault can end without a notification about the interface, so that it must be polled.
bool needs_polling(FaultReason reason);

/// Returns whether the fault prevents sending and receiving adverts, whatever is tracked.
bool blocks_adverts(FaultReason reason);

/// Returns a text such as "interface down (eth0), tracked script failed (chk)".
std::string describe(const FaultSet &faults);

}  // namespace sempervivum::vrrp
