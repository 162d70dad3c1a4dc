/// In the parent: what the VRRP process says that operators want of it, for its successors and on
/// disk (api/order_record.hpp).
///
/// A process beside the parent writes, so that nobody waits for a disk. One that is full costs a
/// line in the log, and who gave the order is told.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "daemon/api/order_record.hpp"
#include "daemon/ipc/side_process.hpp"

namespace sempervivum::daemon {

class OrderStore {
 public:
  /// Reads what there is. An empty control socket: there are no files either.
  OrderStore(boost::asio::io_context &io, base::Log log, const std::string &control_socket);
  OrderStore(const OrderStore &) = delete;
  OrderStore &operator=(const OrderStore &) = delete;

  /// As JSON, for the next VRRP process.
  const std::string &text() const { return text_; }
  void keep(std::string text);
  /// Calls back when all of it has been written down, or could not be.
  void when_written(std::function<void(bool written)> done);

 private:
  void write();
  void finish(const std::optional<std::string> &trouble);

  boost::asio::io_context &io_;
  base::Log log_;
  OrderFiles files_;
  std::string text_;
  /// As far as we know, on disk.
  std::string written_;
  std::string being_written_;
  bool failed_ = false;
  std::unique_ptr<SideProcess> writing_;
  std::vector<std::function<void(bool written)>> waiting_;
};

}  // namespace sempervivum::daemon
