#include "daemon/notify/smtp_dialog.hpp"

#include <algorithm>
#include <utility>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::daemon {
namespace {

constexpr std::string_view line_end = "\r\n";

/// Dot-stuffing (RFC 5321 section 4.5.2): a line with a single dot would end the message.
std::string with_dots_doubled(std::string_view message) {
  std::string safe{message.starts_with('.') ? "." : ""};
  for (std::size_t at = 0; at < message.size(); ++at) {
    safe += message[at];
    if (message[at] == '\n' && message.substr(at + 1, 1) == ".") safe += '.';
  }
  return safe;
}

std::string with_line_ends(std::string_view text) {
  std::string lines;
  for (const char letter : text) {
    if (letter == '\n') lines += '\r';
    lines += letter;
  }
  return lines;
}

/// A control character could end the header, or reach the terminal of the mail's reader.
std::string header_text(std::string_view text) {
  auto line = base::for_log(text);
  std::ranges::replace(line, '\t', ' ');
  return line;
}

/// Returns the value of the To header, folded because mail servers reject lines of more than 998 characters.
std::string recipients(const std::vector<std::string> &to) {
  constexpr std::size_t fold_length = 78;
  std::string text;
  std::size_t length = std::string_view{"To: "}.size();
  for (const auto &recipient : to) {
    const auto address = header_text(recipient);
    if (!text.empty()) {
      const bool fits = length + address.size() + 3 <= fold_length;
      text += fits ? ", " : ",\r\n ";
      length = fits ? length + 2 : 1;
    }
    text += address;
    length += address.size();
  }
  return text;
}

}  // namespace

std::string_view bare_address(std::string_view address) {
  const auto open = address.rfind('<');
  if (open == std::string_view::npos) return address;
  const auto close = address.find('>', open);
  return address.substr(open + 1, close == std::string_view::npos ? close : close - open - 1);
}

std::string compose(const OutgoingMail &letter, std::string_view date, std::string_view subject,
                    std::string_view body) {
  return base::format("Date: {}\r\nFrom: {}\r\nSubject: {}\r\nX-Mailer: Keepalived\r\nTo: {}\r\n\r\n{}\r\n\r\n", date,
                      header_text(letter.from), header_text(subject), recipients(letter.to), with_line_ends(body));
}

SmtpDialog::SmtpDialog(OutgoingMail letter) : letter_{std::move(letter)} {}

std::string SmtpDialog::handle_reply_line(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  const bool is_continuation = line.size() > 3 && line[3] == '-';
  if (outcome_ != Outcome::open || is_continuation) return {};
  return advance(base::leading_number<int>(line), line);
}

std::string SmtpDialog::advance(int code, std::string_view line) {
  const auto answered = std::exchange(step_, static_cast<Step>(static_cast<int>(step_) + 1));
  switch (answered) {
    case Step::greeting: return code == 220 ? base::format("HELO {}{}", letter_.host, line_end) : fail(line);
    case Step::hello:
      return code == 250 ? base::format("MAIL FROM:<{}>{}", bare_address(letter_.from), line_end) : fail(line);
    case Step::sender:
      return code == 250 ? base::format("RCPT TO:<{}>{}", bare_address(letter_.to.front()), line_end) : fail(line);
    case Step::recipients: return next_recipient(code, line);
    case Step::data: return code == 354 ? with_dots_doubled(letter_.message) + ".\r\n" : fail(line);
    case Step::message:
      if (code != 250) return fail(line);
      outcome_ = Outcome::sent;
      return base::format("QUIT{}", line_end);
    case Step::quit: break;
  }
  return {};
}

std::string SmtpDialog::next_recipient(int code, std::string_view line) {
  if (code != 250 && code != 251)
    refused_.push_back({std::string{bare_address(letter_.to[recipient_])}, std::string{line}});
  if (++recipient_ == letter_.to.size())
    return refused_.size() < recipient_ ? base::format("DATA{}", line_end) : fail(line);
  step_ = Step::recipients;
  return base::format("RCPT TO:<{}>{}", bare_address(letter_.to[recipient_]), line_end);
}

std::string SmtpDialog::fail(std::string_view line) {
  outcome_ = Outcome::failed;
  reason_ = line;
  return base::format("QUIT{}", line_end);
}

}  // namespace sempervivum::daemon
