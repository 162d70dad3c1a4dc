// The rules for a switch from an old keepalived: first their conditions, and then the table.
// The ranges of releases are those of keepalived's tags. The patches of a distribution may differ.
#include "parser/check/old_releases.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "parser/check/old_release_queries.hpp"
#include "parser/check/shell_syntax.hpp"
#include "parser/check/tracked.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {

namespace old_releases {
namespace {

// Conditions on adverts and VIPs.

bool has_password(const File &file, const VrrpInstance &one) {
  return one.authentication && one.authentication->type && !one.authentication->password.empty() &&
         deduced_version(file.config, one) == VrrpVersion::v2;
}

bool is_version_3_over_ipv4(const File &file, const VrrpInstance &one) {
  return deduced_version(file.config, one) == VrrpVersion::v3 && deduced_family(one) == base::Family::ipv4;
}

Spans strict_passwords(const File &file) {
  return instances_where(file, "authentication",
                         [&](const auto &one) { return is_strict(file.config, one) && has_password(file, one); });
}

Spans quoted_passwords(const File &file) {
  return statements_where(
      file, [&](const auto &one) { return one.keyword == "auth_pass" && file.source.text(one.span).ends_with('"'); });
}

Spans cut_passwords(const File &file) { return findings_about(file, FindingId::comment_in_value, "auth_pass"); }

Spans version_3(const File &file) {
  return instances_where(file, "version", [&](const auto &one) { return is_version_3_over_ipv4(file, one); });
}

Spans inherited_version_3(const File &file) {
  return instances_where(file, "version",
                         [&](const auto &one) { return !one.version && is_version_3_over_ipv4(file, one); });
}

Spans version_3_in_other_group(const File &file) {
  constexpr auto ipv4 = base::Family::ipv4;
  const bool is_used = std::ranges::any_of(file.config.instances, [&](const auto &one) {
    return one.unicast_peer.empty() && is_version_3_over_ipv4(file, one);
  });
  if (!is_used || global_group(file.config.global, ipv4) == global_group({}, ipv4)) return {};
  return {file.locator.anywhere("global_defs", "vrrp_mcast_group4")};
}

Spans version_3_with_several_peers(const File &file) {
  return instances_where(file, "unicast_peer", [&](const auto &one) {
    return one.unicast_peer.size() > 1 && is_version_3_over_ipv4(file, one);
  });
}

Spans own_groups(const File &file) {
  return instances_where(file, "mcast_dst_ip", [&](const auto &one) {
    const auto &group = one.mcast_dst_ip;
    return group && one.unicast_peer.empty() && is_advert_group(*group) && group->family() == deduced_family(one) &&
           group != global_group(file.config.global, group->family());
  });
}

Spans ipv6_vips(const File &file) {
  return instances_where(file, "virtual_ipaddress",
                         [](const auto &one) { return deduced_family(one) == base::Family::ipv6; });
}

Spans many_vips(const File &file) {
  return instances_where(file, "virtual_ipaddress", [](const auto &one) { return one.virtual_ipaddress.size() > 20; });
}

Spans strictly_blocked_vips(const File &file) {
  return instances_where(file, "virtual_ipaddress",
                         [&](const auto &one) { return has_strictly_blocked_vips(file.config, one); });
}

Spans blocked_vips(const File &file) {
  return instances_where(file, "virtual_ipaddress", [&](const auto &one) {
    return has_strictly_blocked_vips(file.config, one) || (one.no_accept && !is_owner(one));
  });
}

Spans blocked_vips_without_chain(const File &file) {
  const auto &chains = file.config.global.firewall.iptables;
  return chains && chains->empty() ? blocked_vips(file) : Spans{};
}

Spans refused_vips(const File &file) {
  return instances_where(file, "no_accept", [](const auto &one) { return one.no_accept && !is_owner(one); });
}

Spans foreign_sources(const File &file) { return findings_about(file, FindingId::foreign_source, "unicast_src_ip"); }

/// With dynamic_interfaces, no other finding names them.
Spans missing_links(const File &file) {
  if (file.host == nullptr || file.config.process.net_namespace ||
      file.config.global.dynamic_interfaces == DynamicInterfaces::no)
    return {};
  auto spans = devices_where(file, [&](const auto &, const auto &name) { return !file.host->interface_exists(name); });
  for (const auto &one : file.config.instances)
    for (const auto &track : one.track_interface)
      if (!file.host->interface_exists(track.name)) spans.push_back(track.span);
  return spans;
}

Spans untracked_links(const File &file) {
  return devices_where(file, [](const VrrpInstance &one, const std::string &name) {
    return name != one.interface && std::ranges::count(one.track_interface, name, &Track::name) == 0;
  });
}

// Conditions on commands.

/// From 1.3.0 on, a word such as `[[` that is not in PATH runs under neither daemon.
bool is_unknown_program(const File &file, const WrittenCommand &one) {
  return !one.has_path() && file.replaced.release >= Release{1, 3, 0} && file.host != nullptr &&
         file.host->script(one.command, nullptr, file.config.global).verdict == ScriptFacts::Verdict::not_found;
}

bool is_mistaken_for_path(const File &file, const WrittenCommand &one) {
  return !one.has_path() && one.line.find('/') != std::string::npos && !is_redirection_command(one.command.argv) &&
         !is_unknown_program(file, one);
}

Spans skipped_commands(const File &file) {
  return commands_where(
      file, [&](const auto &one) { return is_mistaken_for_path(file, one) && !differs_in_shell(one.line); });
}

Spans skipped_shell_commands(const File &file) {
  return commands_where(file,
                        [&](const auto &one) { return is_mistaken_for_path(file, one) && differs_in_shell(one.line); });
}

Spans shell_commands(const File &file) {
  return commands_where(file, [&](const auto &one) {
    return !is_redirection_command(one.command.argv) && differs_in_shell(one.line) && !is_unknown_program(file, one);
  });
}

Spans searches_of_command_lines(const File &file) {
  return commands_where(file, [](const auto &one) {
    const auto &argv = one.command.argv;
    return one.role != CommandRole::notify && argv.front().ends_with("pgrep") && std::ranges::count(argv, "-f") > 0;
  });
}

Spans checks_on_probation(const File &file) {
  return commands_where(file, [&](const WrittenCommand &one) {
    if (one.role == CommandRole::notify || one.has_path()) return false;
    const auto disabled = findings_about(file, FindingId::script_disabled_by_keepalived, one.keyword);
    return std::ranges::count(disabled, one.command.span.line, &SourceSpan::line) > 0;
  });
}

Spans redirections(const File &file) {
  return commands_where(file, [](const auto &one) { return is_redirection_command(one.command.argv); });
}

Spans commands_in_single_quotes(const File &file) {
  return commands_where(file, [&](const auto &one) { return file.source.text(one.command.span).starts_with('\''); });
}

Spans notifications_without_path(const File &file) {
  return commands_where(file, [](const auto &one) {
    return !one.has_path() &&
           (one.keyword == "notify_master" || one.keyword == "notify_backup" || one.keyword == "notify_fault");
  });
}

Spans notify_with_arguments(const File &file) {
  return commands_where(file, [](const auto &one) { return one.keyword == "notify" && one.command.argv.size() > 1; });
}

Spans general_notifications(const File &file) {
  return commands_where(file, [](const auto &one) { return one.keyword == "notify"; });
}

Spans check_scripts(const File &file) {
  return commands_where(file, [](const auto &one) { return one.role == CommandRole::tracker; });
}

Spans commands_without_umask(const File &file) {
  return commands_where(
      file, [&](const auto &one) { return !file.config.global.umask && !is_redirection_command(one.command.argv); });
}

Spans notified_initial_masters(const File &file) {
  std::set<std::string_view> notified;
  for (const auto &group : file.config.sync_groups)
    for (const auto &member : group.group)
      if (group.notify.notify || group.notify.notify_backup) notified.insert(member.name);
  return instances_where(file, "state", [&](const auto &one) {
    return one.state == InitialState::master && !is_owner(one) && !is_strict(file.config, one) &&
           (one.notify.notify || one.notify.notify_backup || notified.contains(one.name));
  });
}

/// Returns the lines without a weight by which an address owner or a member of a sync group tracks this kind.
template <Tracked::Kind... Kinds>
Spans tracked_at_fixed_priority(const File &file) {
  std::set<std::string_view> members;
  for (const auto &group : file.config.sync_groups)
    for (const auto &member : group.group)
      if (group.group.size() > 1 && !group.sync_group_tracking_weight) members.insert(member.name);
  const DefaultWeights weights{file.config};
  Spans spans;
  for (const auto &one : file.config.instances) {
    if (!is_owner(one) && !members.contains(one.name)) continue;
    for_each_track(one, weights, [&](const Tracked &tracked) {
      if (((tracked.kind == Kinds) || ...) && tracked.weight.value == 0 && tracked.name() != one.interface)
        spans.push_back(tracked.line->span);
    });
  }
  return spans;
}

/// Returns the lines that the daemon drops for their weight, in the instances that pass the test.
Spans dropped_trackers(const File &file, auto test) {
  const TrackedObjects objects{file.config};
  Spans spans;
  for (const auto &one : file.config.instances)
    for (const auto &tracked : objects.of(one))
      if (tracked.dropped && test(one)) spans.push_back(tracked.line->span);
  return spans;
}

Spans weighted_by_owners(const File &file) { return dropped_trackers(file, is_owner); }

Spans weighted_in_groups_of_one(const File &file) {
  return dropped_trackers(file, [&](const VrrpInstance &one) {
    return !is_owner(one) && std::ranges::any_of(file.config.sync_groups, [&](const SyncGroup &group) {
      return group.group.size() == 1 && group.group.front().name == one.name;
    });
  });
}

// Conditions on the text.

/// A brace does no harm at the end of a port, or of a name that nothing refers to.
Spans misread_braces(const File &file) {
  return statements_where(file, [&](const auto &one) {
    const bool is_harmless = one.keyword.ends_with("_server") || one.keyword == "vrrp_sync_group" ||
                             (one.keyword == "vrrp_instance" && file.config.sync_groups.empty());
    return one.has_text_after_brace || (one.has_joined_brace && !is_harmless);
  });
}

bool changes_adverts(const File &file, const WrittenStatement &one) {
  if (one.keyword == "advert_int") return first_value(file, one) != "1";
  if (one.keyword == "version")
    return (first_value(file, one) == "3") != (file.config.global.vrrp_version == VrrpVersion::v3);
  return one.keyword == "authentication" || one.keyword == "unicast_peer";
}

/// The block of `track_script{` ends its instance. That of `track_script { chk }` ends with the next block.
Spans advert_settings_after_misread_braces(const File &file) {
  bool has_instance_ended = false;
  bool is_block_open = false;
  return statements_where(file, [&](const WrittenStatement &one) {
    if (one.block.empty()) {
      has_instance_ended = false;
      is_block_open = false;
    }
    if (one.block != "vrrp_instance") return false;
    has_instance_ended = has_instance_ended || one.has_joined_brace;
    const bool is_lost = has_instance_ended || is_block_open || one.has_text_after_brace;
    if (one.has_block) is_block_open = one.has_text_after_brace;
    return is_lost && changes_adverts(file, one);
  });
}

/// The keywords that start a check or a script, with the first release that knows them in their block.
Spans newer_keywords(const File &file) {
  struct Keyword {
    std::string_view block, name;
    Release first;
  };
  static constexpr auto keywords = std::to_array<Keyword>({
      {"real_server", "DNS_CHECK", {1, 3, 0}},
      {"vrrp_script", "init_fail", {1, 3, 2}},
      {"global_defs", "notify_fifo", {1, 3, 6}},
      {"global_defs", "vrrp_notify_fifo", {1, 3, 6}},
      {"global_defs", "lvs_notify_fifo", {1, 3, 6}},
      {"vrrp_sync_group", "track_script", {2, 0, 0}},
      {"vrrp_sync_group", "track_interface", {2, 0, 0}},
      {"vrrp_sync_group", "track_file", {2, 0, 0}},
      {"vrrp_sync_group", "track_bfd", {2, 0, 0}},
      {"vrrp_instance", "track_file", {2, 0, 0}},
      {"vrrp_instance", "track_bfd", {2, 0, 0}},
      {"real_server", "BFD_CHECK", {2, 0, 0}},
      {"vrrp_instance", "notify_master_rx_lower_pri", {2, 0, 6}},
      {"url", "regex", {2, 0, 7}},
      {"vrrp_sync_group", "track_process", {2, 0, 11}},
      {"vrrp_instance", "track_process", {2, 0, 11}},
      {"real_server", "UDP_CHECK", {2, 1, 0}},
      {"real_server", "PING_CHECK", {2, 1, 0}},
      {"real_server", "FILE_CHECK", {2, 1, 0}},
      {"global_defs", "startup_script", {2, 1, 0}},
      {"global_defs", "shutdown_script", {2, 1, 0}},
  });
  return statements_where(file, [&](const WrittenStatement &one) {
    return std::ranges::any_of(keywords, [&](const Keyword &keyword) {
      return keyword.name == one.keyword && keyword.block == one.block && file.replaced.release < keyword.first;
    });
  });
}

Spans other_file(const File &file) {
  if (!file.replaced.has_other_file_in_etc) return {};
  return {file.statements.empty() ? SourceSpan{} : file.statements.front().span};
}

// Conditions on virtual servers.

Spans statements_with_0(const File &file, std::string_view block, std::string_view keyword) {
  return statements_where(file, [&](const auto &one) {
    return one.block == block && one.keyword == keyword && first_value(file, one) == "0";
  });
}

Spans tcp_checks_without_retry(const File &file) { return statements_with_0(file, "TCP_CHECK", "retry"); }
Spans servers_without_weight(const File &file) { return statements_with_0(file, "real_server", "weight"); }

std::vector<const HttpCheck *> web_checks(const Config &config) {
  std::vector<const HttpCheck *> checks;
  for (const auto &server : config.virtual_servers)
    for (const auto &real : server.real_server) {
      for (const auto &check : real.http_get) checks.push_back(&check);
      for (const auto &check : real.ssl_get) checks.push_back(&check);
    }
  return checks;
}

Spans urls_without_status(const File &file) {
  Spans spans;
  for (const auto *check : web_checks(file.config))
    for (const auto &url : check->url)
      if (url.status_code.empty()) spans.push_back(url.span);
  return spans;
}

Spans second_urls(const File &file) {
  Spans spans;
  for (const auto *check : web_checks(file.config))
    if (check->url.size() > 1) spans.push_back(check->url[1].span);
  return spans;
}

Spans ipv4_granularities(const File &file) {
  return statements_where(file, [&](const auto &one) {
    const auto text = file.source.text(one.span);
    return one.keyword == "persistence_granularity" && text.find('.') != text.npos && !text.ends_with(".255");
  });
}

Spans quorum_scripts_without_alpha(const File &file) {
  Spans spans;
  for (const auto &server : file.config.virtual_servers)
    if (server.quorum_up && !server.alpha) spans.push_back(server.quorum_up->span);
  return spans;
}

/// The message is "keepalived RELEASE `before`; after the switch, `after`".
struct Change {
  std::string_view before;
  std::string_view after;
  /// It works under both daemons.
  std::string_view fix;
};

struct SwitchRule {
  /// The first release with the old meaning, and the first one without it.
  Release first;
  Release end;
  Spans (*condition)(const File &);
  FindingId id;
  Change text;
  /// What the fix changes under the old daemon, where neither the kind nor the line tells it.
  std::optional<Cautions> cautions{};
  /// No edit removes the finding, and an ordinary site needs none.
  bool is_note = false;
};

constexpr Release oldest{};
constexpr auto splits = FindingId::switch_splits_pair;
constexpr auto breaks = FindingId::switch_breaks_service;
constexpr auto changes = FindingId::switch_changes_behaviour;

/// The advice of shell-syntax takes its place on a line that has this finding.
constexpr std::string_view use_script =
    "move the command into a script that begins with #!/bin/bash, and name that script here";
constexpr std::string_view plain_password = "write a password of letters and digits, without quotes";
constexpr std::string_view silent_vips = "packets to these VIPs are dropped";
constexpr std::string_view unblock = "remove `vrrp_strict`, `strict_mode` and `no_accept`, wherever the file has them";
constexpr Change unknown_version{"ignores the version, and sends version 2",
                                 "this node sends version 3, and both nodes are master (split brain)",
                                 "remove `version 3` and `vrrp_version 3`"};
constexpr Change ignored_tracker{"ignores this line at priority 255 and in a member of a sync group",
                                 "a failure of what it tracks causes FAULT state",
                                 "make sure that it passes on each node, or remove the line"};
constexpr Change ignored_group{"ignores a sync group of one instance, so this check counts with its weight",
                               "the check is ignored, and moves no VIP", "remove the vrrp_sync_group"};
constexpr Change ignored_weight{"ignores `weight 0`, and gives this server clients", "the server gets none",
                                "write `weight 1`, or remove the server"};

/// A line gets only the first error that applies to it.
// clang-format off
constexpr auto rules = std::to_array<SwitchRule>({
    {oldest, {2, 0, 0}, strict_passwords, splits,
     {"uses this password in spite of strict mode",
      "the password is ignored, and both nodes are master (split brain)",
      "remove `vrrp_strict` and `strict_mode`, wherever the file has them"}, no_cautions},
    {{1, 2, 17}, {1, 3, 7}, version_3_in_other_group, splits,
     {"computes the checksum of version 3 as if the group were 224.0.0.18",
      "the checksum covers this group, and both nodes are master (split brain)",
      "remove `vrrp_mcast_group4`"}},
    {oldest, {1, 2, 20}, cut_passwords, splits,
     {"reads a comment sign as a part of the password", "it ends the password, and both nodes are master (split brain)",
      plain_password}},
    {oldest, {1, 2, 20}, quoted_passwords, splits,
     {"takes the quote for the password", "this node sends the text, and both nodes are master (split brain)",
      plain_password}},
    {oldest, {1, 2, 20}, ipv6_vips, splits,
     {"has other adverts for IPv6", "this node sends version 3, and both nodes are master (split brain)",
      "move these addresses to `virtual_ipaddress_excluded` of an instance with an IPv4 VIP"}},
    {{1, 2, 17}, {2, 0, 0}, version_3_with_several_peers, splits,
     {"sends its second peer a wrong checksum in version 3", "that peer becomes a second master (split brain)",
      "list only the other node; with more nodes, use `version 2`"}},
    {oldest, {1, 2, 17}, version_3, splits, unknown_version, no_cautions},
    {{1, 2, 17}, {1, 2, 20}, inherited_version_3, splits, unknown_version, no_cautions},
    {oldest, {2, 2, 5}, own_groups, splits,
     {"does not know `mcast_dst_ip`", "this node uses that group alone, and both nodes are master (split brain)",
      "remove the line"}, no_cautions},
    {oldest, {1, 4, 2}, advert_settings_after_misread_braces, splits,
     {"does not read this setting, because a `{` here or above has no blank before it, or text after it",
      "it changes this node's adverts, and the nodes no longer elect one master",
      "correct the braces"}},

    {oldest, {1, 3, 0}, blocked_vips, breaks,
     {"blocks no VIP for strict mode or `no_accept`", silent_vips, unblock}},
    {{1, 3, 0}, {2, 0, 11}, blocked_vips_without_chain, breaks,
     {"blocks no VIP, because `vrrp_iptables` names no chain", silent_vips, unblock}},
    {{1, 3, 0}, {2, 0, 19}, strictly_blocked_vips, breaks,
     {"lets a VIP answer in strict mode if an earlier rule of the firewall accepts the packet", silent_vips,
      "remove `vrrp_strict` and `strict_mode`; if the VIPs are only gateways and must not answer, write `no_accept`"}},
    {oldest, {2, 1, 0}, foreign_sources, breaks,
     {"sends from this address although the host lacks it", "the instance stays in FAULT state",
      "name an address of this node, and list it as `unicast_peer` on the others"}},
    {oldest, {2, 0, 0}, missing_links, breaks,
     {"ignores this line, because the interface is missing", "that counts as a link that is down",
      "correct the name, or remove the line"}},
    {{1, 3, 2}, {1, 4, 1}, skipped_shell_commands, breaks,
     {"skips this command, because it has no path and an argument has a slash",
      "it runs without a shell, so its shell syntax has no effect", use_script}},
    {oldest, {2, 0, 0}, shell_commands, breaks,
     {"gives commands to a shell",
      "the daemon splits this one itself, and it has another meaning", use_script}},
    {oldest, {2, 2, 5}, other_file, breaks,
     {"reads /etc/keepalived/keepalived.conf under any prefix",
      "the daemon reads this file, whose lines or relative includes differ",
      "add `-f /etc/keepalived/keepalived.conf` to the daemon's options, and restart it"}},

    {{1, 3, 2}, {1, 4, 1}, skipped_commands, changes,
     {"skips this command, because it has no path and an argument has a slash", "it runs, and a check can fail",
      "try the command on each node, and write its full path; or remove it"}},
    {{1, 3, 2}, {2, 0, 0}, redirections, changes,
     {"skips a command that begins with a redirection", "it runs, and a check can fail", use_script}},
    {oldest, {2, 2, 5}, checks_on_probation, changes,
     {"searches PATH for a user other than root too, unlike 2.2.7",
      "this check counts as passing at each start, even if the service is dead", "write the program's full path"}},
    {oldest, {2, 0, 0}, searches_of_command_lines, changes,
     {"runs this search in a shell, which it may find", "it fails unless it finds another process",
      "try the command on each node, and correct its pattern"}},
    {{1, 3, 0}, {2, 0, 6}, commands_in_single_quotes, changes,
     {"skips a command in single quotes", "it runs, and a check can fail",
      "try the command on each node, and put it in double quotes; or remove it"}},
    {oldest, {1, 3, 0}, notifications_without_path, changes,
     {"skips this command, because it has no path", "it runs", "write its full path, or remove it"}},
    {oldest, {2, 0, 6}, notify_with_arguments, changes,
     {"skips a `notify` command that has arguments", "it runs", "name a script without arguments, or remove the line"}},
    {oldest, {1, 4, 2}, misread_braces, changes,
     {"loses a block whose `{` has no blank before it, or text after it, and may lose the lines below",
      "they all take effect, so a check can fail and more servers can get clients",
      "write a blank before each `{` and a new line after it, and give each `}` its own line; or remove the block"}},
    {oldest, {2, 1, 0}, newer_keywords, changes,
     {"does not know this keyword here, and loses the lines below an unknown block", "they take effect",
      "make sure that it works on each node, or remove it"}},
    {{2, 1, 0}, {2, 2, 0}, tracked_at_fixed_priority<Tracked::Kind::script>, changes, ignored_tracker},
    {{2, 1, 0}, {2, 2, 2},
     tracked_at_fixed_priority<Tracked::Kind::interface, Tracked::Kind::file, Tracked::Kind::session>, changes,
     ignored_tracker},
    {oldest, {2, 0, 0}, weighted_by_owners, changes,
     {"runs a check with a weight at priority 255", "the check does not run", "write `priority 254`"}},
    {{1, 2, 20}, {1, 4, 0}, weighted_in_groups_of_one, changes, ignored_group},
    {{2, 1, 0}, {2, 2, 3}, weighted_in_groups_of_one, changes, ignored_group},
    {{1, 3, 0}, {2, 0, 19}, refused_vips, changes,
     {"lets a VIP answer in spite of `no_accept` if an earlier rule of the firewall accepts the packet", silent_vips,
      "remove the line if a VIP has to answer"}},
    {oldest, {2, 0, 11}, commands_without_umask, changes,
     {"lets every user read the dumps, and the files that scripts create",
      "the umask is 0177, also for a service that a script starts", "add `umask 022` to global_defs"},
     no_cautions},
    {oldest, {2, 0, 0}, notified_initial_masters, changes,
     {"does not notify BACKUP when it starts with `state MASTER`", "each start notifies BACKUP first",
      "make sure that the script for BACKUP does no harm at a start"}},
    {oldest, {2, 0, 0}, general_notifications, changes,
     {"does not call this script when it stops", "a stop calls it with the state STOP",
      "make sure that the script handles or ignores STOP"}},
    {oldest, {2, 0, 0}, check_scripts, changes,
     {"may count a check that dies by a signal as passed", "such a check has failed",
      "nothing needs to change unless the check can crash or kill itself; make it exit with a status then"},
     no_cautions, true},
    {oldest, {2, 0, 0}, untracked_links, changes,
     {"stays master while the `dev` of this line is down", "the instance is in FAULT state then",
      "make sure that the interface is up on each node, and add it to `track_interface`"}},
    {oldest, {1, 2, 20}, many_vips, changes,
     {"advertises at most 20 VIPs", "all are advertised, and both nodes can stay master after a partition",
      "keep 20 addresses here, and move the others to `virtual_ipaddress_excluded`"}},

    {oldest, {2, 0, 17}, urls_without_status, changes,
     {"accepts any status for a url without `status_code`", "a server is removed unless its status is 200 to 299",
      "add `status_code` with the status that the servers send"}},
    {oldest, {2, 0, 17}, second_urls, changes,
     {"asks a server that is up only for the first url", "a server is removed if any url fails",
      "make sure that each url passes, or keep only the first"}},
    {{1, 3, 0}, {1, 3, 7}, tcp_checks_without_retry, changes,
     {"never fails a TCP_CHECK with `retry 0`", "the first failure removes the server",
      "make sure that the port is open, and write `retry 1`"}},
    {{1, 2, 24}, {1, 4, 3}, ipv4_granularities, changes,
     {"ignores this netmask", "all clients of such a network go to one server", "remove the line unless you want that"}},
    {oldest, {1, 3, 7}, quorum_scripts_without_alpha, changes,
     {"does not run this script at a start without `alpha`", "each start runs it",
      "make sure that the script does no harm at a start"}},
    {{2, 0, 7}, {2, 0, 16}, servers_without_weight, changes, ignored_weight},
    {{2, 1, 0}, {2, 2, 0}, servers_without_weight, changes, ignored_weight},
});
// clang-format on

std::string fix_at(const Spans &spans, std::string_view fix, const Diagnostics &diagnostics) {
  for (const auto &finding : diagnostics.findings()) {
    if (fix != use_script || finding.id != FindingId::shell_syntax || finding.span.line != spans.front().line) continue;
    return spans.size() == 1 ? finding.help
                             : fmt::format("follow each line's warning [shell-syntax]; without one, {}", fix);
  }
  return std::string{fix};
}

void report(const SwitchRule &rule, const Release &release, Spans spans, Diagnostics &diagnostics) {
  constexpr std::size_t max_shown = 5;
  std::ranges::sort(spans, {}, &SourceSpan::line);
  auto &finding = diagnostics.add(
      rule.id, spans.front(),
      fmt::format("keepalived {} {}; after the switch, {}", fmt::join(release, "."), rule.text.before, rule.text.after),
      fix_at(spans, rule.text.fix, diagnostics));
  // It stands for all its lines, so another finding about the first one must not hide it.
  finding.implied = false;
  finding.lower_to_note_if(rule.is_note);
  if (rule.cautions) finding.cautions = rule.cautions;
  for (std::size_t at = 1; at < std::min(spans.size(), max_shown); ++at)
    finding.related.push_back({spans[at], "the same applies here"});
  if (spans.size() > max_shown)
    finding.related.back().message += fmt::format(", and to {} more below", spans.size() - max_shown);
}

}  // namespace
}  // namespace old_releases

void check_switch(const ReplacedDaemon &replaced, const Config &config, const Source &source, const HostFacts *host,
                  Diagnostics &diagnostics) {
  const old_releases::File file{replaced, config, source, host, diagnostics};
  postpone_newer_keywords(replaced.release, diagnostics);
  std::set<std::uint32_t> failed_lines;
  for (const auto &rule : old_releases::rules) {
    if (replaced.release < rule.first || replaced.release >= rule.end) continue;
    auto spans = rule.condition(file);
    if (kind_of(rule.id).severity == Severity::error)
      std::erase_if(spans, [&](const SourceSpan &span) { return !failed_lines.insert(span.line).second; });
    if (!spans.empty()) old_releases::report(rule, replaced.release, std::move(spans), diagnostics);
  }
}

}  // namespace sempervivum::parser
