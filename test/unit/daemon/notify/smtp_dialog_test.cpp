#include "daemon/notify/smtp_dialog.hpp"

#include "catch.hpp"

namespace smtp_dialog_test {

using namespace sempervivum::daemon;
using Outcome = SmtpDialog::Outcome;

namespace {

OutgoingMail sample_mail() {
  return {.host = "a.example", .from = "Us <us@example>", .to = {"one@example", "two@example"}, .message = "M\r\n"};
}

/// Feeds the server's replies to the dialogue and returns our commands.
std::string converse(SmtpDialog &dialog, std::initializer_list<std::string_view> lines) {
  std::string commands;
  for (const auto line : lines) commands += dialog.handle_reply_line(line);
  return commands;
}

}  // namespace

TEST_CASE("one SMTP command is sent per reply") {
  SmtpDialog dialog{sample_mail()};
  CHECK(converse(dialog, {"220 x", "250 x", "250 x", "250 x", "250 x", "354 x", "250 x"}) ==
        "HELO a.example\r\nMAIL FROM:<us@example>\r\nRCPT TO:<one@example>\r\nRCPT TO:<two@example>\r\n"
        "DATA\r\nM\r\n.\r\nQUIT\r\n");
  CHECK(dialog.outcome() == Outcome::sent);
}

TEST_CASE("a multi-line reply counts as one reply") {
  SmtpDialog dialog{sample_mail()};
  CHECK(dialog.handle_reply_line("220-welcome\r").empty());
  CHECK(dialog.handle_reply_line("220 go\r") == "HELO a.example\r\n");
}

TEST_CASE("a refused recipient is skipped, and the mail fails if all are refused") {
  SmtpDialog dialog{sample_mail()};
  CHECK(converse(dialog, {"220 x", "250 x", "250 x", "550 x", "250 x"}).ends_with("DATA\r\n"));
  SmtpDialog lonely{sample_mail()};
  CHECK(converse(lonely, {"220 x", "250 x", "250 x", "550 x", "551 nobody"}).ends_with("QUIT\r\n"));
  CHECK(lonely.outcome() == Outcome::failed);
  CHECK(lonely.reason() == "551 nobody");
}

TEST_CASE("a refusal by the server ends the dialogue, and later replies are ignored") {
  const std::vector<std::string_view> good{"220 x", "250 x", "250 x", "250 x", "250 x", "354 x", "250 x"};
  for (const std::size_t step : {0U, 1U, 2U, 5U, 6U}) {
    SmtpDialog dialog{sample_mail()};
    for (std::size_t at = 0; at < step; ++at) dialog.handle_reply_line(good[at]);
    CHECK(dialog.handle_reply_line("garbage") == "QUIT\r\n");
    CHECK(dialog.outcome() == Outcome::failed);
    CHECK(dialog.handle_reply_line("250 x").empty());
  }
}

TEST_CASE("a line with a dot at its beginning does not end the message") {
  auto dotted = sample_mail();
  dotted.message = ".a\r\n..\r\nb.\r\n";
  SmtpDialog dialog{dotted};
  CHECK(converse(dialog, {"220 x", "250 x", "250 x", "250 x", "250 x", "354 x"})
            .ends_with("DATA\r\n..a\r\n...\r\nb.\r\n.\r\n"));
}

TEST_CASE("a message has keepalived's headers in keepalived's order") {
  CHECK(compose(sample_mail(), "D", "S", "one\ntwo") ==
        "Date: D\r\nFrom: Us <us@example>\r\nSubject: S\r\nX-Mailer: Keepalived\r\nTo: one@example, two@example\r\n"
        "\r\none\r\ntwo\r\n\r\n");
}

TEST_CASE("the headers of a message have no control characters") {
  auto mail = sample_mail();
  mail.from = "us\a";
  mail.to = {"them\n"};
  CHECK_THAT(compose(mail, "D", "gr\xfcn\r\nBcc:\tx\x1b", ""),
             Catch::Matchers::StartsWith("Date: D\r\nFrom: us\\x07\r\nSubject: gr\xfcn\\x0d\\x0aBcc: x\\x1b\r\n"
                                         "X-Mailer: Keepalived\r\nTo: them\\x0a\r\n"));
}

TEST_CASE("no line of a message exceeds the SMTP limit, however many recipients it has") {
  auto many = sample_mail();
  many.to.assign(60, "somebody-with-a-name@department.example.net");
  const auto message = compose(many, "D", "S", "body");
  std::size_t longest = 0;
  std::size_t names = 0;
  for (std::size_t at = 0; at < message.size();) {
    const auto end = message.find("\r\n", at);
    const auto line = std::string_view{message}.substr(at, end - at);
    longest = std::max(longest, line.size());
    names += line.find("somebody") != std::string_view::npos;
    if (line.starts_with(' ')) CHECK(line.starts_with(" somebody"));
    at = end + 2;
  }
  CHECK(longest <= 78);
  CHECK(names == 60);
}

TEST_CASE("the SMTP envelope has the address without a display name") {
  CHECK(bare_address("a@b") == "a@b");
  CHECK(bare_address("Some <Name> <a@b>") == "a@b");
  CHECK(bare_address("broken <a@b") == "a@b");
}

}  // namespace smtp_dialog_test
