/// The TLS context that all SSL_GET checks share, with the CA, certificate and key of the SSL block.
///
/// As in keepalived, the server's certificate is not verified: a check tests whether the service works, not its
/// identity. The host's openssl.cnf is not read either, so that its policy cannot fail a healthy server. For the same
/// reason the servers that OpenSSL 1.x accepts pass: TLS 1.0 and 1.1, SHA-1 signatures, and no secure renegotiation.
#pragma once

#include <expected>
#include <memory>
#include <string>

#include "checkers/probes/tls_keys.hpp"

namespace boost::asio::ssl {
class context;
}

namespace sempervivum::checkers {

class TlsContext {
 public:
  /// It must be constructed before the process first uses OpenSSL, which would read openssl.cnf.
  TlsContext();
  ~TlsContext();

  /// Creates the context, which takes time and memory. Afterwards TLS needs no file. On failure the previous context
  /// stays in use.
  std::expected<void, std::string> configure(const TlsKeys &keys);

  /// Valid only after configure() has succeeded.
  boost::asio::ssl::context &get() { return *context_; }

 private:
  std::unique_ptr<boost::asio::ssl::context> context_;
};

}  // namespace sempervivum::checkers
