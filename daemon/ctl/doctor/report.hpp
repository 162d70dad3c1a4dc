/// Builds and prints the result of `keepalivedctl doctor`. Pure.
#pragma once

#include <string>

#include "daemon/ctl/doctor/evidence.hpp"
#include "daemon/ctl/doctor/records.hpp"

namespace sempervivum::ctl {

DoctorReport doctor_report(const Evidence &evidence);
std::string to_text(const DoctorReport &report);
/// Returns the lines of a finding and of its help. `prefix` precedes the first.
std::string to_text(const Cause &cause, const std::string &prefix = {});

}  // namespace sempervivum::ctl
