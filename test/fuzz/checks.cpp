// Any bytes as what a checked server answers: every reader ends, reads nothing outside
// them, and comes to an outcome; however they are cut into pieces it is the same one. As in
// keepalived, though, a pattern sees a header only together with the bytes that arrive with it.
#include <cstdint>
#include <cstdlib>
#include <span>
#include <string_view>

#include "checkers/probes/dns_probe.hpp"
#include "checkers/probes/http_reply.hpp"
#include "checkers/probes/ping_probe.hpp"
#include "checkers/probes/smtp_probe.hpp"
#include "checkers/probes/udp_probe.hpp"

namespace {

using namespace sempervivum;
using namespace sempervivum::checkers;

void expect(bool held) {
  if (!held) std::abort();
}

HttpPage plain_page() {
  HttpPage page;
  page.statuses = {{200, 299}};
  return page;
}

HttpPage searched_page() {
  auto page = plain_page();
  page.regex.made().text = "o+k";
  page.regex.made().max_offset = 100;
  return page;
}

bool is_good(const HttpPage &page, std::string_view answer, std::size_t piece) {
  HttpReply reply{page, true};
  for (std::size_t at = 0; at < answer.size(); at += piece)
    if (reply.feed(answer.substr(at, piece)) != HttpReply::State::more) break;
  const auto outcome = reply.evaluate();
  expect(outcome.kind == Outcome::Kind::good || !outcome.why.empty());
  return outcome.kind == Outcome::Kind::good;
}

bool may_match_in_header(std::string_view answer) {
  const auto last_end = answer.rfind("\r\n\r\n");
  return last_end != std::string_view::npos && answer.find("ok") < last_end;
}

void read_page(std::string_view answer) {
  static const auto plain = plain_page(), searched = searched_page();
  const std::size_t whole = answer.size() + 1, piece = 7;
  expect(is_good(plain, answer, piece) == is_good(plain, answer, whole));
  const bool in_pieces = is_good(searched, answer, piece), at_once = is_good(searched, answer, whole);
  expect(in_pieces == at_once || (at_once && may_match_in_header(answer)));
}

void read_mail_server(std::string_view answer) {
  SmtpReply reply;
  reply.feed(answer);
  const auto code = reply.code();
  expect(!code || (*code >= 0 && *code <= 999));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t *data, std::size_t size) {
  const std::string_view text{reinterpret_cast<const char *>(data), size};
  const auto bytes = std::as_bytes(std::span{data, size});
  read_page(text);
  read_mail_server(text);
  const auto answer = evaluate_dns_answer(bytes, 0x1234);
  expect(answer.code <= 15);
  if (const auto question = encode_question(0x1234, text, 1)) expect(question->size() <= 12 + 255 + 4);
  is_echo_reply(base::Family::ipv6, bytes, 1);
  UdpProbe probe;
  probe.reply = parser::BytePattern{"ok", "\xff"};
  expect(evaluate_udp_reply(probe, bytes).kind == Outcome::Kind::bad || size <= probe.max_reply_length);
  return 0;
}
