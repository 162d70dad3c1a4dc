/// From what is written to what is meant: the last part of loading.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "parser/model/model.hpp"

namespace sempervivum::parser {

/// The family of an instance: of its first virtual address, else of its peers
/// and source addresses.
base::Family deduced_family(const VrrpInstance &instance);

/// version as written; without it 3 for IPv6, else the global one. In strict mode IPv6 always has 3.
VrrpVersion deduced_version(const Config &config, const VrrpInstance &instance);

/// advert_int in the steps the version has: whole seconds 1..255, or hundredths up to 40.95 s.
base::Duration rounded_interval(base::Duration interval, VrrpVersion version);

/// Whether an instance is in strict mode.
bool is_strict(const Config &config, const VrrpInstance &instance);

/// For each bfd_instance, why it cannot run beside those before it; nothing if it can.
std::vector<std::optional<std::string>> faults_of(std::span<const BfdInstance> sessions);

/// Why the tunnel options of a forwarding method are ignored; empty if they are right.
std::string_view fault_of(const ForwardingMethod &method);

/// Whether mcast_dst_ip may be this address: a multicast one, for IPv6 of link-local scope.
bool is_advert_group(const base::IpAddress &address);

/// The multicast group of instances that name none.
base::IpAddress global_group(const GlobalDefs &global, base::Family family);

/// Whether its priority is 255, be it written or what `state MASTER` alone means: it owns its
/// addresses, and no weight changes that.
bool is_owner(const VrrpInstance &instance);

/// Removes what cannot be used (scripts without a command, trackers of things
/// that do not exist, addresses of the wrong family) and sets everything that
/// model.hpp calls "set by load()". The checks have reported it before.
void resolve_defaults(Config &config);

}  // namespace sempervivum::parser
