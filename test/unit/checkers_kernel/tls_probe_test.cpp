// SSL_GET against servers whose TLS is not what it should be.
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <sys/mman.h>

#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <memory>

#include "base/fd.hpp"
#include "base/whole_file.hpp"
#include "catch.hpp"
#include "servers.hpp"

namespace tls_probe_test {

using namespace sempervivum;
using namespace sempervivum::checkers;
using namespace sempervivum::checkers::test;
using namespace std::chrono_literals;
using Kind = Outcome::Kind;

namespace {

struct OpenSslDeleter {
  void operator()(BIO *stream) const { BIO_free(stream); }
  void operator()(EVP_PKEY *key) const { EVP_PKEY_free(key); }
  void operator()(X509 *certificate) const { X509_free(certificate); }
};

constexpr long day = 86400;

/// A server context whose certificate expired yesterday; it records the requested SNI name.
class Expired {
 public:
  Expired() {
    const std::unique_ptr<EVP_PKEY, OpenSslDeleter> key{EVP_EC_gen("P-256")};
    const std::unique_ptr<X509, OpenSslDeleter> certificate{X509_new()};
    X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -2 * day);
    X509_gmtime_adj(X509_getm_notAfter(certificate.get()), -day);
    X509_set_pubkey(certificate.get(), key.get());
    REQUIRE(X509_sign(certificate.get(), key.get(), EVP_sha256()) > 0);
    REQUIRE(SSL_CTX_use_certificate(context_.native_handle(), certificate.get()) == 1);
    REQUIRE(SSL_CTX_use_PrivateKey(context_.native_handle(), key.get()) == 1);
  }

  ConnectionHandler handler() {
    return [this](tcp::socket &socket) -> asio::awaitable<void> {
      asio::ssl::stream<tcp::socket &> stream{socket, context_};
      co_await stream.async_handshake(asio::ssl::stream_base::server, asio::use_awaitable);
      const auto *name = SSL_get_servername(stream.native_handle(), TLSEXT_NAMETYPE_host_name);
      asked_for_ = name != nullptr ? name : "";
      std::string request(1024, '\0');
      co_await stream.async_read_some(asio::buffer(request), asio::use_awaitable);
      const std::string answer = "HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok";
      co_await asio::async_write(stream, asio::buffer(answer), asio::use_awaitable);
    };
  }

  const std::string &asked_for() const { return asked_for_; }

  void write_certificate(base::Fd file) {
    const std::unique_ptr<BIO, OpenSslDeleter> stream{BIO_new_fd(file.number(), BIO_NOCLOSE)};
    REQUIRE(PEM_write_bio_X509(stream.get(), SSL_CTX_get0_certificate(context_.native_handle())) == 1);
  }

 private:
  asio::ssl::context context_{asio::ssl::context::tls_server};
  std::string asked_for_;
};

HttpProbe https_probe(std::uint16_t port, base::Duration timeout = 5s) {
  HttpProbe probe;
  probe.target = target(port, timeout);
  probe.tls = true;
  HttpPage page;
  page.path = "/";
  page.host = "test";
  page.statuses = {{200, 299}};
  probe.pages.push_back(page);
  return probe;
}

#define ON_LOOPBACK    \
  IN_NETWORK_NAMESPACE \
  sempervivum::test::ip("link set lo up")

}  // namespace

TEST_CASE("an expired certificate passes because it is not verified") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Expired tls;
  Server server{fixture.loop, tls.handler()};
  CHECK(fixture.run(https_probe(server.port())) == good());
  CHECK(tls.asked_for().empty());
}

TEST_CASE("the SNI name is sent as it was configured") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Expired tls;
  Server server{fixture.loop, tls.handler()};
  auto probe = https_probe(server.port());
  probe.pages.front().sni = "inside.example";
  CHECK(fixture.run(probe) == good());
  CHECK(tls.asked_for() == "inside.example");
}

TEST_CASE("a server that rejects the name yields a hint at enable_sni") {
  ON_LOOPBACK;
  ProbeFixture fixture;
  Server server{fixture.loop, [](tcp::socket &socket) -> asio::awaitable<void> {
                  const std::string unrecognized_name{"\x15\x03\x03\x00\x02\x02\x70", 7};
                  co_await on_result(socket);
                  co_await send_text(socket, unrecognized_name);
                  co_await on_result(socket);
                }};
  auto probe = https_probe(server.port());
  CHECK(fixture.run(probe).why.find("set enable_sni and virtualhost") != std::string::npos);
  probe.pages.front().sni = "inside.example";
  CHECK(fixture.run(probe).why.find("sends the name inside.example") != std::string::npos);
}

TEST_CASE("any garbage instead of TLS fails the check") {
  ON_LOOPBACK;
  const std::string pieces[] = {
      std::string("\x16\x03\x03\xff\xff", 5) + std::string(70000, 'x'),  // a record that is too long
      std::string("\x15\x03\x03\x00\x02\x02\x28", 7),                    // an alert
      std::string("\x16\x03\x03\x00\x04\x02\x00\xff\xff", 9),            // a cut server hello
      std::string(100, '\0'),
      "",
  };
  for (const auto &piece : pieces) {
    ProbeFixture fixture;
    Server server{fixture.loop, [piece](tcp::socket &socket) -> asio::awaitable<void> {
                    co_await on_result(socket);
                    co_await send_text(socket, piece);
                  }};
    const auto outcome = fixture.run(https_probe(server.port(), 300ms));
    CHECK(outcome.kind == Kind::bad);
    CHECK_FALSE(outcome.why.empty());
  }
}

TEST_CASE("the client certificate outlasts its file, and is dropped with the SSL block") {
  base::UniqueFd file{memfd_create("certificate", MFD_CLOEXEC)};
  Expired{}.write_certificate(file.borrow());
  parser::SslSettings settings;
  settings.ca = settings.certificate = "/proc/self/fd/" + std::to_string(file.number());
  const auto files = read_tls_files(settings);
  REQUIRE(files.errors.empty());
  file.close();
  TlsContext tls;
  REQUIRE(tls.configure(files.keys).has_value());
  CHECK(SSL_CTX_get0_certificate(tls.get().native_handle()) != nullptr);
  REQUIRE(tls.configure(read_tls_files(std::nullopt, files.keys).keys).has_value());
  CHECK(SSL_CTX_get0_certificate(tls.get().native_handle()) == nullptr);
}

TEST_CASE("a key of another algorithm than the certificate's is refused") {
  const base::UniqueFd certificate{memfd_create("certificate", MFD_CLOEXEC)}, key{memfd_create("key", MFD_CLOEXEC)};
  Expired{}.write_certificate(certificate.borrow());
  const std::unique_ptr<EVP_PKEY, OpenSslDeleter> other{EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")};
  const std::unique_ptr<BIO, OpenSslDeleter> stream{BIO_new_fd(key.number(), BIO_NOCLOSE)};
  REQUIRE(PEM_write_bio_PrivateKey(stream.get(), other.get(), nullptr, nullptr, 0, nullptr, nullptr) == 1);
  parser::SslSettings settings;
  settings.certificate = "/proc/self/fd/" + std::to_string(certificate.number());
  settings.key = "/proc/self/fd/" + std::to_string(key.number());
  const auto files = read_tls_files(settings);
  REQUIRE(files.errors.size() == 1);
  CHECK(files.errors.front().ends_with("it does not belong to the certificate"));
}

TEST_CASE("a file of the SSL block that is missing, empty or not in PEM format is named") {
  const base::UniqueFd empty{memfd_create("empty", MFD_CLOEXEC)}, text{memfd_create("text", MFD_CLOEXEC)};
  REQUIRE(base::write_all(text.borrow(), "no PEM\n"));
  for (const auto part : {&parser::SslSettings::ca, &parser::SslSettings::certificate, &parser::SslSettings::key})
    for (const int number : {empty.number(), text.number(), -1}) {
      parser::SslSettings settings;
      settings.*part = "/proc/self/fd/" + std::to_string(number);
      const auto files = read_tls_files(settings);
      REQUIRE(files.errors.size() == 1);
      CHECK(files.errors.front().find(*(settings.*part) + ": ") != std::string::npos);
      CHECK(files.keys == TlsKeys{});
    }
}

}  // namespace tls_probe_test
