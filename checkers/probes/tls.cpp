#include "checkers/probes/tls.hpp"

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/pem.h>
#include <openssl/rand.h>

#include <array>
#include <boost/asio/ssl/context.hpp>
#include <cerrno>
#include <filesystem>

#include "base/shortage.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::checkers {
namespace {

namespace ssl = boost::asio::ssl;
using boost::system::system_error;

// If OpenSSL cannot be initialised, making the context fails and reports it.
void initialise_without_host_policy() { OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr); }

/// Without the callback, OpenSSL would ask for the password of a key on the terminal.
std::unique_ptr<ssl::context> make_context(const std::string &password) {
  auto context = std::make_unique<ssl::context>(ssl::context::tls_client);
  context->set_verify_mode(ssl::verify_none);
  context->set_password_callback([password](std::size_t, auto) { return password; });
  return context;
}

struct FreePem {
  void operator()(BIO *stream) const { BIO_free(stream); }
  void operator()(STACK_OF(X509_INFO) * items) const { sk_X509_INFO_pop_free(items, X509_INFO_free); }
};

/// Unlike Asio's function for a buffer, it accepts what OpenSSL accepts in a CA file: also CRLs and trust settings.
void add_authorities(ssl::context &context, const std::string &pem) {
  const std::unique_ptr<BIO, FreePem> stream{BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
  const std::unique_ptr<STACK_OF(X509_INFO), FreePem> items{
      stream ? PEM_X509_INFO_read_bio(stream.get(), nullptr, nullptr, const_cast<char *>("")) : nullptr};
  const int count = sk_X509_INFO_num(items.get());
  // Asio's function fails too then, and names the cause.
  if (count <= 0) return context.add_certificate_authority(boost::asio::buffer(pem));
  for (int index = 0; index < count; ++index)
    if (auto *certificate = sk_X509_INFO_value(items.get(), index)->x509)
      X509_STORE_add_cert(SSL_CTX_get_cert_store(context.native_handle()), certificate);
}

void use_certificate(ssl::context &context, const std::string &pem) {
  context.use_certificate_chain(boost::asio::buffer(pem));
}

void use_key(ssl::context &context, const std::string &pem) {
  context.use_private_key(boost::asio::buffer(pem), ssl::context::pem);
}

struct TlsFile {
  std::string_view name;
  std::optional<std::string> parser::SslSettings::*path;
  std::string TlsKeys::*content;
  /// Throws system_error.
  void (*use)(ssl::context &context, const std::string &pem);
};

constexpr std::array tls_files{
    TlsFile{"CA file", &parser::SslSettings::ca, &TlsKeys::ca, add_authorities},
    TlsFile{"certificate", &parser::SslSettings::certificate, &TlsKeys::certificate, use_certificate},
    TlsFile{"key", &parser::SslSettings::key, &TlsKeys::key, use_key}};

/// Returns the content that `context` has accepted, or the cause of the failure.
base::Expected<std::string, std::string> load(ssl::context &context, const TlsFile &file, const std::string &path) try {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (error) return base::unexpected(error.message());
  auto content = base::read_start(path, static_cast<std::size_t>(size));
  if (!content) return base::unexpected(base::errno_text(content.error().code));
  if (content->empty()) return base::unexpected("the file is empty");
  file.use(context, *content);
  return std::move(*content);
} catch (const system_error &error) {
  return base::unexpected(error.code().message());
}

base::Expected<TlsKeys, std::string> load_all(const parser::SslSettings &settings) try {
  TlsKeys keys{.password = settings.password.value_or("")};
  const auto context = make_context(keys.password);
  for (const auto &file : tls_files) {
    const auto &path = settings.*file.path;
    if (!path) continue;
    auto content = load(*context, file, *path);
    if (!content) return base::unexpected(fmt::format("cannot load {} {}: {}", file.name, *path, content.error()));
    keys.*file.content = std::move(*content);
  }
  // OpenSSL itself compares only a key and a certificate of the same algorithm.
  if (settings.certificate && settings.key && SSL_CTX_check_private_key(context->native_handle()) != 1)
    return base::unexpected(fmt::format("cannot load key {}: it does not belong to the certificate", *settings.key));
  return keys;
} catch (const system_error &error) {
  return base::unexpected(error.what());
}

}  // namespace

base::Expected<TlsKeys, TlsError> read_tls_keys(const std::optional<parser::SslSettings> &settings) {
  if (!settings) return TlsKeys{};
  initialise_without_host_policy();
  errno = 0;
  auto keys = load_all(*settings);
  if (keys) return std::move(*keys);
  // OpenSSL's own error does not reliably name a failed system call.
  const bool lacks_resources = base::is_shortage(errno) || !base::probe_for_shortage();
  return base::unexpected(TlsError{"SSL: " + keys.error(), lacks_resources});
}

TlsContext::TlsContext() { initialise_without_host_policy(); }

TlsContext::~TlsContext() = default;

base::Expected<void, std::string> TlsContext::configure(const TlsKeys &keys) try {
  auto context = make_context(keys.password);
  for (const auto &file : tls_files)
    if (const auto &content = keys.*file.content; !content.empty()) file.use(*context, content);
  // On a kernel without getrandom(2), this opens /dev/urandom and keeps it open.
  if (RAND_status() != 1) return base::unexpected("SSL: there are no random numbers");
  context_ = std::move(context);
  return {};
} catch (const system_error &error) {
  return base::unexpected(fmt::format("SSL: {}", error.what()));
}

}  // namespace sempervivum::checkers
