#include "daemon/ctl/doctor/file.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <utility>

#include "base/format.hpp"
#include "parser/output/render.hpp"
#include "parser/schema/setting_locator.hpp"

namespace sempervivum::ctl {
namespace {

using parser::FindingId;

/// More errors than this that explain nothing would hide the other findings.
constexpr std::size_t max_unexplaining = 5;

/// The symptom that a kind of finding can explain.
enum class Explains : std::uint8_t {
  nothing,
  silent_vip,
  missing_vip,
  missing_or_doubled_vip,
  fault,
  two_masters,
  broken_script,
  dropped_tracker,
  failing_master
};

Explains explained_by(FindingId id) {
  switch (id) {
    case FindingId::strict_unreachable: return Explains::silent_vip;
    case FindingId::no_virtual_address:
    case FindingId::address_family: return Explains::missing_vip;
    case FindingId::repeated_address: return Explains::missing_or_doubled_vip;
    case FindingId::foreign_source:
    case FindingId::vip_is_only_address:
    case FindingId::unknown_interface:
    case FindingId::no_such_interface:
    case FindingId::interface_alias:
    case FindingId::unsuitable_interface:
    case FindingId::hmac_key:
    case FindingId::bfd_of_peer: return Explains::fault;
    case FindingId::swallowed_keyword:
    case FindingId::comment_in_value:
    case FindingId::unicast_without_peers:
    case FindingId::vmac_without_xmit_base:
    case FindingId::no_auth_type:
    case FindingId::authentication_incomplete:
    case FindingId::advert_interval_rounded:
    case FindingId::strict_mode:
    case FindingId::owner_priority: return Explains::two_masters;
    case FindingId::shell_syntax:
    case FindingId::check_needs_vip:
    case FindingId::unquoted_command:
    case FindingId::typographic_quotes:
    case FindingId::odd_quotes:
    case FindingId::no_script_command:
    case FindingId::unknown_user:
    case FindingId::script_not_found:
    case FindingId::script_not_executable:
    case FindingId::interpreter_not_found:
    case FindingId::script_disabled_by_keepalived:
    case FindingId::redirection_needs_bash:
    case FindingId::script_unsafe: return Explains::broken_script;
    case FindingId::weight_ignored:
    case FindingId::defined_later:
    case FindingId::unknown_tracked_object: return Explains::dropped_tracker;
    case FindingId::weight_without_effect:
    case FindingId::small_weight: return Explains::failing_master;
    default: return Explains::nothing;
  }
}

bool is_file_error(const FileFinding &finding) { return kind_of(finding.id).severity == parser::Severity::error; }

/// The line may have made its `;` a part of the command, and has lost settings such as the weight.
bool swallows_script_setting(const FileFinding &finding) {
  return finding.id == FindingId::swallowed_keyword && !finding.script.empty();
}

/// Returns whether a service can be dead because of it while nothing on this host shows a symptom.
bool can_hide_an_outage(FindingId id) {
  return id == FindingId::unused_script || id == FindingId::vip_is_only_address || id == FindingId::shell_syntax ||
         id == FindingId::unquoted_command || id == FindingId::weight_without_effect ||
         id == FindingId::weight_ignored || id == FindingId::strict_unreachable || id == FindingId::include_no_match ||
         id == FindingId::include_skipped || id == FindingId::repeated_address || id == FindingId::service_conflict;
}

/// Returns nothing if the finding explains none of the symptoms.
std::optional<Rank> rank_among(const Symptoms &symptoms, const FileFinding &finding) {
  const auto &instance = finding.instance;
  const auto certain = [](bool holds) { return holds ? std::optional{Rank::mistake} : std::nullopt; };
  // Both nodes still agree, but the examination reads the peer's adverts as this daemon would.
  if (finding.id == FindingId::switch_splits_pair && !symptoms.two_masters.empty()) return Rank::mistake;
  if (is_about_switch(finding.id)) return finding.is_note ? std::nullopt : std::optional{Rank::other};
  switch (swallows_script_setting(finding) ? Explains::broken_script : explained_by(finding.id)) {
    case Explains::silent_vip: return certain(symptoms.is_service_blocked);
    case Explains::missing_vip: return certain(symptoms.lacks_vip.contains(instance));
    case Explains::missing_or_doubled_vip:
      return certain(symptoms.lacks_vip.contains(instance) || symptoms.has_doubled_vip);
    case Explains::fault: return certain(symptoms.in_fault.contains(instance));
    case Explains::broken_script: return certain(symptoms.broken_scripts.contains(finding.script));
    case Explains::dropped_tracker: return certain(symptoms.lacks_tracker.contains(instance));
    case Explains::failing_master:
      if (!symptoms.failing_master.contains(instance) && !symptoms.failing_on_master.contains(finding.script)) break;
      return Rank::suspect;
    case Explains::two_masters:
      if (symptoms.two_masters.contains(instance)) return Rank::suspect;
      break;
    case Explains::nothing:
      // A statement with an error is dropped, and any setting of the instance may have gone with it.
      if (!is_file_error(finding)) break;
      if (symptoms.lacks_vip.contains(instance)) return Rank::mistake;
      if (symptoms.two_masters.contains(instance)) return Rank::suspect;
      break;
  }
  return std::nullopt;
}

/// Returns the name of the block that contains the line, or an empty string. The blocks are in the order of the file.
template <class Block>
std::string block_at(const std::vector<Block> &blocks, std::uint32_t line, const parser::SettingLocator &locator) {
  const auto after = std::ranges::upper_bound(blocks, line, {}, [](const Block &block) { return block.span.line; });
  if (after == blocks.begin()) return {};
  const auto &block = *std::prev(after);
  return block.span.line == line || !locator.keyword_at(block.span, line).empty() ? block.name : std::string{};
}

}  // namespace

std::vector<FileFinding> file_findings(const parser::Loaded &loaded) {
  const auto &source = loaded.source;
  const parser::SettingLocator locator{source};
  std::vector<FileFinding> findings;
  for (const auto &finding : loaded.diagnostics.findings()) {
    if (finding.implied) continue;
    auto &added = findings.emplace_back(
        FileFinding{finding.id, parser::printable(finding.message), parser::printable(finding.help)});
    added.is_note = finding.severity == parser::Severity::note;
    added.cautions = cautions_of(finding);
    if (!finding.span.is_set()) continue;
    const auto at = source.outermost(finding.span);
    added.text = base::format("{}:{}: {}", parser::printable(source.files()[at.file].name), at.line, added.text);
    added.instance = block_at(loaded.config.instances, finding.span.line, locator);
    added.script = block_at(loaded.config.scripts, finding.span.line, locator);
  }
  return findings;
}

bool has_error(std::span<const FileFinding> findings) { return std::ranges::any_of(findings, is_file_error); }

std::vector<Cause> file_causes(std::span<const FileFinding> findings, const Symptoms &symptoms) {
  std::vector<Cause> causes;
  std::size_t unexplaining = 0;
  std::vector ordered(findings.begin(), findings.end());
  std::ranges::stable_partition(ordered, is_file_error);
  for (const auto &finding : ordered) {
    const auto rank = rank_among(symptoms, finding);
    if (!rank && !is_file_error(finding) && !can_hide_an_outage(finding.id) && !swallows_script_setting(finding))
      continue;
    if (!rank && ++unexplaining > max_unexplaining) continue;
    auto help = parser::with_caution(finding.help, finding.cautions);
    if (finding.id == FindingId::strict_unreachable)
      help += "\nif the VIP is only the gateway of a router, write no_accept";
    causes.push_back({std::string{kind_of(finding.id).name},
                      rank == Rank::mistake ? vrrp::FindingLevel::error : vrrp::FindingLevel::warning, finding.instance,
                      finding.text, std::move(help), CauseSource::file, rank.value_or(Rank::other)});
  }
  return causes;
}

}  // namespace sempervivum::ctl
