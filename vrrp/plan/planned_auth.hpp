/// Plans the authentication of an instance's adverts.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/expected.hpp"
#include "parser/model/model.hpp"
#include "vrrp/auth/auth_hmac.hpp"
#include "vrrp/protocol/advert.hpp"

namespace sempervivum::vrrp {

/// Returns the content of a key file, or why it must not be used. daemon/ implements it.
using KeyReader = std::function<base::Expected<std::string, std::string>(const std::string &path)>;

/// A KeyReader for callers that cannot read files.
inline base::Expected<std::string, std::string> no_key_files(const std::string &path) {
  return base::unexpected(path + " cannot be read here");
}

struct PlannedAuth {
  AuthType type = AuthType::none;
  AuthData password{};
  std::optional<HmacConfig> hmac;
  /// Why auth_hmac is not used although it is configured.
  std::optional<std::string> problem;
};

/// auth_hmac replaces the authentication block. It is disabled if a key is not 32 to 64 bytes long, if a key id is
/// defined twice, or if active_key is not defined.
PlannedAuth planned_auth(const parser::VrrpInstance &instance, const KeyReader &read);

}  // namespace sempervivum::vrrp
