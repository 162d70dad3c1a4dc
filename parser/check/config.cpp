// Runs all checks, and selects the network namespace for the host checks.

#include <algorithm>
#include <cstdint>
#include <set>

#include "base/format.hpp"
#include "parser/check/checks.hpp"

namespace sempervivum::parser {

namespace {

void check_on_host(const Config &config, const SettingLocator &locator, const HostFacts &host, const HostFacts *network,
                   Diagnostics &diagnostics) {
  if (network) {
    check_host_network(config, locator, *network, diagnostics);
    check_link_kinds(config, locator, *network, diagnostics);
    check_host_addresses(config, *network, diagnostics);
  } else {
    diagnostics.add(FindingId::hidden_namespace, {},
                    "interfaces are not checked: permission denied for the network namespace", "run this as root");
  }
  check_paths(config, locator, host, diagnostics);
  check_features(config, locator, host, diagnostics);
  check_host(config, locator, host, diagnostics);
}

/// The other warnings about such a line take half of the keyword for a value, so their advice is wrong.
void hide_effects_of_split_keywords(Diagnostics &diagnostics) {
  std::set<std::uint32_t> lines;
  for (const auto &finding : diagnostics.findings())
    if (finding.id == FindingId::split_keyword) lines.insert(finding.span.line);
  diagnostics.mark_implied([&](const Finding &finding) {
    return lines.contains(finding.span.line) &&
           (finding.id == FindingId::superfluous_word || finding.id == FindingId::notify_not_found);
  });
}

/// The other warnings about such a line take a `;` or a keyword for a part of a command, so their advice is wrong.
void hide_effects_of_swallowed_keywords(const Source &source, Diagnostics &diagnostics) {
  std::set<std::uint32_t> lines;
  for (const auto &finding : diagnostics.findings())
    if (finding.id == FindingId::swallowed_keyword) lines.insert(finding.span.line);
  diagnostics.mark_implied([&](const Finding &finding) {
    return finding.severity != Severity::error && lines.contains(finding.span.line) &&
           (source.text(finding.span).ends_with(';') || finding.id == FindingId::notify_not_found);
  });
}

/// In a cloud a notify script, or a program that reads the state, may move the address.
/// An empty list of VIPs shows that the instance is to have some.
bool has_purpose(const Config &config, const VrrpInstance &instance, const SettingLocator &locator) {
  if (!all_addresses(instance).empty() || instance.no_virtual_ipaddress || !instance.virtual_routes.empty() ||
      !instance.virtual_rules.empty())
    return true;
  if (locator.of(instance.span, "virtual_ipaddress").line != instance.span.line) return false;
  return has_notify_script(instance.notify) || config.global.notify_fifo.path || config.global.vrrp_notify_fifo.path ||
         config.global.dbus.enable || std::ranges::any_of(config.sync_groups, has_notify_script, &SyncGroup::notify);
}

bool is_empty(const Source &source) {
  return !source.files().empty() && std::ranges::all_of(source.lines(), &Source::Line::hidden);
}

}  // namespace

bool configures_nothing(const Config &config) {
  return config.instances.empty() && config.virtual_servers.empty() && config.static_addresses.empty() &&
         config.static_routes.empty() && config.static_rules.empty();
}

bool serves_nothing(const Config &config, const Source &source) {
  const SettingLocator locator{source};
  return config.static_addresses.empty() && config.static_routes.empty() && config.static_rules.empty() &&
         config.bfd_instances.empty() && config.virtual_servers.empty() &&
         std::ranges::none_of(config.instances, [&](const auto &one) { return has_purpose(config, one, locator); });
}

void check_config(const Config &config, const Source &source, const HostFacts *host,
                  const std::optional<std::string> &net_namespace, Diagnostics &diagnostics) {
  const bool namespace_missing = host && net_namespace && !host->namespace_exists(*net_namespace);
  const auto *network = host && net_namespace && !namespace_missing ? host->within(*net_namespace) : host;
  const SettingLocator locator{source};
  check_commands(config, source, diagnostics);
  check_globals(config, locator, diagnostics);
  check_links(config, locator, diagnostics);
  check_instances(config, locator, network, diagnostics);
  check_vrids(config, diagnostics);
  check_addresses(config, diagnostics);
  check_authentication(config, locator, diagnostics);
  check_trackers(config, diagnostics);
  check_scripts_that_ask_vips(config, diagnostics);
  check_weights(config, diagnostics);
  check_groups(config, diagnostics);
  check_second_paths(config, diagnostics);
  check_routes(config, diagnostics);
  check_services(config, locator, diagnostics);
  check_probes(config, diagnostics);
  check_sessions(config, diagnostics);
  if (host) check_small_weights(config, locator, diagnostics);
  if (host) check_unchecked_servers(config, diagnostics);
  // The host checks need the namespace.
  if (namespace_missing)
    diagnostics.add(FindingId::unknown_namespace, {}, base::format("there is no network namespace {}", *net_namespace));
  else if (host)
    check_on_host(config, locator, *host, network, diagnostics);
  hide_effects_of_split_keywords(diagnostics);
  hide_effects_of_swallowed_keywords(source, diagnostics);
  if (diagnostics.count(Severity::error) == 0 && is_empty(source))
    diagnostics.add(FindingId::empty_file, {}, base::format("{} has no statements", source.files().front().name),
                    "a reload with this file removes all addresses and services");
  if (diagnostics.count(Severity::error) == 0 && configures_nothing(config))
    diagnostics.add(FindingId::nothing_configured, {},
                    "nothing is configured: no instance, no service, no static address");
}

}  // namespace sempervivum::parser
