/// Finds out why clients get no answer from a director. Pure.
///
/// A finding about traffic needs clients that try in vain. What a scan or one broken client could cause too is a note.
#pragma once

#include "daemon/ctl/doctor/evidence.hpp"
#include "daemon/ctl/doctor/records.hpp"
#include "vrrp/examination/diagnosis.hpp"

namespace sempervivum::ctl {

/// Adds the findings and notes about the virtual servers to a report that has all other findings, and keeps their order
/// by rank.
void describe_director(const Evidence &evidence, DoctorReport &report);

/// Returns whether a virtual server has a VIP of an instance or a firewall mark, so that no socket needs to listen.
bool balances_a_vip(const Evidence &evidence);

/// Adds the TCP services at the VIPs to the listeners, and removes the local real servers behind them.
void count_services_as_listeners(Evidence &evidence);

/// Names the real server in a finding address-in-use about one.
void name_answering_server(const DirectorEvidence &director, vrrp::Diagnosis &diagnosis);

}  // namespace sempervivum::ctl
