/// The last step of loading: fills in defaults and removes invalid settings.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "parser/model/model.hpp"

namespace sempervivum::parser {

/// The highest priority of a node that does not own the addresses.
inline constexpr base::Priority largest_priority{254};
/// The largest weight that every kind of tracker accepts.
inline constexpr int largest_weight = 253;

/// Returns the address family of the instance's first VIP, or else of its source addresses and peers.
base::Family deduced_family(const VrrpInstance &instance);
/// The family of a firewall mark is ip_family, or else that of the first real server.
base::Family mark_family(const VirtualServer &server);

/// Returns the configured version. The default is 3 for IPv6, otherwise the global version. In strict mode IPv6 always
/// uses 3.
VrrpVersion deduced_version(const Config &config, const VrrpInstance &instance);

/// Rounds advert_int to what the version supports: whole seconds 1..255, or centiseconds up to 40.95 s.
base::Duration rounded_interval(base::Duration interval, VrrpVersion version);

/// Whether an instance is in strict mode.
bool is_strict(const Config &config, const VrrpInstance &instance);

/// Returns for each bfd_instance why it is invalid or conflicts with an earlier one; nullopt if it can run.
std::vector<std::optional<std::string>> bfd_session_errors(std::span<const BfdInstance> sessions);

/// Returns why the tunnel options of a forwarding method are ignored; empty if they are valid.
std::string_view error_of(const ForwardingMethod &method);

/// Whether the address is valid for mcast_dst_ip: multicast, and for IPv6 of link-local scope.
bool is_advert_group(const base::IpAddress &address);

/// The multicast group of instances without mcast_dst_ip.
base::IpAddress global_group(const GlobalDefs &global, base::Family family);

/// Whether the instance is the address owner: its priority is 255, explicitly or through `state MASTER` without a
/// priority. Weights do not change an owner's priority.
bool is_owner(const VrrpInstance &instance);

/// Returns lvs_sync_daemon, or else what the first lvs_sync_daemon_interface of an instance stands for. The sync ID of
/// that legacy keyword is 0, and not the VRID.
std::optional<LvsSyncDaemon> sync_daemon_setting(const Config &config);

/// Whether an SMTP_CHECK checks an address of its own besides those of its `host` blocks. It does if it has no such
/// block, or a setting of the connection outside them.
bool has_own_target(const SmtpCheck &check);

/// Removes unusable settings (scripts without a command, references to undefined trackers, addresses of the wrong
/// family), which the checks have already reported. Fills in every member marked "set by load()".
void resolve_defaults(Config &config);

}  // namespace sempervivum::parser
