/// The output of `keepalivedctl doctor`. The described members are its JSON keys. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "vrrp/doctor/observation.hpp"
#include "vrrp/dump/instance_status.hpp"

namespace sempervivum::ctl {

struct DoctorRouter {
  std::string interface;
  base::Vrid vrid;
  base::IpAddress from;
  base::Priority priority;
  unsigned version = 0;
  /// In seconds.
  double interval = 0;
  std::vector<base::IpAddress> addresses;
  /// Our instance with that VRID.
  std::optional<std::string> instance;
};
BOOST_DESCRIBE_STRUCT(DoctorRouter, (), (interface, vrid, from, priority, version, interval, addresses, instance))

/// A remark about something that could not be checked.
struct DoctorNote {
  std::string instance;
  std::string text;
};
BOOST_DESCRIBE_STRUCT(DoctorNote, (), (instance, text))

struct DoctorReport {
  std::vector<DoctorRouter> routers{};
  std::vector<vrrp::FindingStatus> findings{};
  std::vector<DoctorNote> notes{};
  double seconds = 0;

  bool has_error() const;
};
BOOST_DESCRIBE_STRUCT(DoctorReport, (), (routers, findings, notes, seconds))

DoctorReport doctor_report(std::span<const vrrp::ExaminedInstance> instances, const vrrp::Observation &seen);
std::string to_text(const DoctorReport &report);

}  // namespace sempervivum::ctl
