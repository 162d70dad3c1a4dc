/// Turns the observations of an examination into findings. Pure.
///
/// A finding about another router needs two of its adverts, and the router must still be advertising at the end.
#pragma once

#include <string>
#include <vector>

#include "vrrp/doctor/finding.hpp"
#include "vrrp/doctor/observation.hpp"

namespace sempervivum::vrrp {

struct Diagnosis {
  std::vector<DoctorFinding> findings{};
  /// What could not be checked, and why.
  std::vector<std::string> notes{};
  /// A probe that the diagnosis needs was not sent, so a finding address-in-use may be missing.
  bool lacks_probes = false;
};

Diagnosis diagnose(const ExaminedInstance &instance, const Observation &seen);

/// Returns whether the router has the instance's VRID, interface and family.
bool has_same_vrid(const ExaminedInstance &instance, const SeenRouter &router);

}  // namespace sempervivum::vrrp
