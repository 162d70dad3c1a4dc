/// Merges what `check`, `health` and the examination of the network have found into one list, with the most likely
/// cause first. It makes no checks of its own. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "daemon/ctl/doctor_evidence.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/examination/diagnosis.hpp"

namespace sempervivum::ctl {

enum class CauseSource : std::uint8_t { network, health, file };
BOOST_DESCRIBE_ENUM(CauseSource, network, health, file)

/// The order in which the findings are reported.
enum class Rank : std::uint8_t {
  /// The daemon does not work at all.
  daemon,
  /// A line of the file that explains what the daemon reports.
  mistake,
  /// The state of this node, such as a fault.
  state,
  /// A cause that the examination has seen at work.
  seen,
  /// A line of the file that may explain two masters or a VIP without answers.
  suspect,
  /// A cause that is inferred from what was not seen.
  inferred,
  symptom,
  /// A warning that explains nothing that was seen.
  other,
  past,
};

/// The described members are JSON keys.
struct Cause {
  /// The name of a finding of the examination or of `check`, or the kind of a problem with dashes.
  std::string name{};
  vrrp::FindingLevel level = vrrp::FindingLevel::error;
  /// Empty if it concerns no particular instance.
  std::string instance{};
  std::string text{};
  std::string help{};
  CauseSource source = CauseSource::network;
  Rank rank = Rank::other;
};
BOOST_DESCRIBE_STRUCT(Cause, (), (name, level, instance, text, help, source))

/// `diagnoses` has one entry for each instance of the evidence.
std::vector<Cause> rank_causes(const Evidence &evidence, std::span<const vrrp::Diagnosis> diagnoses);

/// Each says why the daemon does not start the process for the instances or the virtual servers of the examined file.
/// They return nothing if it does, or if that is unknown.
std::optional<std::string> why_no_vrrp(const Evidence &evidence);
std::optional<std::string> why_no_checkers(const Evidence &evidence);

/// Returns the daemon's status of an instance, or null.
const vrrp::InstanceStatus *status_of(const DaemonView &daemon, const vrrp::InstancePlan &plan);

}  // namespace sempervivum::ctl
