/// The findings of `keepalivedctl doctor`, and the diagnosis that collects those of an instance.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sempervivum::vrrp {

enum class FindingKind : std::uint8_t {
  filtered_here,
  rp_filter,
  adverts_do_not_leave,
  not_heard_there,
  other_vrid,
  vrid_in_use,
  advert_refused,
  address_in_use,
  listens_elsewhere,
  source_in_use,
  peer_not_listed,
  stray_vip,
  vips_differ,
  vip_unanswered,
  no_master,
  other_subnet,
};
inline constexpr std::size_t finding_kind_count = std::to_underlying(FindingKind::other_subnet) + 1;

/// Returns the name in the output, which scripts rely on.
constexpr std::string_view to_string(FindingKind kind) {
  constexpr std::array<std::string_view, finding_kind_count> names{
      "filtered-here",   "rp-filter",      "adverts-do-not-leave", "not-heard-there",   "other-vrid",
      "vrid-in-use",     "advert-refused", "address-in-use",       "listens-elsewhere", "source-in-use",
      "peer-not-listed", "stray-vip",      "vips-differ",          "vip-unanswered",    "no-master",
      "other-subnet"};
  return names[std::to_underlying(kind)];
}

struct DoctorFinding {
  FindingKind kind = FindingKind::filtered_here;
  /// False for a warning.
  bool is_error = true;
  /// The IP or hardware address of the other host; empty if there is none.
  std::string other{};
  /// "adverts of 10.0.0.7 reach eth0, and this host's packet filter drops them"
  std::string text{};
  /// If the finding proves that `other` is master: the cause, which the split brain log line shows in brackets.
  std::string split_brain{};
  /// The remedy, in one or more lines.
  std::string help{};

  bool operator==(const DoctorFinding &) const = default;
};

struct DiagnosisNote {
  std::string text{};
  /// It may explain an outage, now or after a failover.
  bool may_explain = false;
};

struct Diagnosis {
  std::vector<DoctorFinding> findings{};
  /// What could not be checked, and why; also what is a mistake only at some sites.
  std::vector<DiagnosisNote> notes{};
  /// A probe that the diagnosis needs was not sent, so a finding address-in-use may be missing.
  bool lacks_probes = false;
  /// False if the observations say nothing about the instance. A note says why.
  bool examined = true;

  /// Ignores a second finding of the same kind about the same host.
  void add(DoctorFinding finding);
  bool has(FindingKind kind) const;
};

}  // namespace sempervivum::vrrp
