/// Reports the status of the VRRP process.
///
/// The protocol thread copies a few instances per loop iteration, and a short-lived thread converts the copies to JSON.
/// The dump in the format of SIGJSON cannot be made from copies, so the loop writes it, a few instances at a time.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/lifeline.hpp"
#include "daemon/children/child_process.hpp"
#include "event/side_thread.hpp"
#include "vrrp/engine/dump_view.hpp"

namespace sempervivum::daemon {

class VrrpReporter {
 public:
  /// Returns a view of the running state, which is valid only in the current loop iteration.
  using View = std::function<vrrp::DumpView()>;

  VrrpReporter(boost::asio::io_context &io, View view) : io_{io}, view_{std::move(view)} {}

  void report(ReportKind kind, const ReportCallback &to);
  /// Calls `make` in the writer thread and passes its result to `to`.
  void report_in_thread(const std::function<std::string()> &make, const ReportCallback &to) {
    write([make, to] { to(make()); });
  }

 private:
  /// Does one part of the work, and returns whether it was the last.
  using Step = std::function<bool()>;

  void take_turns(const std::shared_ptr<const Step> &step);
  Step copying(const ReportCallback &to);
  Step dumping(const ReportCallback &to);
  void write(const std::function<void()> &work);

  boost::asio::io_context &io_;
  View view_;
  std::unique_ptr<event::SideThread> writer_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
