/// Log lines that the processes share. Those marked [k] are copied from keepalived and must not change, because
/// monitoring searches for them.
#pragma once

#include <string_view>

namespace sempervivum::daemon::messages {

using Text = std::string_view;

// Start and stop of the parent.
inline constexpr Text starting = "Starting {}";                                             // [k]
inline constexpr Text running_on = "Running on {}";                                         // [k]
inline constexpr Text command_line = "Command line:{}";                                     // [k]
inline constexpr Text configuration_file = "Configuration file {}";                         // [k]
inline constexpr Text missing_file = "Config files missing '{}'.";                          // [k]
inline constexpr Text already_running = "daemon is already running";                        // [k]
inline constexpr Text nothing_to_run = "Warning - keepalived has no configuration to run";  // [k]
inline constexpr Text startup_complete = "Startup complete";                                // [k]
inline constexpr Text stopping = "Stopping";                                                // [k]
inline constexpr Text stopped = "Stopped {}";                                               // [k]
inline constexpr Text child_stopped = "Stopped";                                            // [k]
inline constexpr Text pid_file_failed = "pidfile_write : Cannot open {} pidfile ({})";      // [k]

// Child processes.
inline constexpr Text starting_child = "Starting {} child process, pid={}";                              // [k]
inline constexpr Text child_killed = "pid {} exited due to signal {} ({})";                              // [k]
inline constexpr Text child_ended = "pid {} exited with status {}";                                      // [k]
inline constexpr Text child_permanent = "pid {} exited with permanent error {}. Terminating";            // [k]
inline constexpr Text child_respawning = "{} child process({}) died: Respawning";                        // [k]
inline constexpr Text child_exiting = "{} child process({}) died: Exiting";                              // [k]
inline constexpr Text child_delayed = "Restart of {} process delayed {} seconds to limit respawn rate";  // [k]
inline constexpr Text child_not_started = "Cannot start the {} child process, trying again: {}";
inline constexpr Text not_taken_over = "Process {} could not hand over: starting without its state";
inline constexpr Text child_hangs = "{} child process({}) has not answered for {} s: killed";

// Reload.
inline constexpr Text reloading = "Reloading ...";                         // [k] parent
inline constexpr Text child_reloading = "Reloading";                       // [k] child
inline constexpr Text reload_complete = "Reload complete";                 // [k]
inline constexpr Text validation_failed = "New config failed validation";  // [k]
inline constexpr Text validation_log = ", see {} for details";             // [k] follows it
inline constexpr Text reload_failed = "Reload failed: {}; the running configuration stays";
inline constexpr Text reload_delayed = "The reload is delayed and will be tried again: {}";
inline constexpr Text reload_scheduled = "Scheduling reload for {}";                      // [k]
inline constexpr Text reload_moved = "Reload time updated from {} to {}";                 // [k]
inline constexpr Text reload_unscheduled = "Cancelling reload scheduled for {}";          // [k]
inline constexpr Text reload_time_bad = "Invalid reload time '{}' specified - ignoring";  // [k]
inline constexpr Text reload_time_past = "Reload date/time is in the past - ignoring";    // [k]
inline constexpr Text reload_time_unwatched = "Cannot watch reload_time_file {}: {}";
inline constexpr Text reload_time_unread = "Cannot read reload_time_file {}: {}";
inline constexpr Text reload_time_not_removed = "Cannot remove reload_time_file {}: {}";

// Operators' commands.
inline constexpr Text command_received = "{} asked for by user {} (login {}, process {})";

// SNMP.
inline constexpr Text snmp_needs_restart = "SNMP: the enabled MIBs and the socket can only be changed by a restart";

// Dumps.
inline constexpr Text printing_bfd = "Printing BFD data for process({}) on signal";                         // [k]
inline constexpr Text bfd_event = "Received BFD event: instance {} is in state {} (delivered in {} usec)";  // [k] -D
inline constexpr Text printing_checkers = "Printing checker data for process({}) on signal";                // [k]
inline constexpr Text printing_data = "Printing VRRP data for process({}) on signal";                       // [k]
inline constexpr Text printing_statistics = "Printing VRRP stats for process({}) on signal";                // [k]
inline constexpr Text printing_json = "Printing VRRP as json for process({}) on signal";                    // [k]
inline constexpr Text printing_parent = "Printing parent data for process({}) on signal";                   // [k]

// IPVS connection synchronisation.
inline constexpr Text sync_failed = "IPVS: lvs_sync_daemon: {}";

// FIFOs and mails.
inline constexpr Text mail_connected = "Remote SMTP server [{}]:{} connected.";  // [k] -D
inline constexpr Text mail_sent = "SMTP alert successfully sent.";               // [k] -D

// Configurations that cannot run on this host.
inline constexpr Text cannot_run = "Cannot run: {}";
inline constexpr Text no_such_interface = "interface {} of vrrp_instance {} does not exist";

// Script security.
inline constexpr Text script_inaccessible = "Script {} cannot be accessed - {}";         // [k]
inline constexpr Text script_not_in_path = "Cannot find script {} in path - disabling";  // [k]
inline constexpr Text script_by_path =
    "WARNING - script `{}` resolved by path search to `{}`. Please specify full path.";  // [k]
inline constexpr Text script_not_executable =
    "WARNING - script '{}' is not executable for uid:gid {}:{} - disabling.";                             // [k]
inline constexpr Text script_without_shebang = "Please add a #! shebang to script {}";                    // [k]
inline constexpr Text script_exec_failed = "Error exec-ing command '{}', error {}: {}";                   // [k]
inline constexpr Text script_unsafe = "Unsafe permissions found for script '{}'.";                        // [k]
inline constexpr Text script_unsafe_disabled = "Unsafe permissions found for script '{}' - disabling.";   // [k]
inline constexpr Text script_identity_unknown = "Unable to set uid/gid for script '{}'";                  // [k]
inline constexpr Text script_user_unknown = "Error setting global script uid/gid";                        // [k]
inline constexpr Text default_user_refused = "Unable to set default user keepalived_script for script";   // [k]
inline constexpr Text misc_script_not_found = "Disabling misc script {} since not found/accessible";      // [k]
inline constexpr Text misc_script_insecure = "Disabling misc script {} due to insecure";                  // [k]
inline constexpr Text misc_script_no_user = "Unable to set default user for misc script {} - removing";   // [k]
inline constexpr Text track_script_not_found = "Disabling track script {} since not found/accessible";    // [k]
inline constexpr Text track_script_insecure = "Disabling track script {} due to insecure";                // [k]
inline constexpr Text track_script_no_user = "Unable to set default user for vrrp script {} - removing";  // [k]
inline constexpr Text default_user_missing = "Script user 'keepalived_script' does not exist";            // [k]
inline constexpr Text security_violation =
    "SECURITY VIOLATION - scripts are being executed but script_security not enabled.";  // [k]
inline constexpr Text security_violation_insecure = " There are insecure scripts.";      // [k]

}  // namespace sempervivum::daemon::messages
