// Evaluation of replies: the part of each check that does no I/O.
#include <openssl/err.h>

#include <array>
#include <boost/asio/ssl/error.hpp>
#include <string>

#include "catch.hpp"
#include "checkers/engine/check_log.hpp"
#include "checkers/probes/dns_probe.hpp"
#include "checkers/probes/misc_probe.hpp"
#include "checkers/probes/ping_probe.hpp"
#include "checkers/probes/smtp_probe.hpp"
#include "checkers/probes/udp_probe.hpp"
#include "checkers/service/real_server_weight.hpp"

namespace verdicts_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using RunKind = base::RunResult::Kind;

namespace {

std::vector<std::byte> bytes(std::string_view text) {
  std::vector<std::byte> all;
  for (const char c : text) all.push_back(static_cast<std::byte>(c));
  return all;
}

std::optional<int> code_of(std::initializer_list<std::string_view> pieces) {
  SmtpReply reply;
  for (const auto piece : pieces)
    if (reply.feed(piece) != SmtpReply::State::incomplete) return reply.code();
  return std::nullopt;
}

std::vector<std::string> lines_of(const ProbeReport &report, const CheckPlan &check) {
  Effects effects;
  log_probe_report(report, {check, "[192.0.2.10]:tcp:80", "[192.0.2.1]:tcp:80"}, effects);
  std::vector<std::string> lines;
  for (const auto &effect : effects) lines.push_back(std::get<WriteLog>(effect).line);
  return lines;
}

CheckPlan check_of(Probe probe, unsigned retry) {
  CheckPlan check;
  check.probe = std::move(probe);
  check.verdict.retry = retry;
  return check;
}

}  // namespace

TEST_CASE("a script's exit status decides the result") {
  struct Row {
    base::RunResult result;
    bool dynamic;
    Outcome outcome;
  };
  const auto weighed = [](Contribution by) { return Outcome{Outcome::Kind::good, "", by}; };
  const auto unrunnable = [](const std::string &why) {
    auto outcome = untried("the script cannot be run: " + why);
    outcome.is_unrunnable = true;
    return outcome;
  };
  const std::array rows{
      Row{{RunKind::exited, 0}, false, good()},
      Row{{RunKind::exited, 1}, false, bad("exited with status 1", FailureKind::exit_status, 1)},
      Row{{RunKind::exited, 2}, false, bad("exited with status 2", FailureKind::exit_status, 2)},
      Row{{RunKind::exited, 1}, true, bad("exited with status 1", FailureKind::exit_status, 1)},
      Row{{RunKind::exited, 0}, true, weighed({})},
      Row{{RunKind::exited, 2}, true, weighed({0, true})},
      Row{{RunKind::exited, 255}, true, weighed({253, true})},
      Row{{RunKind::signalled, 9}, true, bad("due to signal 9", FailureKind::signal, 9)},
      Row{{RunKind::timed_out, 0}, false, bad("timed out", FailureKind::timeout)},
      Row{{RunKind::not_started, EACCES}, true, unrunnable("Permission denied")},
      Row{{RunKind::excused, 0}, false, unrunnable("it fails, and has never worked")},
      Row{{RunKind::not_started, ENOMEM}, false, postponed("could not be started: Cannot allocate memory")},
  };
  for (const auto &row : rows) {
    CAPTURE(row.result.code, row.dynamic);
    CHECK(evaluate_misc(row.result, row.dynamic) == row.outcome);
  }
}

TEST_CASE("an SMTP reply may be split at any point") {
  CHECK(code_of({"220 mail.example\r\n"}) == 220);
  CHECK(code_of({"2", "5", "0", " ok", "\n"}) == 250);
  CHECK(code_of({"250\n"}) == 250);
  CHECK(code_of({"250-first\r\n250 second\r\n"}) == 250);
  CHECK(code_of({"220-wait\r\n", "220-still\r", "\n22", "0 mail.example\r\n"}) == 220);
  CHECK(code_of({"220-first\r\n554 go away\r\n"}) == 554);
  CHECK(code_of({"220-first\r\n"}) == std::nullopt);
  CHECK(code_of({"abc\r\n"}) == std::nullopt);
  CHECK(code_of({"22\n"}) == std::nullopt);
}

TEST_CASE("an oversized SMTP reply is rejected") {
  for (const auto *piece : {"x", "220-x\r\n"}) {
    SmtpReply reply;
    auto state = SmtpReply::State::incomplete;
    for (std::size_t count = 0; count <= SmtpReply::max_size && state == SmtpReply::State::incomplete; ++count)
      state = reply.feed(piece);
    CHECK(state == SmtpReply::State::wrong);
  }
}

TEST_CASE("a DNS query follows RFC 1035") {
  const auto question = encode_question(0x1234, "a.example", 28);
  REQUIRE(question);
  CHECK(*question == bytes(std::string_view{"\x12\x34\x01\x00\x00\x01\0\0\0\0\0\0\x01"
                                            "a\x07"
                                            "example\0\x00\x1c\x00\x01",
                                            27}));
  CHECK(encode_question(1, ".", 6)->size() == 17);
  CHECK(encode_question(1, "a.", 6) == encode_question(1, "a", 6));
  CHECK_FALSE(encode_question(1, "a..b", 6));
  CHECK_FALSE(encode_question(1, std::string(64, 'a'), 6));
  std::string endless;
  for (int label = 0; label < 60; ++label) endless += "abcd.";
  CHECK_FALSE(encode_question(1, endless, 6));
}

TEST_CASE("a DNS response must match the query and have no error") {
  using Kind = DnsAnswer::Kind;
  const auto evaluate = [](std::string_view head) {
    return evaluate_dns_answer(bytes(std::string{head} + std::string(8, '\0')), 0x1234);
  };
  CHECK(evaluate({"\x12\x34\x81\x80", 4}) == DnsAnswer{Kind::good, 0});
  CHECK(evaluate({"\x12\x34\x81\x83", 4}) == DnsAnswer{Kind::refused, 3});
  CHECK(evaluate({"\x12\x35\x81\x80", 4}).kind == Kind::foreign);
  CHECK(evaluate({"\x12\x34\x01\x80", 4}).kind == Kind::foreign);
  CHECK(evaluate_dns_answer(bytes("\x12\x34\x81"), 0x1234).kind == Kind::foreign);
}

TEST_CASE("an echo reply must match the request") {
  for (const auto family : {base::Family::ipv4, base::Family::ipv6}) {
    auto reply = encode_echo(family, 7);
    CHECK_FALSE(is_echo_reply(family, reply, 7));
    reply[0] = family == base::Family::ipv4 ? std::byte{0} : std::byte{129};
    CHECK(is_echo_reply(family, reply, 7));
    CHECK_FALSE(is_echo_reply(family, reply, 8));
    CHECK_FALSE(is_echo_reply(family, std::span{reply}.first(7), 7));
  }
}

TEST_CASE("a UDP reply must have the configured length and prefix") {
  UdpProbe probe;
  probe.min_reply_length = 2;
  probe.max_reply_length = 4;
  probe.reply = parser::BytePattern{std::string{"\x10\xff"}, std::string{"\xf0\x00", 2}};
  CHECK(evaluate_udp_reply(probe, bytes("\x1f-")) == good());
  CHECK(evaluate_udp_reply(probe, bytes("\x1f---")) == good());
  CHECK(evaluate_udp_reply(probe, bytes("\x1f----")).kind == Outcome::Kind::bad);
  CHECK(evaluate_udp_reply(probe, bytes("\x1f")).kind == Outcome::Kind::bad);
  CHECK(evaluate_udp_reply(probe, bytes("\x2f--")).kind == Outcome::Kind::bad);
}

TEST_CASE("without a pattern a UDP reply of any length passes") {
  CHECK(evaluate_udp_reply(UdpProbe{}, bytes(std::string(600, 'x'))) == good());
}

TEST_CASE("a tracked file's value changes the server's weight or marks it down") {
  CHECK(file_effect(3, {2, false}) == FileEffect{true, 6});
  CHECK(file_effect(3, {2, true}) == FileEffect{true, -6});
  CHECK(file_effect(0, {0, false}) == FileEffect{true, 0});
  CHECK(file_effect(1, {0, false}) == FileEffect{false, 0});
  CHECK(file_effect(1, {0, true}) == FileEffect{true, 0});
  CHECK(file_effect(-2147483648LL, {1, false}) == FileEffect{false, 0});
}

TEST_CASE("an explanation has a line of its own, and leaves keepalived's line as it is") {
  const auto late = timed_out("read timeout from socket.", std::chrono::milliseconds{1500});
  CHECK(lines_of({late, true, false, false}, check_of(DnsProbe{}, 2)) ==
        std::vector<std::string>{"DNS_CHECK of service [192.0.2.10]:tcp:80 of VS [192.0.2.1]:tcp:80: read timeout from "
                                 "socket. connect_timeout allows 1.5 s for each step",
                                 "DNS_CHECK ([192.0.2.10]:tcp:80) read timeout from socket. after 2 retries"});
  SmtpProbe mail;
  mail.target.address = *base::IpAddress::parse("192.0.2.10");
  mail.target.port = 25;
  auto silent = timed_out("Read timeout from server", std::chrono::seconds{2});
  silent.in_dialogue = true;
  const auto lines = lines_of({silent, true, false, false}, check_of(mail, 1));
  CHECK(lines.front().ends_with("Read timeout from server; connect_timeout allows 2 s for each step"));
  CHECK(lines.back() == "SMTP_CHECK Read timeout from server [192.0.2.10]:25");
}

TEST_CASE("verdicts are logged with keepalived's messages") {
  const auto tcp = check_of(TcpProbe{}, 3);
  CHECK(lines_of({bad("x"), true, false, true}, tcp).back() == "TCP_CHECK on service [192.0.2.10]:tcp:80 failed.");
  CHECK(lines_of({bad("x"), true, false, false}, tcp).back() ==
        "TCP_CHECK on service [192.0.2.10]:tcp:80 failed after 3 retries.");
  CHECK(lines_of({good(), true, true, false}, tcp) ==
        std::vector<std::string>{"TCP connection to [192.0.2.10]:tcp:80 success."});
  CHECK(lines_of({good(), false, true, true}, tcp) ==
        std::vector<std::string>{"TCP connection to [192.0.2.10]:tcp:80 success."});
  CHECK(lines_of({good(), false, true, false}, tcp).empty());
  CHECK(lines_of({bad("x"), false, true, false}, tcp).empty());
  const auto web = check_of(HttpProbe{}, 1);
  CHECK(lines_of({bad("x"), true, false, true}, web).back() ==
        "HTTP_CHECK on service [192.0.2.10]:tcp:80 failed after 1 retries.");
  const auto host = check_of(PingProbe{}, 1);
  CHECK(lines_of({bad("x"), true, false, false}, host).back() ==
        "ICMP CHECK on service [192.0.2.10]:tcp:80 of [192.0.2.1]:tcp:80 failed after 1 retries.");
  const auto names = check_of(DnsProbe{}, 2);
  CHECK(lines_of({bad("read error occurred. (rcode = 3)"), true, false, false}, names).back() ==
        "DNS_CHECK ([192.0.2.10]:tcp:80) read error occurred. (rcode = 3) after 2 retries");
  SmtpProbe mail;
  mail.target.address = *base::IpAddress::parse("192.0.2.10");
  mail.target.port = 25;
  CHECK(lines_of({bad("No route to the server"), true, false, false}, check_of(mail, 1)).back() ==
        "SMTP_CHECK Could not connect to server [192.0.2.10]:25");
  auto greeting = bad("Bad greeting banner from server");
  greeting.in_dialogue = true;
  CHECK(lines_of({greeting, true, false, false}, check_of(mail, 1)).back() ==
        "SMTP_CHECK Bad greeting banner from server [192.0.2.10]:25");
  MiscProbe program;
  program.command.made().path = "/bin/false";
  CHECK(lines_of({bad("exited with status 1"), true, false, true}, check_of(program, 0)) ==
        std::vector<std::string>{"Misc check for [[192.0.2.10]:tcp:80 VS [192.0.2.1]:tcp:80] by [/bin/false] failed "
                                 "with retry disabled (exited with status 1)."});
}

TEST_CASE("the failure of a server that never came up is logged once") {
  const auto tcp = check_of(TcpProbe{}, 3);
  CHECK(
      lines_of({bad("Connection refused"), false, false, true}, tcp) ==
      std::vector<std::string>{"TCP_CHECK of service [192.0.2.10]:tcp:80 of VS [192.0.2.1]:tcp:80: Connection refused",
                               "TCP_CHECK on service [192.0.2.10]:tcp:80 failed."});
  CHECK(lines_of({bad("Connection refused"), false, false, false}, tcp).empty());
  CHECK(lines_of({untried("no such address"), false, false, true}, tcp) ==
        std::vector<std::string>{"TCP_CHECK of service [192.0.2.10]:tcp:80 of VS [192.0.2.1]:tcp:80: no such address"});
  CHECK(lines_of({untried("no such address"), false, false, false}, tcp).empty());
}

TEST_CASE("single failures are logged if that is configured") {
  auto tcp = check_of(TcpProbe{}, 3);
  tcp.log_all_failures = true;
  CHECK(lines_of({bad("refused"), false, true, false}, tcp) ==
        std::vector<std::string>{"TCP_CHECK of service [192.0.2.10]:tcp:80 of VS [192.0.2.1]:tcp:80: refused"});
}

TEST_CASE("a lack of memory in the TLS library yields no verdict on the server") {
  const auto tls_error = [](int reason) {
    return boost::system::error_code{static_cast<int>(ERR_PACK(ERR_LIB_SSL, 0, reason)),
                                     boost::asio::error::get_ssl_category()};
  };
  CHECK(socket_failure(tls_error(ERR_R_MALLOC_FAILURE), bad("refused")).lacked_resources);
  CHECK(socket_failure(tls_error(SSL_R_WRONG_VERSION_NUMBER), bad("refused")) == bad("refused", FailureKind::tls));
}

}  // namespace verdicts_test
