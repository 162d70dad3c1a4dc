/// Collects the evidence about a director: it reads IPVS before and after the examination of the instances. It sends no
/// packet and changes nothing.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "base/clock.hpp"
#include "daemon/ctl/doctor/director_evidence.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::ctl {

class DirectorWatch {
 public:
  /// Takes the first reading. A query would load the module ip_vs, so without `daemon_runs` it asks only a kernel that
  /// has IPVS already.
  DirectorWatch(const parser::Config &config, bool daemon_runs);

  /// Waits for up to 3.2 s after the first reading, and takes the second one.
  DirectorEvidence finish() &&;

 private:
  std::expected<IpvsReading, std::string> read() const;

  /// net_namespace_ipvs
  std::optional<std::string> namespace_;
  DirectorEvidence evidence_;
  base::Instant first_read_at_;
};

}  // namespace sempervivum::ctl
