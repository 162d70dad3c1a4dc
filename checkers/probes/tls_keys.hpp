/// The contents of the files of the SSL block.
///
/// The checker process reads them at each start and reload, and again while one cannot be loaded. The process that
/// speaks TLS can open no file, and its replacement must get the same keys whatever has become of the files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "parser/model/checker.hpp"

namespace sempervivum::checkers {

/// Each part is in PEM format, or empty if it is not configured.
struct TlsKeys {
  std::string password{};
  std::string ca{};
  std::string certificate{};
  std::string key{};

  bool operator==(const TlsKeys &) const = default;
};

struct TlsFiles {
  TlsKeys keys{};
  /// Each names a file that cannot be loaded, and the cause.
  std::vector<std::string> errors{};

  bool operator==(const TlsFiles &) const = default;
};

/// Reads the files. Unless OpenSSL accepts the CA file, that of `before` stays. The same holds for the certificate and
/// the key, which are only replaced together.
[[nodiscard]] TlsFiles read_tls_files(const std::optional<parser::SslSettings> &settings, const TlsKeys &before = {});

}  // namespace sempervivum::checkers
