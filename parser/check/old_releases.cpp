// The table of the rules for a switch from an old keepalived.
// The ranges of releases are those of keepalived's tags. The patches of a distribution may differ.
#include "parser/check/old_releases.hpp"

#include <algorithm>
#include <set>

#include "base/format.hpp"
#include "parser/check/old_release_conditions.hpp"

namespace sempervivum::parser {

namespace old_releases {
namespace {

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
constexpr Change failing_pidof{
    "runs this host's pidof as killall5, so this check always fails",
    "it passes, and the node that is switched first may take the VIP",
    "check with `/usr/bin/pgrep -x NAME`, where NAME is what `ps -e` shows; reload the master "
    "first, because the change raises the node's priority"};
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
    {oldest, {2, 0, 11}, advert_settings_after_newer_blocks, splits,
     {"does not read this setting, because a block above that it does not know ends the instance",
      "it changes this node's adverts, and the nodes no longer elect one master",
      "move `track_file`, `track_process` and `track_bfd` to the end of the instance"}},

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
      "the failures of this check do not count after each start, until it has passed", "write the program's full path"}},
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
    {{2, 1, 0}, {2, 2, 0}, scripts_at_fixed_priority, changes, ignored_tracker},
    {{2, 1, 0}, {2, 2, 2}, other_trackers_at_fixed_priority, changes, ignored_tracker},
    {oldest, {2, 0, 0}, weighted_by_owners, changes,
     {"runs a check with a weight at priority 255", "the check does not run", "write `priority 254`"}},
    {{1, 2, 20}, {1, 4, 0}, weighted_in_groups_of_one, changes, ignored_group},
    {{2, 1, 0}, {2, 2, 3}, weighted_in_groups_of_one, changes, ignored_group},
    {{1, 3, 6}, {1, 4, 0}, weighted_checks_by_pidof, changes, failing_pidof, no_cautions},
    {{2, 0, 6}, {2, 3, 0}, weighted_checks_by_pidof, changes, failing_pidof, no_cautions},
    {{1, 3, 2}, {2, 0, 0}, scripts_with_warm_up, changes,
     {"needs `rise` successes of a script with `init_fail` after a start",
      "one success is enough, so the node can be master sooner",
      "make the script fail until the service is ready, and write `rise 1`"}, no_cautions},
    {oldest, {2, 2, 0}, vips_beside_vmac, changes,
     {"keeps this VIP on its `dev` in spite of `use_vmac`",
      "the VIP is on the VMAC, where a firewall or a switch port may drop its packets",
      "remove `use_vmac` and `vmac_xmit_base`; or, if the VMAC is meant to have the VIP, remove `dev` and test a client"},
     no_cautions},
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
                             : base::format("follow each line's warning [shell-syntax]; without one, {}", fix);
  }
  return std::string{fix};
}

void report(const SwitchRule &rule, const Release &release, Spans spans, Diagnostics &diagnostics) {
  constexpr std::size_t max_shown = 5;
  std::ranges::sort(spans, {}, &SourceSpan::line);
  auto &finding = diagnostics.add(rule.id, spans.front(),
                                  base::format("keepalived {} {}; after the switch, {}", base::join(release, "."),
                                               rule.text.before, rule.text.after),
                                  fix_at(spans, rule.text.fix, diagnostics));
  // It stands for all its lines, so another finding about the first one must not hide it.
  finding.implied = false;
  finding.lower_to_note_if(rule.is_note);
  if (rule.cautions) finding.cautions = rule.cautions;
  for (std::size_t at = 1; at < std::min(spans.size(), max_shown); ++at)
    finding.related.push_back({spans[at], "the same applies here"});
  if (spans.size() > max_shown)
    finding.related.back().message += base::format(", and to {} more below", spans.size() - max_shown);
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
