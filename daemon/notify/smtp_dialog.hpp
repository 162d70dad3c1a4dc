/// The client side of an SMTP session (RFC 5321): maps each reply of the server to the next command. Pure.
///
/// The sequence is HELO, MAIL FROM, one RCPT TO for each recipient, DATA, the message and QUIT. If the server rejects a
/// recipient, the others still get the mail.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::daemon {

struct OutgoingMail {
  /// The name in HELO.
  std::string host;
  /// As configured: `a@b`, or `Some Name <a@b>`, of which the envelope uses a@b.
  std::string from;
  std::vector<std::string> to;
  /// Headers and body with "\r\n" line endings, before dot-stuffing.
  std::string message;
};

/// Returns the part of an address that is used in the envelope.
std::string_view bare_address(std::string_view address);

/// Returns the headers and the body. `date` has the format of RFC 5322 section 3.3.
std::string compose(const OutgoingMail &letter, std::string_view date, std::string_view subject, std::string_view body);

struct RefusedRecipient {
  std::string address;
  std::string reply;

  bool operator==(const RefusedRecipient &) const = default;
};

class SmtpDialog {
 public:
  enum class Outcome : unsigned char { open, sent, failed };

  explicit SmtpDialog(OutgoingMail letter);

  /// Handles one line from the server, without its newline. Returns the text to send, which is empty within a multiline
  /// reply and after the session has ended.
  std::string handle_reply_line(std::string_view line);

  Outcome outcome() const { return outcome_; }
  /// The server's reply that caused the failure.
  const std::string &reason() const { return reason_; }
  /// The recipients that the server has rejected so far.
  const std::vector<RefusedRecipient> &refused() const { return refused_; }

 private:
  enum class Step : unsigned char { greeting, hello, sender, recipients, data, message, quit };

  std::string advance(int code, std::string_view line);
  std::string next_recipient(int code, std::string_view line);
  std::string fail(std::string_view line);

  OutgoingMail letter_;
  Step step_ = Step::greeting;
  std::size_t recipient_ = 0;
  std::vector<RefusedRecipient> refused_;
  Outcome outcome_ = Outcome::open;
  std::string reason_;
};

}  // namespace sempervivum::daemon
