/// What the checker process tells operators who ask: services, their servers, and how many
/// connections each has.
///
/// The loop copies what the checks know; the kernel's figures are read, and JSON is made, in a
/// thread that ends with it.
///
/// Thread: the loop's.
#pragma once

#include <memory>

#include "checkers/status.hpp"
#include "daemon/children/child_process.hpp"
#include "daemon/snmp/ipvs_figures.hpp"
#include "event/side_thread.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

class CheckersReporter {
 public:
  void report(const parser::Config &config, checkers::Status status, const ReportTo &to);

 private:
  /// Null where IPVS cannot be read.
  std::shared_ptr<IpvsFigures> figures_;
  std::unique_ptr<event::SideThread> writer_;
};

}  // namespace sempervivum::daemon
