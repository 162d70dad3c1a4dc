/// The TLS context that all SSL_GET checks share, with the CA, certificate and key of the SSL block.
///
/// As in keepalived, the server's certificate is not verified: a check tests whether the service works, not its
/// identity. The host's openssl.cnf is not read either, so that its policy cannot fail a healthy server.
#pragma once

#include <boost/asio/ssl/context.hpp>
#include <memory>
#include <optional>
#include <string>

#include "base/expected.hpp"
#include "parser/model/checker.hpp"

namespace sempervivum::checkers {

class TlsContext {
 public:
  /// It must be constructed before the process first uses OpenSSL, which would read openssl.cnf.
  TlsContext();

  /// The context is created at the first use, because initialising OpenSSL takes time and memory.
  boost::asio::ssl::context &get();

  /// On failure the previous context stays in use, and the error names the file and the cause.
  base::Expected<void, std::string> configure(const std::optional<parser::SslSettings> &settings);
  /// Whether the last configure() failed for a shortage, and should be repeated.
  bool lacks_resources() const { return lacks_resources_; }

 private:
  std::unique_ptr<boost::asio::ssl::context> context_;
  bool lacks_resources_ = false;
};

}  // namespace sempervivum::checkers
