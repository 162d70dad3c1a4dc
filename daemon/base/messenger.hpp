/// The interface for notifications through FIFOs and by mail.
///
/// daemon/notify/messenger implements it; the lower libraries see only this interface. Neither call blocks or reports
/// whether the message was delivered.
#pragma once

#include <string>
#include <string_view>

namespace sempervivum::base {

struct Mail {
  /// The subject, without the router_id prefix.
  std::string subject;
  /// One line, or several separated by "\n".
  std::string body;

  bool operator==(const Mail &) const = default;
};

class Messenger {
 public:
  Messenger() = default;
  Messenger(const Messenger &) = delete;
  Messenger &operator=(const Messenger &) = delete;
  virtual ~Messenger();

  /// Writes one line, given without its newline, to every configured FIFO.
  virtual void write_line(std::string_view line) = 0;
  virtual void send(Mail mail) = 0;
};

/// Returns a messenger that discards everything.
Messenger &null_messenger() noexcept;

}  // namespace sempervivum::base
