/// What the VRRP process tells operators who ask.
///
/// The protocol thread copies a few instances in each turn of its loop; JSON is made of the
/// copies in a thread that ends with it. The dump that SIGJSON writes has no copies to be made
/// of, and is written by a few instances at a time.
///
/// Thread: the loop's.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/lifeline.hpp"
#include "daemon/children/child_process.hpp"
#include "event/side_thread.hpp"
#include "vrrp/dump_view.hpp"

namespace sempervivum::daemon {

class VrrpReporter {
 public:
  /// Everything that runs, for one call.
  using View = std::function<vrrp::DumpView()>;

  VrrpReporter(boost::asio::io_context &io, View view) : io_{io}, view_{std::move(view)} {}

  void report(const std::string &what, const ReportTo &to);
  /// What `make` makes, in the other thread.
  void tell(const std::function<std::string()> &make, const ReportTo &to) {
    write([make, to] { to(make()); });
  }

 private:
  /// Does a part; returns whether it was the last.
  using Step = std::function<bool()>;

  void take_turns(const std::shared_ptr<const Step> &step);
  Step copying(const ReportTo &to);
  Step dumping(const ReportTo &to);
  void write(const std::function<void()> &work);

  boost::asio::io_context &io_;
  View view_;
  std::unique_ptr<event::SideThread> writer_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
