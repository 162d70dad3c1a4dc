/// Builds and prints the result of `keepalivedctl doctor`. Pure.
#pragma once

#include <string>

#include "daemon/ctl/doctor/evidence.hpp"
#include "daemon/ctl/doctor/records.hpp"

namespace sempervivum::ctl {

/// The entries of DoctorReport::not_examined that do not hold when several nodes are examined.
inline constexpr const char *other_nodes_limit =
    "the other nodes and their files: run keepalivedctl -H HOST,... doctor";
inline constexpr const char *network_limit = "what the network drops, for example by a cloud's source address check";

DoctorReport doctor_report(const Evidence &evidence);
std::string to_text(const DoctorReport &report);
/// Returns the lines of a finding and of its help. `prefix` precedes the first.
std::string to_text(const Cause &cause, const std::string &prefix = {});

}  // namespace sempervivum::ctl
