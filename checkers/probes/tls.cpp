#include "checkers/probes/tls.hpp"

#include <fmt/format.h>
#include <openssl/crypto.h>

#include <cerrno>

#include "base/shortage.hpp"

namespace sempervivum::checkers {
namespace {

namespace ssl = boost::asio::ssl;
using boost::system::error_code;

std::unique_ptr<ssl::context> make_context() {
  auto context = std::make_unique<ssl::context>(ssl::context::tls_client);
  context->set_verify_mode(ssl::verify_none);
  return context;
}

using Failure = std::optional<std::string>;

Failure load_error(const error_code &error, std::string_view what, const std::string &file) {
  if (!error) return std::nullopt;
  return fmt::format("SSL: cannot load {} {}: {}", what, file, error.message());
}

Failure load(ssl::context &context, const parser::SslSettings &settings) {
  error_code error;
  if (settings.password)
    context.set_password_callback([word = *settings.password](std::size_t, auto) { return word; }, error);
  if (settings.ca) context.load_verify_file(*settings.ca, error);
  if (error) return load_error(error, "CA file", *settings.ca);
  if (settings.certificate) context.use_certificate_chain_file(*settings.certificate, error);
  if (error) return load_error(error, "certificate", *settings.certificate);
  if (settings.key) context.use_private_key_file(*settings.key, ssl::context::pem, error);
  return settings.key ? load_error(error, "key", *settings.key) : std::nullopt;
}

}  // namespace

// If OpenSSL cannot be initialised, making the context fails and reports it.
TlsContext::TlsContext() { OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr); }

ssl::context &TlsContext::get() {
  if (!context_) context_ = make_context();
  return *context_;
}

base::Expected<void, std::string> TlsContext::configure(const std::optional<parser::SslSettings> &settings) {
  lacks_resources_ = false;
  if (!settings) {
    context_.reset();
    return {};
  }
  errno = 0;
  Failure failure;
  try {
    auto context = make_context();
    failure = load(*context, *settings);
    if (!failure) context_ = std::move(context);
  } catch (const boost::system::system_error &error) {
    failure = fmt::format("SSL: {}", error.what());
  }
  if (!failure) return {};
  // OpenSSL's own error does not reliably name a failed system call.
  lacks_resources_ = base::is_shortage(errno) || !base::probe_for_shortage();
  return base::unexpected(std::move(*failure));
}

}  // namespace sempervivum::checkers
