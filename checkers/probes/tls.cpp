#include "checkers/probes/tls.hpp"

#include <openssl/crypto.h>
#include <openssl/pem.h>
#include <openssl/rand.h>

#include <array>
#include <boost/asio/ssl/context.hpp>
#include <filesystem>

#include "base/format.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::checkers {
namespace {

namespace ssl = boost::asio::ssl;
using boost::system::system_error;

// If OpenSSL cannot be initialised, making the context fails and reports it.
void initialise_without_host_policy() { OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr); }

/// OpenSSL 3.5 and later send a post-quantum key share by default. The ClientHello then needs two TCP segments, which
/// some servers and firewalls refuse. Here only X25519 has a share (`*`), and a server may ask for another group.
void keep_hello_short(ssl::context &context) {
  constexpr unsigned long openssl_3_5 = 0x30500000;
  if (OpenSSL_version_num() < openssl_3_5) return;
  // `?` skips a group that the library lacks. If the list is refused all the same, the default groups stay.
  SSL_CTX_set1_groups_list(context.native_handle(),
                           "?*X25519:?secp256r1:?X448:?secp521r1:?secp384r1:?ffdhe2048:?ffdhe3072:?ffdhe4096:"
                           "?ffdhe6144:?ffdhe8192:?X25519MLKEM768");
}

/// Without the callback, OpenSSL would ask for the password of a key on the terminal.
std::unique_ptr<ssl::context> make_context(const std::string &password) {
  auto context = std::make_unique<ssl::context>(ssl::context::tls_client);
  context->set_verify_mode(ssl::verify_none);
  SSL_CTX_set_security_level(context->native_handle(), 0);
  SSL_CTX_set_options(context->native_handle(), SSL_OP_LEGACY_SERVER_CONNECT);
  keep_hello_short(*context);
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

constexpr TlsFile ca_file{"CA file", &parser::SslSettings::ca, &TlsKeys::ca, add_authorities};
constexpr TlsFile certificate_file{"certificate", &parser::SslSettings::certificate, &TlsKeys::certificate,
                                   use_certificate};
constexpr TlsFile key_file{"key", &parser::SslSettings::key, &TlsKeys::key, use_key};
constexpr std::array tls_files{ca_file, certificate_file, key_file};

/// Returns the content that `context` has accepted, or the cause of the failure. It does not parse `accepted` again.
std::expected<std::string, std::string> load(ssl::context &context, const TlsFile &file, const std::string &path,
                                             std::string_view accepted) try {
  constexpr std::size_t max_size_in_mib = 64;
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (error) return std::unexpected(error.message());
  if (size > max_size_in_mib << 20)
    return std::unexpected(base::format("the file is larger than {} MiB", max_size_in_mib));
  auto content = base::read_start(path, static_cast<std::size_t>(size));
  if (!content) return std::unexpected(base::errno_text(content.error().code));
  if (content->empty()) return std::unexpected("the file is empty");
  if (*content != accepted) file.use(context, *content);
  return std::move(*content);
} catch (const system_error &error) {
  return std::unexpected(error.code().message());
}

}  // namespace

TlsFiles read_tls_files(const std::optional<parser::SslSettings> &settings, const TlsKeys &before) try {
  if (!settings) return {};
  initialise_without_host_policy();
  const auto password = settings->password.value_or("");
  const auto context = make_context(password);
  TlsFiles files{before};
  const auto report = [&](const TlsFile &file, std::string_view cause) {
    files.errors.push_back(base::format("SSL: cannot load {} {}: {}", file.name, *(*settings.*file.path), cause));
  };
  const auto read = [&](const TlsFile &file, std::string_view accepted) -> std::expected<std::string, std::string> {
    const auto &path = *settings.*file.path;
    if (!path) return std::string{};
    auto content = load(*context, file, *path, accepted);
    if (!content) report(file, content.error());
    return content;
  };
  // A bundle of authorities takes too long to parse each time that another file is tried again.
  files.keys.ca = read(ca_file, before.ca).value_or(before.ca);
  const auto certificate = read(certificate_file, {});
  const auto key = read(key_file, {});
  if (!certificate || !key) return files;
  // OpenSSL itself compares only a key and a certificate of the same algorithm.
  if (settings->certificate && settings->key && SSL_CTX_check_private_key(context->native_handle()) != 1)
    report(key_file, "it does not belong to the certificate");
  else
    files.keys = {password, files.keys.ca, *certificate, *key};
  return files;
} catch (const system_error &error) {
  return {before, {base::format("SSL: {}", error.what())}};
}

TlsContext::TlsContext() { initialise_without_host_policy(); }

TlsContext::~TlsContext() = default;

std::expected<void, std::string> TlsContext::configure(const TlsKeys &keys) try {
  auto context = make_context(keys.password);
  for (const auto &file : tls_files)
    if (const auto &content = keys.*file.content; !content.empty()) file.use(*context, content);
  // On a kernel without getrandom(2), this opens /dev/urandom and keeps it open.
  if (RAND_status() != 1) return std::unexpected("SSL: there are no random numbers");
  context_ = std::move(context);
  return {};
} catch (const system_error &error) {
  return std::unexpected(base::format("SSL: {}", error.what()));
}

}  // namespace sempervivum::checkers
