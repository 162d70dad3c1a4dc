/// The conditions of the rules in old_releases.cpp. Each returns the places of a file that its rule concerns.
#pragma once

#include "parser/check/old_release_queries.hpp"

namespace sempervivum::parser::old_releases {

// Conditions on adverts and VIPs.

Spans strict_passwords(const File &file);
Spans quoted_passwords(const File &file);
Spans cut_passwords(const File &file);
Spans version_3(const File &file);
Spans inherited_version_3(const File &file);
Spans version_3_in_other_group(const File &file);
Spans version_3_with_several_peers(const File &file);
Spans own_groups(const File &file);
Spans ipv6_vips(const File &file);
Spans many_vips(const File &file);
Spans strictly_blocked_vips(const File &file);
Spans blocked_vips(const File &file);
Spans blocked_vips_without_chain(const File &file);
Spans refused_vips(const File &file);
Spans vips_beside_vmac(const File &file);
Spans foreign_sources(const File &file);
Spans missing_links(const File &file);
Spans untracked_links(const File &file);

// Conditions on commands.

Spans skipped_commands(const File &file);
Spans skipped_shell_commands(const File &file);
Spans shell_commands(const File &file);
Spans searches_of_command_lines(const File &file);
Spans checks_on_probation(const File &file);
Spans redirections(const File &file);
Spans commands_in_single_quotes(const File &file);
Spans notifications_without_path(const File &file);
Spans notify_with_arguments(const File &file);
Spans general_notifications(const File &file);
Spans check_scripts(const File &file);
Spans scripts_with_warm_up(const File &file);
Spans weighted_checks_by_pidof(const File &file);
Spans commands_without_umask(const File &file);
Spans notified_initial_masters(const File &file);
Spans scripts_at_fixed_priority(const File &file);
Spans other_trackers_at_fixed_priority(const File &file);
Spans weighted_by_owners(const File &file);
Spans weighted_in_groups_of_one(const File &file);

// Conditions on the text.

Spans misread_braces(const File &file);
Spans advert_settings_after_misread_braces(const File &file);
Spans newer_keywords(const File &file);
Spans advert_settings_after_newer_blocks(const File &file);
Spans other_file(const File &file);

// Conditions on virtual servers.

Spans tcp_checks_without_retry(const File &file);
Spans servers_without_weight(const File &file);
Spans urls_without_status(const File &file);
Spans second_urls(const File &file);
Spans ipv4_granularities(const File &file);
Spans quorum_scripts_without_alpha(const File &file);

}  // namespace sempervivum::parser::old_releases
