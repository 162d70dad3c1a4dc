/// Writes the report of `keepalivedctl report`: the configuration, the events, and the VRRP process's input record.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <string>
#include <vector>

#include "daemon/api/http_server.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/side_process.hpp"
#include "daemon/parent/children.hpp"

namespace sempervivum::daemon {

class ReportWriter {
 public:
  ReportWriter(boost::asio::io_context &io, const Configurations &configurations, const EventHistory &events)
      : io_{io}, configurations_{configurations}, events_{events}, timeout_{io} {}

  /// Asks the VRRP process for its record. Clients that ask while a report is being written share that report.
  void request(const Child &vrrp, HttpServer::Respond respond);
  /// Completes the report with the record of the VRRP process.
  void finish(const std::string &record);

 private:
  boost::asio::io_context &io_;
  const Configurations &configurations_;
  const EventHistory &events_;
  std::vector<HttpServer::Respond> clients_;
  /// The newest event at the request. The record may lack the input of a later decision, whose replay would then fail.
  EventHistory::Id last_event_ = 0;
  boost::asio::steady_timer timeout_;
  std::unique_ptr<SideProcess> writing_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
