/// The findings that follow from the adverts of other routers. Pure.
///
/// A finding about another router needs two of its adverts, and the router must still be advertising at the end.
#pragma once

#include <optional>
#include <string>

#include "vrrp/examination/finding.hpp"
#include "vrrp/examination/observation.hpp"

namespace sempervivum::vrrp {

/// Adds the findings and notes about each router on the instance's interface.
void check_routers(const ExaminedInstance &instance, const Observation &seen, Diagnosis &result);

DoctorFinding refusal_finding(const RefusedRouter &router);

/// Returns the router that is master of the instance's VIPs, or has its VRID and sends to this host; null if none was
/// heard. One advert is enough, because this only explains why another host answers for a VIP.
const SeenRouter *heard_master(const ExaminedInstance &instance, const Observation &seen);

/// Returns whether the instance would step down for this router's last advert, if it were master.
bool must_yield_to(const ExaminedInstance &instance, const Observation &seen, const SeenRouter &router);

/// Returns the remedy if rp_filter drops packets that arrive at a VMAC of the instance, and otherwise nothing.
std::optional<std::string> vmac_filter_help(const ExaminedInstance &instance, const Observation &seen);

bool keeps_advertising(const SeenRouter &router);

}  // namespace sempervivum::vrrp
