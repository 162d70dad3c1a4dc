#include <string>

#include "catch.hpp"
#include "checkers/probes/http_reply.hpp"

namespace http_header_test {

using namespace sempervivum::checkers;

namespace {

using Length = std::optional<std::uint64_t>;

unsigned status_of(std::string_view line) { return read_header(std::string{line} + "\r\n\r\n").status; }

Length length_of(std::string_view lines) { return read_header("HTTP/1.1 200 OK\r\n" + std::string{lines}).length; }

}  // namespace

TEST_CASE("three digits after the first word of a response are its status code, whatever that word is") {
  for (const auto *line : {"HTTP/1.1 200 OK", "HTTP/1.0 200", "HTTP/2 200", "HTTP/2 200 ", "HTTP/1.2 200 OK",
                           "HTTP 200", "ICY 200 OK", "HTTP/1.1\t200 OK", "HTTP/1.1  200 D'accord \xe9"}) {
    CAPTURE(line);
    CHECK(status_of(line) == 200);
  }
  for (const auto *line :
       {"", "SSH-2.0-OpenSSH", "200 OK", "HTTP/1.1 20 OK", "HTTP/1.1 2000 OK", "HTTP/1.1 200x", "<html>fine</html>"}) {
    CAPTURE(line);
    CHECK(status_of(line) == 0);
  }
}

TEST_CASE("header lines that are not fields are ignored") {
  const auto *const odd =
      "all services run\r\nNode State: synced\r\nFri Dec 18 06:00:00 UTC\r\nX: \x01\r\nA: b\nC : d\r\n";
  CHECK(length_of(odd) == std::nullopt);
  CHECK(length_of(std::string{odd} + "content-length: 5\r\n") == 5);
}

TEST_CASE("Content-Length is used only if it is unambiguous") {
  struct Row {
    std::string_view lines;
    Length length;
  };
  const Row rows[] = {
      {"Content-Length: 5\r\n", 5},
      {"CONTENT-LENGTH:5\r\n", 5},
      {"Content-Length: 5\nA: b\r\n", 5},
      {"Content-Length: 5\r\nContent-Length: 5\r\n", 5},
      {"Content-Length: 5\r\nContent-Length: 6\r\n", {}},
      {"Content-Length: 5\r\nContent-Length: 6\r\nContent-Length: 6\r\n", {}},
      {"Content-Length:\r\n", {}},
      {"Content-Length: many\r\n", {}},
      {"Content-Length: -1\r\n", {}},
      {"Content-Length: 99999999999999999999999\r\n", {}},
      {"X-Content-Length: 5\r\n", {}},
      {"Content-Length: 5\r\nTransfer-Encoding: chunked\r\n", {}},
      {"Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n", {}},
  };
  for (const auto &row : rows) {
    CAPTURE(row.lines);
    CHECK(length_of(row.lines) == row.length);
  }
}

TEST_CASE("some HTTP status codes imply an empty body") {
  CHECK(read_header("HTTP/1.1 204 No Content\r\n\r\n").length == 0);
  CHECK(read_header("HTTP/1.1 304 Not Modified\r\nContent-Length: 5\r\n\r\n").length == 0);
}

TEST_CASE("a header ends with an empty line") {
  const std::string_view text{"HTTP/1.1 200 OK\r\nA: b\n\nC: d\r\n\r\nbody"};
  CHECK(header_size(text) == text.find("body"));
  CHECK(header_size(text.substr(0, text.size() - 5)) == std::nullopt);
  for (std::size_t known = 0; known < text.size() - 4; ++known) CHECK(header_size(text, known) == text.find("body"));
  CHECK(loose_header_size("HTTP/1.1 200 OK\nA: b\n\nbody") == 22);
  CHECK(loose_header_size("HTTP/1.1 200 OK\r\nA: b\n\r\nbody\n\n") == 24);
  CHECK(loose_header_size("HTTP/1.1 200 OK\r\n") == std::nullopt);
}

}  // namespace http_header_test
