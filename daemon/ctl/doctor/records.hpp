/// The result of `keepalivedctl doctor`. The described members are its JSON keys.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/describe.hpp"
#include "daemon/api/record.hpp"
#include "daemon/ctl/doctor/adverts.hpp"
#include "daemon/ctl/doctor/cause.hpp"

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
  /// True if it runs CARP: `vrid` is then its VHID, and `priority` its skew.
  record::Omittable<bool> carp{};
};
BOOST_DESCRIBE_STRUCT(DoctorRouter, (), (interface, vrid, from, priority, version, interval, addresses, instance, carp))

/// A remark about something that could not be checked, or that is a mistake only at some sites.
struct DoctorNote {
  std::string instance;
  std::string text;
  /// A name that scripts can rely on. Only some notes have one.
  record::Omittable<std::string> name{};
  /// It may explain an outage, so the report does not say that nothing is wrong.
  bool may_explain = false;
};
BOOST_DESCRIBE_STRUCT(DoctorNote, (), (instance, text, name, may_explain))

struct DoctorReport {
  std::vector<DoctorRouter> routers{};
  /// The most likely cause is the first.
  std::vector<Cause> findings{};
  std::vector<DoctorNote> notes{};
  double seconds = 0;
  std::string file{};
  std::vector<std::string> examined{};
  std::vector<std::string> not_examined{};
  /// Earlier releases do not write it.
  std::optional<std::vector<AdvertReport>> instances{};
  /// Something was examined, and no instance or IPVS table was left out.
  bool complete = false;
  /// The addresses of the host at which a unicast peer may reach it.
  std::vector<base::IpAddress> addresses{};
  /// This host has sent adverts.
  bool is_master = false;
  /// The number of instances whose adverts were examined, and of those that were not.
  std::size_t examined_instances = 0;
  std::size_t skipped_instances = 0;
  /// The number of virtual servers that were looked up in the kernel's table, and whether that could not be read.
  std::size_t examined_services = 0;
  bool lacks_ipvs_table = false;

  bool has_error() const;
  /// Returns whether enough was examined to say that nothing is wrong: the report is complete, and a daemon answered.
  bool is_conclusive() const;
  bool has_examined() const { return examined_instances + examined_services > 0; }
};
BOOST_DESCRIBE_STRUCT(DoctorReport, (),
                      (routers, findings, notes, seconds, file, examined, not_examined, instances, complete, addresses))

}  // namespace sempervivum::ctl
