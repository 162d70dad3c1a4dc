/// Delivers mails to smtp_server, one at a time and without blocking.
///
/// The queue holds `max_queued` mails and drops the oldest on overflow. Each mail uses its own connection, which is
/// closed if a step exceeds smtp_connect_timeout. An undeliverable mail is logged and dropped, as in keepalived. Mails
/// stay queued until the server's name and this host's name are resolved, and while the host is short of resources.
///
/// Thread: one. A server that hangs costs a descriptor and a timer.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/messenger.hpp"
#include "base/retry.hpp"
#include "daemon/host/smtp_defaults.hpp"

namespace sempervivum::daemon {

struct MailSettings {
  /// Empty until the server's name is resolved.
  std::optional<base::IpAddress> server;
  std::uint16_t port = default_smtp_port;
  /// The timeout for connecting and for each reply.
  base::Duration timeout = default_smtp_timeout;
  /// The router_id, which prefixes every subject.
  std::string router;
  /// The name in HELO.
  std::string host;
  std::string from;
  /// At least one recipient.
  std::vector<std::string> to;
  /// Set while `router`, `host` or `from` has a short host name that is still being resolved.
  bool awaits_host_name = false;
};

class Mailer {
 public:
  /// A failover queues one mail for each instance before the first connection is made.
  static constexpr std::size_t max_queued = 4096;

  Mailer(boost::asio::io_context &io, base::Log log);
  ~Mailer();

  /// Replaces the settings. Queued mails go to the new server.
  void configure(MailSettings settings);
  void send(const base::Mail &mail);

 private:
  class Delivery;
  struct QueuedMail {
    base::Mail mail;
    /// The time of the event, as in the Date header.
    std::string date;
  };

  void deliver_next();
  void delivered();
  void postpone(int error);

  boost::asio::io_context &io_;
  base::Log log_;
  MailSettings settings_;
  /// A message is composed at its delivery, when the names are known.
  std::deque<QueuedMail> queue_;
  std::uint64_t lost_ = 0;
  /// The delivery of the first mail in the queue.
  std::unique_ptr<Delivery> delivery_;
  base::Retry retry_;
};

}  // namespace sempervivum::daemon
