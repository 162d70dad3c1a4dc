/// The contents of the files of the SSL block.
///
/// The checker process reads them at each start and reload. The process that speaks TLS can open no file, and its
/// replacement must get the same keys whatever has become of the files.
#pragma once

#include <optional>
#include <string>

#include "base/expected.hpp"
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

struct TlsError {
  /// It names the file and the cause.
  std::string text;
  /// A shortage is the cause, so the attempt should be repeated.
  bool lacks_resources = false;
};

/// Reads the files, and fails unless OpenSSL accepts them.
base::Expected<TlsKeys, TlsError> read_tls_keys(const std::optional<parser::SslSettings> &settings);

}  // namespace sempervivum::checkers
