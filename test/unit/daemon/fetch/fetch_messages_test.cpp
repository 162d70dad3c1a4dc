#include "daemon/fetch/fetch_messages.hpp"

#include "catch.hpp"
#include "daemon/fetch/frames.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace fetch_messages_test {

using namespace sempervivum;
using namespace sempervivum::daemon;
using namespace std::chrono_literals;

namespace {

checkers::Outcome passed(const checkers::Outcome &outcome) {
  const auto report = decode_fetch_report(encode(FetchAnswer{7, outcome}));
  REQUIRE(report);
  CHECK(std::get<FetchAnswer>(*report).id == 7);
  return std::get<FetchAnswer>(*report).outcome;
}

std::string raw_answer(std::uint8_t verdict, const std::string &why, const std::string &received = {}) {
  return encode(FetchAnswer{}).substr(0, 1) +
         ByteWriter{}.put(FetchId{1}, verdict, why, received, base::FailureKind::other, 0).take();
}

}  // namespace

TEST_CASE("a request has everything about its own url, and no other url") {
  checkers::HttpProbe plan{.target = {*base::IpAddress::parse("fd00::1"), 0, {}, 3s},
                           .tls = true,
                           .protocol = parser::HttpProtocol::http_1_1,
                           .pages = {}};
  const checkers::PagePattern pattern{"o+k", true, {"caseless"}, 3, 9};
  const checkers::HttpPage page{"/b", "host", "name", {{200, 204}, {301, 301}}, "digest", pattern, true};
  plan.pages = {{}, page};
  const base::Instant end{90s};
  const auto command = decode_fetch_command(encode(5, {std::make_shared<checkers::HttpProbe>(plan), 1}, end));
  REQUIRE(command);
  const auto &request = std::get<FetchRequest>(*command);
  plan.pages = {page};
  CHECK(request.plan == plan);
  CHECK(request.id == 5);
  CHECK(request.end == end);
  CHECK_FALSE(request.is_traced);
}

TEST_CASE("the setup carries the keys") {
  const checkers::FetchSetup setup{true, {"password", "ca", "certificate", "key"}};
  CHECK(std::get<checkers::FetchSetup>(decode_fetch_command(encode(setup)).value()) == setup);
}

TEST_CASE("each kind of outcome arrives as it is") {
  for (const auto &outcome : {checkers::good(), checkers::bad("a", base::FailureKind::status, 503),
                              checkers::untried("b"), checkers::postponed("c")})
    CHECK(passed(outcome) == outcome);
}

TEST_CASE("a reason arrives short and printable, and cannot set a weight") {
  CHECK(passed(checkers::bad("a\nb\x1b[2J\x9b")) == checkers::bad("a?b?[2J?"));
  CHECK(passed(checkers::bad(std::string(5000, 'x'))).why.size() == max_fetch_reason_size);
  CHECK(passed({checkers::Outcome::Kind::good, "text", checkers::Contribution{9, true}}) == checkers::good());
}

TEST_CASE("a report that breaks a rule is refused") {
  const auto valid = raw_answer(1, "why");
  CHECK(decode_fetch_report(valid));
  for (std::size_t size = 0; size < valid.size(); ++size) CHECK_FALSE(decode_fetch_report(valid.substr(0, size)));
  CHECK_FALSE(decode_fetch_report(valid + "x"));
  CHECK_FALSE(decode_fetch_report(raw_answer(4, "why")));
  CHECK_FALSE(decode_fetch_report(raw_answer(1, "")));
  CHECK_FALSE(decode_fetch_report(encode(FetchAnswer{1, checkers::bad("why", base::FailureKind{200})})));
  CHECK_FALSE(decode_fetch_report(raw_answer(1, std::string(max_fetch_reason_size + 1, 'x'))));
  CHECK_FALSE(decode_fetch_report(raw_answer(0, "", std::string(checkers::ProbeTrace::max_bytes + 1, 'x'))));
  CHECK_FALSE(decode_fetch_report(encode(checkers::FetchSetup{})));
}

TEST_CASE("the longest answer fits into a frame, and a longer message ends the stream") {
  const std::string long_text(100'000, 'x');
  std::string stream;
  append_frame(stream, {0, encode(FetchAnswer{1, checkers::bad(long_text), long_text})});
  append_frame(stream, {0, long_text});
  FrameReader frames{max_fetch_report_size};
  frames.add(stream.substr(0, max_fetch_report_size));
  CHECK(decode_fetch_report(frames.next().value().message));
  CHECK_FALSE(frames.next());
  CHECK(frames.is_broken());
}

}  // namespace fetch_messages_test
