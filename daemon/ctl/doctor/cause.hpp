/// One finding of `keepalivedctl doctor`, and its rank among the others.
#pragma once

#include <cstdint>
#include <string>

#include "base/describe.hpp"
#include "vrrp/dump/instance_status.hpp"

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

}  // namespace sempervivum::ctl
