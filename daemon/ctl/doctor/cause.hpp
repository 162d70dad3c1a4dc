/// One finding of `keepalivedctl doctor`, and its rank among the others.
#pragma once

#include <cstdint>
#include <string>

#include "base/describe.hpp"
#include "daemon/ctl/common/problem_kinds.hpp"
#include "vrrp/dump/instance_status.hpp"

namespace sempervivum::ctl {

enum class CauseSource : std::uint8_t { network, health, file };
BOOST_DESCRIBE_ENUM(CauseSource, network, health, file)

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
