#include "checkers/probes/http_reply.hpp"

#include <random>

#include "catch.hpp"
#include "checkers/probes/http_fetch.hpp"

namespace http_reply_test {

using namespace sempervivum;
using namespace sempervivum::checkers;

namespace {

HttpPage page() {
  HttpPage page;
  page.path = "/x";
  page.host = "vs.example";
  page.statuses = {{200, 299}};
  return page;
}

template <class Change>
HttpPage page_with(Change &&change) {
  auto it = page();
  change(it);
  return it;
}

Outcome evaluated(const HttpPage &page, std::string_view answer, std::size_t piece = 1 << 20) {
  HttpReply reply{page};
  for (std::size_t at = 0; at < answer.size(); at += piece)
    if (reply.feed(answer.substr(at, piece)) != HttpReply::State::more) break;
  return reply.evaluate();
}

const std::string hello = "HTTP/1.1 200 OK\r\nServer: x\r\n\r\nhello";
constexpr std::string_view hello_digest = "5d41402abc4b2a76b9719d911017c592";

}  // namespace

TEST_CASE("an HTTP request equals keepalived's, byte for byte") {
  using P = parser::HttpProtocol;
  CHECK(http_request(page(), P::http_1_0) ==
        "GET /x HTTP/1.0\r\nUser-Agent: KeepAliveClient\r\nHost: vs.example\r\n\r\n");
  CHECK(http_request(page(), P::http_1_0c) ==
        "GET /x HTTP/1.0\r\nUser-Agent: KeepAliveClient\r\nConnection: close\r\nHost: vs.example\r\n\r\n");
  CHECK(http_request(page(), P::http_1_1) ==
        "GET /x HTTP/1.1\r\nUser-Agent: KeepAliveClient\r\nConnection: close\r\nHost: vs.example\r\n\r\n");
}

TEST_CASE("a response may be split at any point") {
  const auto wanted = page_with([](HttpPage &it) { it.digest = hello_digest; });
  for (std::size_t piece = 1; piece <= hello.size(); ++piece) {
    CAPTURE(piece);
    CHECK(evaluated(wanted, hello, piece) == good());
  }
}

TEST_CASE("status, digest and pattern all have to be right") {
  struct Row {
    HttpPage page;
    std::string answer;
    Outcome outcome;
  };
  const auto with_digest = page_with([](HttpPage &it) { it.digest = std::string(32, '0'); });
  const auto with_regex = [](std::string pattern, bool no_match = false) {
    return page_with([&](HttpPage &it) {
      it.regex.made().text = std::move(pattern);
      it.regex.made().no_match = no_match;
    });
  };
  const Row rows[] = {
      {page(), hello, good()},
      {page(), "HTTP/1.0 204 No Content\r\n\r\n", good()},
      {page(), "HTTP/1.0 404 Not Found\r\n\r\n", bad("HTTP status code 404", FailureKind::status, 404)},
      {page_with([](HttpPage &it) { it.statuses = {{200, 200}, {404, 404}}; }), "HTTP/1.0 404 Not Found\r\n\r\n",
       good()},
      {with_digest, hello, bad("MD5 digest " + std::string{hello_digest})},
      {with_regex("h.l+o$"), hello, good()},
      {with_regex("bye"), hello, bad("Regex match failed")},
      {with_regex("bye", true), hello, good()},
      {with_regex("hello", true), hello, bad("Regex match failed")},
      {page(), "", bad("no data received", FailureKind::closed)},
      {page(), "HTTP/1.0 200", bad("no complete HTTP header")},
  };
  for (const auto &row : rows) {
    CAPTURE(row.answer, row.page.regex ? row.page.regex->text : "");
    CHECK(evaluated(row.page, row.answer) == row.outcome);
  }
}

TEST_CASE("a response that is not HTTP is reported as invalid") {
  CHECK(evaluated(page(), "SSH-2.0-OpenSSH\r\n\r\n").why.starts_with("invalid HTTP response"));
  CHECK(
      evaluated(page(), std::string(HttpReply::max_header_size + 1000, 'x')).why.starts_with("invalid HTTP response"));
}

TEST_CASE("a digest covers at most what Content-Length says") {
  const auto wanted = page_with([](HttpPage &it) { it.digest = hello_digest; });
  HttpReply reply{wanted};
  CHECK(reply.feed("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhel") == HttpReply::State::more);
  CHECK(reply.feed("lo and more") == HttpReply::State::complete);
  CHECK(reply.evaluate() == good());
}

TEST_CASE("a pattern sees the whole page although Content-Length is too short") {
  auto wanted = page_with([](HttpPage &it) {
    it.digest = hello_digest;
    it.regex.made().text = "o world";
  });
  const std::string answer = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello world";
  for (std::size_t piece = 1; piece <= answer.size(); ++piece) CHECK(evaluated(wanted, answer, piece) == good());
  wanted.regex.made().no_match = true;
  CHECK(evaluated(wanted, answer, 1) == bad("Regex match failed"));
}

TEST_CASE("a pattern sees the header if the page arrives with it, and still matches the page alone") {
  const std::string answer = "HTTP/1.1 200 OK\r\nX-Role: primary\r\n\r\nup";
  auto wanted = page_with([](HttpPage &it) { it.regex.made().text = "X-Role: primary"; });
  CHECK(evaluated(wanted, answer, answer.size()) == good());
  CHECK(evaluated(wanted, answer, 1) == bad("Regex match failed"));
  wanted.regex.made().no_match = true;
  CHECK(evaluated(wanted, answer, answer.size()) == bad("Regex match failed"));
  CHECK(evaluated(page_with([](HttpPage &it) { it.regex.made().text = "^up"; }), answer, answer.size()) == good());
}

TEST_CASE("a page beyond the size limit fails, and the message names the limit") {
  const auto any = page();
  HttpReply reply{any};
  const std::string much(1 << 20, 'x');
  auto state = reply.feed(hello);
  for (int mebibytes = 0; mebibytes < 1024; ++mebibytes) state = reply.feed(much);
  CHECK(state == HttpReply::State::wrong);
  CHECK(reply.evaluate() == bad("the page is too long: the limit is 1024 MiB"));
}

TEST_CASE("a body shorter than Content-Length is evaluated as received") {
  const auto wanted = page_with([](HttpPage &it) { it.digest = hello_digest; });
  CHECK(evaluated(wanted, "HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\nhello") == good());
}

TEST_CASE("the digest of a chunked body covers the bytes as they are sent") {
  const auto digest = [](std::string_view answer) {
    const auto any = page();
    HttpReply reply{any, true};
    reply.feed(answer);
    return reply.digest();
  };
  const std::string body = "5\r\nhello\r\n0\r\n\r\n";
  CHECK(digest("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + body) ==
        digest("HTTP/1.1 200 OK\r\n\r\n" + body));
}

TEST_CASE("a regex is matched only within its offsets") {
  const auto found = [](std::size_t first, std::optional<std::size_t> last) {
    return evaluated(page_with([&](HttpPage &it) {
                       it.regex.made().text = "l";
                       it.regex.made().min_offset = first;
                       it.regex.made().max_offset = last;
                     }),
                     hello) == good();
  };
  CHECK(found(0, {}));
  CHECK(found(3, {}));
  // The page is searched with its header too, as by keepalived.
  CHECK(found(hello.size() - 2, {}));
  CHECK_FALSE(found(hello.size() - 1, {}));
  CHECK_FALSE(found(99, {}));
  CHECK(found(0, 2));
  CHECK_FALSE(found(0, 1));
}

TEST_CASE("regex options apply, and an invalid regex is reported") {
  const auto any_case = page_with([](HttpPage &it) {
    it.regex.made().text = "HELLO";
    it.regex.made().options = {"caseless"};
  });
  CHECK(evaluated(any_case, hello) == good());
  CHECK(
      evaluated(page_with([](HttpPage &it) { it.regex.made().text = "("; }), hello).why.starts_with("Regex: missing"));
}

TEST_CASE("a sloppily formatted response is evaluated by its content") {
  const std::string begin = "HTTP/1.1 200 OK\r\n", end = "\r\nhello";
  const auto wanted = page_with([](HttpPage &it) { it.digest = hello_digest; });
  for (const auto &answer :
       {begin + "all services run\r\n" + end, begin + "X-Cache : hit\r\n" + end,
        begin + "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n" + end,
        begin + "Content-Length: 5\r\nContent-Length: 6\r\n" + end, begin + "Content-Length:\r\n" + end,
        begin + "X: \x01\r\n" + end, begin + "A: b\nC: d\r\n" + end, "HTTP/2 200\r\n" + end, "ICY 200 OK\r\n" + end,
        std::string{"HTTP/1.1 200 OK\nA: b\n\nhello"}, "HTTP/1.1 100 Continue\r\n\r\n" + begin + end,
        "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + begin + end}) {
    CAPTURE(answer);
    for (const std::size_t piece : {1U, 7U, 1000U}) CHECK(evaluated(wanted, answer, piece) == good());
  }
}

TEST_CASE("an interim response counts if its status is expected or no other follows") {
  const std::string begin = "HTTP/1.1 103 Early Hints\r\n\r\n";
  CHECK(evaluated(page_with([](HttpPage &it) { it.statuses = {{103, 103}}; }), begin + hello) == good());
  CHECK(evaluated(page(), begin) == bad("no complete HTTP header"));
}

TEST_CASE("any input yields a result in bounded memory") {
  std::mt19937 random{5};
  const auto any = page();
  for (int round = 0; round < 300; ++round) {
    std::string answer = round % 2 == 0 ? hello : "";
    for (int step = 0; step < 60; ++step)
      answer.insert(answer.begin() + static_cast<std::ptrdiff_t>(random() % (answer.size() + 1)),
                    static_cast<char>(random()));
    const auto outcome = evaluated(any, answer, 1 + random() % 9);
    CHECK((outcome.kind == Outcome::Kind::good || !outcome.why.empty()));
  }
}

}  // namespace http_reply_test
