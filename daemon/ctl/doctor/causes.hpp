/// Merges what `check`, `health` and the examination of the network have found into one list, with the most likely
/// cause first. It makes no checks of its own. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/doctor/cause.hpp"
#include "daemon/ctl/doctor/evidence.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/examination/diagnosis.hpp"

namespace sempervivum::ctl {

/// `diagnoses` has one entry for each instance of the evidence.
std::vector<Cause> rank_causes(const Evidence &evidence, std::span<const vrrp::Diagnosis> diagnoses);

/// Each says why the daemon does not start the process for the instances or the virtual servers of the examined file.
/// They return nothing if it does, or if that is unknown.
std::optional<std::string> why_no_vrrp(const Evidence &evidence);
std::optional<std::string> why_no_checkers(const Evidence &evidence);

/// Returns the daemon's status of an instance, or null.
const vrrp::InstanceStatus *status_of(const DaemonView &daemon, const vrrp::InstancePlan &plan);

}  // namespace sempervivum::ctl
