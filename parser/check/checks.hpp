/// Cross-checks between statements. Each is a pure function from the configuration as written (before
/// resolve_defaults()) to findings.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/routing_name.hpp"
#include "parser/check/script_facts.hpp"
#include "parser/findings/diagnostics.hpp"
#include "parser/model/hmac_keys.hpp"
#include "parser/model/model.hpp"
#include "parser/schema/setting_locator.hpp"

namespace sempervivum::parser {

using base::RoutingNameKind;

/// Why the daemon would refuse the file that it finds at the path of a notify FIFO.
enum class FifoObstacle : std::uint8_t { none, not_a_fifo, other_owner };

/// The properties of an interface that the checks need.
struct LinkFacts {
  bool is_ethernet = true;
  bool has_multicast = true;
  bool is_vrf = false;
};

/// `unknown` also stands for a path that this user has no permission to examine.
enum class PathKind : std::uint8_t { unknown, missing, directory, regular, other };

/// The parts of the daemon that a build may lack.
enum class Feature : std::uint8_t { snmp, dbus };

/// Queries about the local host; daemon/config/host_facts implements them. Without it the host checks are skipped.
class HostFacts {
 public:
  HostFacts() = default;
  HostFacts(const HostFacts &) = delete;
  HostFacts &operator=(const HostFacts &) = delete;
  virtual ~HostFacts() = default;

  virtual bool is_built_with(Feature) const { return true; }
  virtual bool user_exists(const std::string &) const { return true; }
  virtual bool group_exists(const std::string &) const { return true; }
  /// Whether iproute2's files in iproute_usr_dir and iproute_etc_dir define this name from a route or rule.
  virtual bool routing_name_exists(const FileSettings &, RoutingNameKind, std::string_view) const { return true; }
  /// Returns why one of those files cannot be read, or an empty string.
  virtual std::string routing_names_error(const FileSettings &, RoutingNameKind) const { return {}; }
  virtual bool namespace_exists(const std::string &) const { return true; }
  /// Returns the same host with the interfaces and addresses of an existing network namespace, or null without
  /// permission to enter it. The result lives as long as this object.
  virtual const HostFacts *within(const std::string &) const { return this; }
  virtual bool interface_exists(const std::string &name) const = 0;
  /// Returns the primary name of the interface that has this alias or alternative name, or an empty string.
  virtual std::string primary_interface_name(const std::string &) const { return {}; }
  /// Whether this interface is a macvlan or ipvlan, such as a running or earlier daemon creates.
  virtual bool is_virtual_link(const std::string &) const { return false; }
  /// Returns nothing if the interface does not exist or its kind is unknown.
  virtual std::optional<LinkFacts> link(const std::string &) const { return std::nullopt; }
  virtual PathKind path_kind(const std::string &) const { return PathKind::unknown; }
  /// `fifo` must have a path.
  virtual FifoObstacle fifo_obstacle(const NotifyFifo & /*fifo*/, const GlobalDefs &) const {
    return FifoObstacle::none;
  }
  /// Returns the number of CPUs, or 0 if it is unknown.
  virtual unsigned cpu_count() const { return 0; }
  /// Whether sockets may bind to a non-local address (ip_nonlocal_bind).
  virtual bool allows_nonlocal_bind(base::Family) const { return false; }
  /// Whether the address is configured on an interface of this host.
  virtual bool has_address(const base::IpAddress &) const { return false; }
  /// Returns the addresses of an interface, including those with a label.
  virtual std::vector<base::IpAddress> addresses_of(const std::string &) const { return {}; }
  /// Whether an interface has the address, or a route of type local covers it. Returns true if the kernel cannot be
  /// asked.
  virtual bool is_local(const base::IpAddress &address) const { return has_address(address); }
  /// `run_as` is null when neither the keyword nor script_user names one.
  virtual ScriptFacts script(const Command &command, const Identity *run_as, const GlobalDefs &global) const = 0;
};

/// Whether a finding in this instance already reports a problem with `keyword`, so that its missing value need not be
/// reported too.
bool is_already_reported(const Config &config, const VrrpInstance &instance, std::string_view keyword,
                         const Diagnostics &diagnostics);

inline bool has_notify_script(const NotifyScripts &scripts) { return scripts != NotifyScripts{}; }

/// Whether strict mode drops the packets to the VIPs, although the instance has no `no_accept`.
bool has_strictly_blocked_vips(const Config &config, const VrrpInstance &instance);

void check_instances(const Config &config, const SettingLocator &locator, const HostFacts *host,
                     Diagnostics &diagnostics);
/// Settings of global_defs that contradict each other or name something undefined.
void check_globals(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics);
/// VMAC and ipvlan interfaces, and instances without an interface.
void check_links(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics);
/// Instances with the same VRID whose adverts cannot be told apart.
void check_vrids(const Config &config, Diagnostics &diagnostics);
void check_addresses(const Config &config, Diagnostics &diagnostics);
void check_authentication(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics);
void check_trackers(const Config &config, Diagnostics &diagnostics);
/// Scripts without a weight that connect to a VIP of the instance that tracks them.
void check_scripts_that_ask_vips(const Config &config, Diagnostics &diagnostics);
void check_weights(const Config &config, Diagnostics &diagnostics);
/// Weights of a master that may be too small for a failover. Only a comparison with the other nodes' files can confirm
/// it.
void check_small_weights(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics);
void check_groups(const Config &config, Diagnostics &diagnostics);
void check_second_paths(const Config &config, Diagnostics &diagnostics);
void check_routes(const Config &config, Diagnostics &diagnostics);
/// Shell syntax in commands, which are run without a shell.
void check_commands(const Config &config, const Source &source, Diagnostics &diagnostics);
/// Whether the word that is read as the command's user, or as its program, is shell syntax. check_commands() reports
/// that.
bool has_shell_syntax_as_user(const Command &command);
bool has_shell_syntax_as_program(const Command &command);
void check_services(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics);
/// The health checks of real servers.
void check_probes(const Config &config, Diagnostics &diagnostics);
/// Real servers without a health check.
void check_unchecked_servers(const Config &config, Diagnostics &diagnostics);
void check_sessions(const Config &config, Diagnostics &diagnostics);
void check_host_network(const Config &config, const SettingLocator &locator, const HostFacts &host,
                        Diagnostics &diagnostics);
/// VIPs that the host needs for itself, and virtual servers on addresses that it does not have.
void check_host_addresses(const Config &config, const HostFacts &host, Diagnostics &diagnostics);
/// Interfaces that exist but are of the wrong kind.
void check_link_kinds(const Config &config, const SettingLocator &locator, const HostFacts &host,
                      Diagnostics &diagnostics);
/// Files and directories, and the owners of FIFOs.
void check_paths(const Config &config, const SettingLocator &locator, const HostFacts &host, Diagnostics &diagnostics);
/// Reports that `setting`, a keyword or an option, enables a feature that the build lacks.
void report_missing_feature(Feature feature, std::string_view setting, SourceSpan span, Diagnostics &diagnostics);
/// Keywords that enable a feature that the build lacks.
void check_features(const Config &config, const SettingLocator &locator, const HostFacts &host,
                    Diagnostics &diagnostics);
/// Users and scripts.
void check_host(const Config &config, const SettingLocator &locator, const HostFacts &host, Diagnostics &diagnostics);

/// Whether there is no instance, no virtual server, and no static address, route or rule.
bool configures_nothing(const Config &config);
/// Whether there is no VIP, route, rule, virtual server or BFD session, and no instance that is meant to have no VIP.
bool serves_nothing(const Config &config, const Source &source);

/// Runs all of the above; `host` may be null. Interfaces and addresses are those of `net_namespace`, if it is given.
void check_config(const Config &config, const Source &source, const HostFacts *host,
                  const std::optional<std::string> &net_namespace, Diagnostics &diagnostics);

/// The keys of auth_hmac. With null for `files`, the keys in files are not judged, and nor are those whose file it
/// lacks.
void check_keys(const Config &config, const KeyFiles *files, Diagnostics &diagnostics);

/// Settings that keep a failover slow in spite of the option --fast-failover.
void check_fast_failover(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics);

}  // namespace sempervivum::parser
