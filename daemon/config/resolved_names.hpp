/// The names that the parent resolves: the owners of the notify FIFOs, the mail server's address and this host's name.
///
/// Lookups may block (users in LDAP, hosts in DNS), so the children only read the results. `HostNameResolver` supplies
/// the DNS results later.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "daemon/host/system_view.hpp"
#include "daemon/scripts/script_security.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// The DNS lookups that a configuration needs.
struct DnsLookups {
  /// The host name in smtp_server. It is empty if smtp_server is not set or is an address.
  std::string mail_server;
  /// Whether this host's fully qualified name is needed.
  bool own_name = false;

  bool empty() const { return mail_server.empty() && !own_name; }
};
/// Whether router_id, the HELO name or the sender of mails defaults to this host's name.
bool needs_own_name(const parser::GlobalDefs &global);
DnsLookups needed_dns_lookups(const parser::GlobalDefs &global);

/// The results of the DNS lookups. A member is empty if its lookup failed or was not needed.
struct DnsResults {
  std::optional<base::IpAddress> mail_server;
  std::string host;

  std::string serialise() const;
  /// Returns nothing if the bytes are damaged.
  static std::optional<DnsResults> deserialise(std::string_view bytes);
};

/// Performs the lookups, which may block for minutes.
DnsResults resolve_host_names(const DnsLookups &question);

struct ResolvedNames {
  /// The key is the path of the FIFO.
  std::map<std::string, UserFacts> fifo_owners;
  /// Empty until the name has been resolved.
  std::optional<base::IpAddress> mail_server;
  /// This host's name. If the fully qualified name is needed, that replaces it once it is resolved.
  std::string host;
  /// Whether `host` has been merged from `DnsResults`. A snapshot does not keep this.
  bool is_host_resolved = false;
  /// The user name in the default sender address, user@host.
  std::string user;
  /// The user of scripts that do not name their own.
  UserFacts script_user;

  void merge(const DnsResults &found);

  std::string serialise() const;
  /// Returns nothing if the bytes are damaged.
  static std::optional<ResolvedNames> deserialise(std::string_view bytes);
};

/// Looks up users and groups, but no host names, and appends the messages to log to `lines`. Values that only a dump
/// would show are copied from `earlier`.
ResolvedNames resolve_local_names(const parser::Config &config, ScriptSecurity &security,
                                  const std::optional<ResolvedNames> &earlier, std::vector<std::string> &lines);

}  // namespace sempervivum::daemon
