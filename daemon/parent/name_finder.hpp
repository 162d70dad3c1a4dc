/// Keeps what name servers know and mails need, for the parent: the mail server's
/// address and our own full name.
///
/// Name servers may be silent for a minute, so they are asked beside the loop, by a
/// process of its own. Until they answer, the last answer counts; what has none yet is
/// asked for again and again. Neither a start nor a reload waits for any of it.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/address.hpp"
#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/config/resolved_names.hpp"
#include "daemon/ipc/side_process.hpp"
#include "parser/model/global.hpp"

namespace sempervivum::daemon {

class NameFinder {
 public:
  /// `news` is called from the loop when known() has changed.
  NameFinder(boost::asio::io_context &io, base::Log log, std::function<void()> news)
      : io_{io}, log_{log}, news_{std::move(news)}, retry_{io} {}

  /// From now on what this configuration needs; asks at once.
  void follow(const parser::GlobalDefs &global);
  /// The last answers to what a configuration needs.
  FoundNames known(const parser::GlobalDefs &global) const;

 private:
  void ask_all();
  void ask(NameQuestion question);
  void take(const FoundNames &found);
  void take_server(const FoundNames &found);
  void take_name(const FoundNames &found);
  void ask_later();

  boost::asio::io_context &io_;
  base::Log log_;
  std::function<void()> news_;
  NameQuestion question_;
  /// Of it, what is being asked: one thing at a time, for the answer to one may take a minute.
  NameQuestion asked_;
  bool missing_ = false;
  /// By the names asked for; never forgotten.
  std::map<std::string, base::IpAddress> servers_;
  std::string host_;
  /// Of smtp_server, that it cannot be found.
  std::string complained_;
  std::unique_ptr<SideProcess> asking_;
  boost::asio::steady_timer retry_;
  /// Until the next question, twice as long each time.
  std::chrono::seconds patience_{};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
