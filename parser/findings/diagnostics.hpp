/// Collects the errors, warnings and notes about a configuration. parser/output prints them.
///
/// Every kind of finding has one row in the table of finding_kinds.cpp: a stable name ("unknown-keyword"), its
/// severity, and keepalived's error class for it, which decides the exit code of `-t`.
///
///   error    the daemon would not run, or drops the statement because it is wrong
///   warning  accepted, but probably a mistake
///   note     worth knowing; the file works as its author meant
#pragma once

#include <algorithm>
#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "parser/findings/cautions.hpp"
#include "parser/findings/span.hpp"

namespace sempervivum::parser {

enum class Severity : std::uint8_t { note, warning, error };
std::string_view to_string(Severity severity);

/// keepalived's error classes, in its numerical order. The largest one seen decides the exit code of `-t`. `none` and
/// `logged_only` never change that code; keepalived prints a line for `logged_only`, but not for `none`.
enum class KeepalivedClass : std::uint8_t {
  none,
  logged_only,
  file_not_found,
  bad_interface,
  fatal,
  multiple_files,
  unknown_keyword,
  brace,
  quote,
  missing_parameter,
  missing_value,
  number,
  general,
  warning,
  deprecated,
  security,
};

enum class FindingId : std::uint8_t {
  // reading lines
  file_unreadable,
  include_unreadable,
  include_no_match,
  include_skipped,
  include_too_deep,
  several_files,
  expansion_too_large,
  recursive_parameter,
  unknown_parameter,
  bad_repetition,
  unterminated_quote,
  nul_byte,
  nul_file,
  byte_order_mark,
  utf_16,
  old_line_ends,
  quoted_include,
  unfilled_placeholder,
  nothing_configured,
  empty_file,
  long_line,
  read_otherwise,
  // blocks
  unknown_keyword,
  missing_open_brace,
  missing_close_brace,
  extra_open_brace,
  extra_close_brace,
  misplaced_keyword,
  former_keyword,
  split_keyword,
  // values
  missing_parameter,
  missing_value,
  superfluous_word,
  swallowed_keyword,
  bad_number,
  lenient_number,
  out_of_range,
  too_many_places,
  bad_boolean,
  bad_address,
  bad_word,
  bad_value,
  too_long,
  ignored_value,
  doubtful_value,
  tolerated,
  default_value,
  comment_in_value,
  bad_command,
  odd_quotes,
  unquoted_command,
  shell_syntax,
  typographic_quotes,
  unknown_option,
  deprecated,
  discouraged,
  duplicate,
  duplicate_ignored,
  superseded_setting,
  empty_list,
  repeated_name,
  // cross checks: vrrp
  no_virtual_router_id,
  no_interface,
  loopback_interface,
  duplicate_vrid,
  no_script_command,
  unknown_tracked_object,
  defined_later,
  unused_script,
  check_needs_vip,
  weight_range,
  weight_without_effect,
  weight_ignored,
  small_weight,
  fast_failover_limited,
  fast_failover_with_notify,
  address_family,
  repeated_address,
  too_many_addresses,
  no_virtual_address,
  no_address_v3,
  no_prefix_length,
  state_conflict,
  preempt_with_master,
  preempt_delay_ignored,
  owner_priority,
  long_password,
  password_v3,
  authentication_incomplete,
  advert_interval_rounded,
  advert_interval_range,
  version_conflict,
  old_version,
  strict_mode,
  strict_unreachable,
  interval_shorter_than_timeout,
  own_address_as_peer,
  own_interface_tracked,
  hmac_key,
  hmac_key_exposed,
  hmac_key_unread,
  ipvlan_without_source,
  vmac_without_xmit_base,
  shared_vmac,
  ah_with_master,
  zero_repeat,
  limited_value,
  ignored_setting,
  no_auth_type,
  unicast_without_peers,
  foreign_source,
  sync_group_member,
  sync_group_small,
  sync_group_owner,
  second_path_tracked,
  second_path_unchecked,
  // cross checks: virtual servers
  quorum_unreachable,
  hysteresis_too_large,
  service_incomplete,
  service_conflict,
  incomplete_tunnel,
  no_real_servers,
  duplicate_real_server,
  repeated_service,
  unknown_group,
  thresholds,
  incomplete_check,
  empty_group,
  unchecked_real_server,
  drain_refuses_clients,
  group_granularity,
  // cross checks: the rest
  incomplete_bfd,
  bfd_hops,
  bfd_of_peer,
  incomplete_tracker,
  route_not_tracked,
  rule_without_preference,
  rule_conflict,
  unknown_name,
  garp_group,
  iptables_not_supported,
  // the nodes of a cluster
  check_without_failover,
  failover_delayed,
  vrid_differs,
  version_differs,
  cast_differs,
  authentication_differs,
  interval_differs,
  interval_differs_v3,
  peers_differ,
  addresses_differ,
  priorities_equal,
  fails_everywhere,
  instance_missing,
  check_missing,
  group_differs,
  nothing_tracked,
  service_differs,
  service_missing,
  possible_pair,
  not_compared,
  // the switch from an old keepalived
  switch_splits_pair,
  switch_breaks_service,
  switch_changes_behaviour,
  // the host
  unknown_namespace,
  hidden_namespace,
  unknown_interface,
  interface_alias,
  no_such_interface,
  unsuitable_interface,
  vip_is_only_address,
  foreign_service_address,
  unusable_path,
  unknown_user,
  script_not_found,
  hidden_script,
  notify_not_found,
  script_not_executable,
  script_without_shebang,
  interpreter_not_found,
  script_disabled_by_keepalived,
  redirection_needs_bash,
  script_unsafe,
  notify_unsafe,
  script_security_off,
  feature_missing,
  needless_setting,
};

struct FindingKind {
  FindingId id;
  std::string_view name;
  Severity severity;
  KeepalivedClass keepalived_class;
  /// The daemon cannot run with it.
  bool fatal;
  /// The description in the manual and in SARIF.
  std::string_view meaning;
  /// What the advice changes, wherever the finding is. Without it, that depends on the statement.
  std::optional<Cautions> cautions{};
};
const FindingKind &kind_of(FindingId id);
std::span<const FindingKind> all_finding_kinds();

/// A second location that belongs to a finding: "opened here".
struct Related {
  SourceSpan span;
  std::string message;
};

struct Finding {
  FindingId id{};
  /// That of the kind. A check lowers a warning to a note where the file works as its author meant.
  Severity severity = Severity::error;
  /// Not set for a finding without a location.
  SourceSpan span{};
  std::string message{};
  /// The remedy: "did you mean `priority`?", a range or an example.
  std::string help{};
  std::vector<Related> related{};
  /// The keyword or name that `help` suggests instead; empty without one.
  std::string_view meant{};
  /// The keyword whose value or content is wrong; empty if it is about something else.
  std::string_view about{};
  /// The finding is a consequence of another one (a misspelt keyword is also a missing one). It counts for the result,
  /// but is not shown.
  bool implied = false;
  /// The daemon starts all the same, although other findings of this kind are fatal.
  bool allows_start = false;
  /// What the correction can change. If neither the kind nor the check sets it, parser/check/corrections derives it.
  std::optional<Cautions> cautions{};

  const FindingKind &kind() const { return kind_of(id); }
  void lower_to_note_if(bool works_as_meant) {
    if (works_as_meant && severity == Severity::warning) severity = Severity::note;
  }
};

inline Cautions cautions_of(const Finding &finding) { return finding.cautions.value_or(no_cautions); }

/// The number of kinds of findings.
inline constexpr std::size_t finding_kinds = std::to_underlying(FindingId::needless_setting) + 1;

class Diagnostics {
 public:
  /// More findings of one severity than this are counted but not kept, so that
  /// no number of notes hides an error.
  static constexpr std::size_t capacity = 5000;
  /// Messages and help are truncated to this many bytes, because they quote words of any length.
  static constexpr std::size_t max_text_size = 1000;

  Finding &add(FindingId id, SourceSpan span, std::string message, std::string help = {});

  std::span<const Finding> findings() const { return findings_; }
  bool empty() const { return findings_.empty(); }
  /// Whether further findings of this severity are only counted, so that their text does not matter.
  bool full(Severity severity) const { return kept_[index_of(severity)] >= capacity; }
  /// Whether there are too many findings to spend time on suggestions.
  bool has_many_findings() const { return findings_.size() >= 500 || keeps_one_; }
  /// Counts the findings of this severity that are shown or were beyond the capacity.
  std::size_t count(Severity severity) const;
  /// Whether there was such a finding, kept or not.
  bool seen(FindingId id) const { return seen_.test(std::to_underlying(id)); }
  /// Whether a finding after line `begin` and before line `end` already reports that `keyword` is misspelt or has a
  /// wrong value.
  bool explained(std::string_view keyword, std::uint32_t begin, std::uint32_t end = UINT32_MAX) const;
  /// Records that the last finding is about this keyword.
  void set_last_keyword(std::string_view keyword);
  /// Marks the findings for which `follows` returns true as implied, which hides them.
  template <class Follows>
  void mark_implied(Follows follows) {
    for (auto &finding : findings_)
      if (!finding.implied) finding.implied = follows(finding);
  }
  /// Lets `change` rewrite the texts of each finding.
  template <class Change>
  void reword(Change change) {
    for (auto &finding : findings_) change(finding);
  }
  /// Makes the next finding the only one, for an input that exceeds a limit and so causes all the others. Those still
  /// count for seen() and the exit code.
  void keep_only_next();
  /// Hides all further findings within `span`, because one that is already reported explains them.
  void add_cause(SourceSpan span);
  /// Whether `span` overlaps a reported error in the text itself, such as an unknown parameter, which explains a bad
  /// value.
  bool overlaps_cause(SourceSpan span) const;
  /// Returns the number of findings beyond the capacity.
  std::size_t dropped() const;
  /// Whether the daemon cannot run with this configuration.
  bool fatal() const;
  /// Records that a finding of this kind is about something that the daemon needs and this host cannot provide.
  void record_lack(FindingId id) { lacks_.set(std::to_underlying(id)); }
  /// Returns the names of those kinds.
  std::vector<std::string_view> lacks() const;
  /// The largest class seen.
  KeepalivedClass worst_class() const;

  /// Sorts the findings by line and removes duplicates.
  void sort();

 private:
  void report_invisible(Finding &finding);

  static constexpr std::size_t index_of(Severity severity) { return std::to_underlying(severity); }
  using PerSeverity = std::array<std::size_t, 3>;

  std::vector<Finding> findings_;
  /// The locations of the first errors in the text itself; see overlaps_cause().
  std::vector<SourceSpan> causes_;
  /// The index of the one finding that reports invisible characters.
  std::optional<std::size_t> invisible_;
  PerSeverity kept_{};
  PerSeverity dropped_{};
  std::bitset<finding_kinds> seen_;
  std::bitset<finding_kinds> lacks_;
  Finding overflow_{};
  bool keeps_one_ = false;
};

}  // namespace sempervivum::parser
