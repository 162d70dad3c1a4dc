/// The reasons that put an instance into the FAULT state.
///
/// The set is recomputed from the facts whenever one changes and compared with
/// the previous one; nothing is ever counted up or down.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/describe.hpp"

namespace sempervivum::vrrp {

/// The names are JSON values.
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
  /// Stands for a reason of a later release, in a record that keepalivedctl reads.
  other,
};
BOOST_DESCRIBE_ENUM(FaultReason, interface_missing, interface_down, no_source_address, source_not_here, no_socket,
                    tracked_interface_down, tracked_script_failed, no_unicast_peer, no_multicast, tracked_file,
                    tracked_process, tracked_bfd_down, maintenance, no_key, other)

struct Fault {
  FaultReason reason = FaultReason::other;
  /// The interface or script concerned.
  std::string subject{};

  auto operator<=>(const Fault &) const = default;
};
BOOST_DESCRIBE_STRUCT(Fault, (), (reason, subject))

/// Sorted and without duplicates.
using FaultSet = std::vector<Fault>;

/// Returns whether the fault can end without a notification about the interface, so that it must be polled.
bool needs_polling(FaultReason reason);

/// Returns whether the fault prevents sending and receiving adverts, whatever is tracked.
bool blocks_adverts(FaultReason reason);

/// Returns the text of a fault without its subject, such as "interface down".
std::string describe(FaultReason reason);
/// Returns a text such as "interface down (eth0), tracked script failed (chk)".
std::string describe(const FaultSet &faults);

}  // namespace sempervivum::vrrp
