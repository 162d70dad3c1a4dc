/// Turns the observations of an examination into findings. Pure.
///
/// A finding that blames a packet filter or the network without having seen it act is made only if no mistake in the
/// configuration explains what was seen.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "vrrp/doctor/finding.hpp"
#include "vrrp/doctor/observation.hpp"

namespace sempervivum::vrrp {

/// sshd is not the service of a VIP, and many hosts bind it to their own address on purpose.
inline constexpr std::uint16_t ssh_port = 22;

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

Diagnosis diagnose(const ExaminedInstance &instance, const Observation &seen);

/// Returns whether the router has the instance's interface and family.
bool is_on_link(const ExaminedInstance &instance, const SeenRouter &router);
/// Returns whether the router has the instance's VRID, interface and family.
bool has_same_vrid(const ExaminedInstance &instance, const SeenRouter &router);
/// Returns how many adverts of the instance have left this host.
unsigned sent_adverts(const ExaminedInstance &instance, const Observation &seen);
/// Returns the TCP ports at which this host accepts connections to the address.
std::set<std::uint16_t> open_ports(const base::IpAddress &address, const Observation &seen);

}  // namespace sempervivum::vrrp
