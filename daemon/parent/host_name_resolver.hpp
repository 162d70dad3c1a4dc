/// Resolves and caches the mail server's address and this host's fully qualified name.
///
/// A DNS lookup may take a minute, so a side process performs it, and neither startup nor reload waits for it. The last
/// result applies meanwhile. A name that has never been resolved is retried periodically.
///
/// Mails wait for this host's name, so the short name becomes the result if the first lookup fails or is slow.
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
#include "base/retry.hpp"
#include "daemon/config/resolved_names.hpp"
#include "daemon/ipc/side_process.hpp"
#include "parser/model/global.hpp"

namespace sempervivum::daemon {

class HostNameResolver {
 public:
  /// `on_change` is called from the loop when known() has changed.
  HostNameResolver(boost::asio::io_context &io, base::Log log, std::function<void()> on_change)
      : io_{io}, log_{log}, on_change_{std::move(on_change)}, retry_{io}, short_name_timer_{io} {}

  /// Starts the lookups that this configuration needs, and abandons earlier ones.
  void follow(const parser::GlobalDefs &global);
  /// Returns the latest results for the names that a configuration needs.
  DnsResults known(const parser::GlobalDefs &global) const;

 private:
  void look_up_all();
  void look_up(DnsLookups question);
  void on_result(const DnsResults &found);
  void on_server_result(const DnsResults &found);
  void on_own_name_result(const DnsResults &found);
  void use_short_name();
  void retry_later();

  boost::asio::io_context &io_;
  base::Log log_;
  std::function<void()> on_change_;
  DnsLookups question_;
  /// The lookup in progress. Names are resolved one at a time, so that a slow lookup does not withhold an earlier
  /// result.
  DnsLookups in_progress_;
  bool missing_ = false;
  /// The addresses of mail servers by name. Entries are never removed.
  std::map<std::string, base::IpAddress> servers_;
  std::string host_;
  bool has_asked_own_name_ = false;
  /// The smtp_server for which a failed lookup has already been logged.
  std::string logged_server_;
  std::unique_ptr<SideProcess> asking_;
  boost::asio::steady_timer retry_;
  boost::asio::steady_timer short_name_timer_;
  /// The delay before the next retry, which doubles each time.
  std::chrono::seconds retry_delay_{};
  /// Repeats a lookup for which no process could be started.
  base::Retry start_retry_{io_, [this] { look_up(in_progress_); }};
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
