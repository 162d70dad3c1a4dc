/// Reports the status of the checker process: virtual servers, real servers and their connection counts.
///
/// The event loop copies the state of the checks. A short-lived thread reads the kernel's statistics and writes the
/// JSON.
///
/// Thread: that of the io_context.
#pragma once

#include <memory>

#include "checkers/service/status.hpp"
#include "checkers/table/own_changes.hpp"
#include "daemon/children/child_process.hpp"
#include "daemon/snmp/ipvs_statistics_cache.hpp"
#include "event/side_thread.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

class CheckersReporter {
 public:
  /// `later` records the changes of the table since `status` was taken.
  void report(const parser::Config &config, checkers::Status status, std::shared_ptr<const checkers::OwnChanges> later,
              const ReportCallback &to);

 private:
  /// Null if IPVS cannot be read.
  std::shared_ptr<IpvsStatisticsCache> statistics_cache_;
  std::unique_ptr<event::SideThread> writer_;
};

}  // namespace sempervivum::daemon
