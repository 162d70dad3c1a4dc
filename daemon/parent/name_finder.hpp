/// Resolves and caches the host names that email needs: the mail server's address and this host's fully qualified name.
///
/// A DNS lookup may take a minute, so a side process performs it, and neither startup nor reload waits for it. The last
/// result applies meanwhile. A name that has never been resolved is retried periodically.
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

  /// Starts the lookups that this configuration needs, and abandons earlier ones.
  void follow(const parser::GlobalDefs &global);
  /// Returns the latest results for the names that a configuration needs.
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
  /// The lookup in progress. Names are resolved one at a time, so that a slow lookup does not withhold an earlier
  /// result.
  NameQuestion asked_;
  bool missing_ = false;
  /// The addresses of mail servers by name. Entries are never removed.
  std::map<std::string, base::IpAddress> servers_;
  std::string host_;
  /// The smtp_server for which a failed lookup has already been logged.
  std::string complained_;
  std::unique_ptr<SideProcess> asking_;
  boost::asio::steady_timer retry_;
  /// The delay before the next retry, which doubles each time.
  std::chrono::seconds patience_{};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
