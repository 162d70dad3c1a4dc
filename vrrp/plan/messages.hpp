/// Log lines of the VRRP process. Those marked [k] are keepalived's and must not change, because monitoring searches
/// for them. The others are logged from several places.
#pragma once

#include <string_view>

namespace sempervivum::vrrp::messages {

using Text = std::string_view;

// State of an instance.
inline constexpr Text entering_state = "({}) Entering {} STATE";                           // [k]
inline constexpr Text entering_init = "({}) Entering {} STATE (init)";                     // [k]
inline constexpr Text master_down = "({}) Receive advertisement timeout";                  // [k]
inline constexpr Text setting_vips = "({}) setting VIPs.";                                 // [k] -D
inline constexpr Text removing_vips = "({}) removing VIPs.";                               // [k] -D
inline constexpr Text sent_zero = "({}) sent 0 priority";                                  // [k]
inline constexpr Text priority_change = "({}) Changing effective priority from {} to {}";  // [k]
inline constexpr Text decision = "({}) {}";

// Adverts.
inline constexpr Text higher_priority = "({}) Master received advert from {} with higher priority {}, ours {}";  // [k]
inline constexpr Text higher_address =
    "({}) Master received advert from {} with same priority {} but higher IP address than ours";  // [k]
inline constexpr Text lower_priority_kept =
    "({}) Received advert from {} with lower priority {}, ours {}, forcing new election";  // [k]
inline constexpr Text lower_address_kept =
    "({}) Received advert from {} with same priority {} but lower IP address than ours, forcing new election";  // [k]
inline constexpr Text lower_priority_discarded =
    "({}) received lower priority ({}) advert from {} - discarding";                      // [k]
inline constexpr Text backup_resigned = "({}) Backup received priority 0 advertisement";  // [k]
inline constexpr Text master_resigned = "({}) Master received priority 0 message";        // [k]

// Announcements.
inline constexpr Text garp_burst = "({}) Sending/queueing gratuitous ARPs on {} for {}";              // [k] -D
inline constexpr Text na_burst = "({}) Sending/queueing Unsolicited Neighbour Adverts on {} for {}";  // [k] -D
inline constexpr Text garp_sent = "Sending gratuitous ARP on {} for {}";                              // [k] -D
inline constexpr Text na_sent = "Sending unsolicited Neighbour Advert on {} for {}";                  // [k] -D
inline constexpr Text source_announced = "{}: sending gratuitous {} for {}";                          // [k] -D

// Routes, rules and other resources of a master.
inline constexpr Text setting_routes = "({}) setting Virtual Routes";    // [k] -D
inline constexpr Text removing_routes = "({}) removing Virtual Routes";  // [k] -D
inline constexpr Text setting_rules = "({}) setting Virtual Rules";      // [k] -D
inline constexpr Text removing_rules = "({}) removing Virtual Rules";    // [k] -D
/// The text before the parenthesis is keepalived's.
inline constexpr Text netlink_error = "Netlink: error: {}({}), type={} ({}) cannot {} {}{}";
inline constexpr Text static_restored = "Restoring deleted static {}";  // [k]
inline constexpr Text setting_failed = "Cannot {}";
inline constexpr Text left_removed = "Removing {}, left over from an earlier run";

// Virtual links.
inline constexpr Text vmac_made = "({}): Success creating VMAC interface {}";    // [k]
inline constexpr Text vmac_removed = "({}) Success removing VMAC interface {}";  // [k]

// Packet filter.
inline constexpr Text firewall_chosen =
    "use_vmac or no_accept/strict specified, but no firewall configured - using nftables";  // [k]

// Interfaces.
inline constexpr Text link_down = "Netlink reports {} down";                           // [k]
inline constexpr Text link_up = "Netlink reports {} up";                               // [k]
inline constexpr Text link_gone = "Interface {} deleted";                              // [k]
inline constexpr Text address_assigned = "Assigned address {} for interface {}";       // [k] -D
inline constexpr Text address_deassigned = "Deassigned address {} from interface {}";  // [k] -D

// Sync groups.
inline constexpr Text group_syncing = "VRRP_Group({}) Syncing instances to {} state";  // [k]

// Trackers.
inline constexpr Text track_ignored = "({}) ignoring tracked {} {} with weights due to {}";    // [k]
inline constexpr Text track_unweighted = "({}) ignoring weight from tracked {} {} due to {}";  // [k]

// Scripts.
inline constexpr Text script_verdict = "VRRP_Script({}) {}";                                              // [k]
inline constexpr Text script_status = "Script `{}` now returning {}";                                     // [k]
inline constexpr Text script_skipped = "Track script {} is already running, expect idle - skipping run";  // [k]
inline constexpr Text script_carried_ok = "VRRP_Script({}) considered successful on reload";              // [k]
inline constexpr Text script_carried_failed = "VRRP_Script({}) considered unsuccessful on reload";        // [k]

// Other trackers.
inline constexpr Text processes_unheard = "Cannot {}; looking at all processes every {} s for tracked ones";
inline constexpr Text tracked_bfd = "VRRP_Instance({}) Tracked BFD instance {} is {}";  // [k]

}  // namespace sempervivum::vrrp::messages
