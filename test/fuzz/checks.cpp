// Any bytes as what a checked server answers: every reader ends, reads nothing outside
// them, and comes to an outcome; however they are cut into pieces it is the same one. As in
// keepalived, though, a pattern sees a header only together with the bytes that arrive with it.
//
// An input that begins with "smtp", "ping4" or "ping6" is also played to the real probe of that kind. The next letter
// says how the server ends: "s" stays silent, "r" repeats itself, and any other closes. A "|" separates the pieces.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>

#include "checkers/probes/dns_probe.hpp"
#include "checkers/probes/http_reply.hpp"
#include "checkers/probes/ping_probe.hpp"
#include "checkers/probes/smtp_probe.hpp"
#include "checkers/probes/udp_probe.hpp"
#include "sample.hpp"
#include "scripted_server.hpp"

namespace {

using namespace sempervivum;
using namespace sempervivum::checkers;
using fuzz::ServerScript;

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

ServerScript script_of(std::string_view text) {
  ServerScript script;
  if (text.empty()) return script;
  if (text[0] == 's') script.end = ServerScript::End::stays_silent;
  // Repetitions are slow, and short ones would take a second to reach the limit of a reply.
  constexpr std::size_t min_repeated_size = 512;
  if (text[0] == 'r' && text.size() > min_repeated_size && fuzz::is_in_sample(text))
    script.end = ServerScript::End::repeats;
  for (std::size_t begin = 1, end = 0; begin < text.size(); begin = end + 1) {
    end = std::min(text.find('|', begin), text.size());
    if (end > begin) script.pieces.push_back(text.substr(begin, end - begin));
  }
  return script;
}

template <class Probe>
bool passes(Probe plan, base::Family family, const ServerScript &script) {
  using namespace std::chrono_literals;
  plan.target.address = base::IpAddress::any(family);
  plan.target.timeout = script.end == ServerScript::End::stays_silent ? base::Duration{1ms} : base::Duration{1h};
  const auto outcome = fuzz::play(script, [&](ProbeTools tools) { return probe(plan, tools, base::Instant::max()); });
  expect(outcome.kind != Outcome::Kind::untried && outcome.why.empty() == (outcome.kind == Outcome::Kind::good));
  return outcome.kind == Outcome::Kind::good;
}

void talk_to_mail_server(const ServerScript &script) {
  std::string sent;
  for (const auto piece : script.pieces) sent += piece;
  if (passes(SmtpProbe{}, base::Family::ipv4, script))
    expect(sent.find("220") != std::string::npos && sent.find("250") != std::string::npos);
}

void ping(base::Family family, const ServerScript &script) {
  const char type = family == base::Family::ipv4 ? '\x00' : '\x81';
  const bool has_reply = std::ranges::any_of(script.pieces, [type](std::string_view piece) {
    return piece.size() >= 8 && piece[0] == type && piece[6] == 0 && piece[7] == 1;
  });
  const bool passed = passes(PingProbe{}, family, script);
  // The short timeout for a silent server may expire before its reply is read.
  expect(passed == has_reply || (has_reply && script.end == ServerScript::End::stays_silent));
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
  UdpProbe probe;
  probe.reply = parser::BytePattern{"ok", "\xff"};
  expect(evaluate_udp_reply(probe, bytes).kind == Outcome::Kind::bad || size <= probe.max_reply_length);
  if (text.starts_with("smtp")) talk_to_mail_server(script_of(text.substr(4)));
  if (text.starts_with("ping4")) ping(base::Family::ipv4, script_of(text.substr(5)));
  if (text.starts_with("ping6")) ping(base::Family::ipv6, script_of(text.substr(5)));
  return 0;
}
