/// The output of `keepalivedctl doctor`. The described members are its JSON keys. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "daemon/ctl/doctor_causes.hpp"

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
  /// The most likely cause is the first.
  std::vector<Cause> findings{};
  std::vector<DoctorNote> notes{};
  double seconds = 0;
  std::string file{};
  std::vector<std::string> examined{};
  std::vector<std::string> not_examined{};
  /// This host has sent adverts.
  bool is_master = false;
  /// The number of instances whose adverts were examined, and of those that were not.
  std::size_t examined_instances = 0;
  std::size_t skipped_instances = 0;

  bool has_error() const;
};
BOOST_DESCRIBE_STRUCT(DoctorReport, (), (routers, findings, notes, seconds, file, examined, not_examined))

DoctorReport doctor_report(const Evidence &evidence);
std::string to_text(const DoctorReport &report);

}  // namespace sempervivum::ctl
