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
  /// Why keys of auth_hmac, or the whole block, are not used.
  std::optional<std::string> problem;
};

/// auth_hmac replaces the authentication block. As in keepalived, a key is skipped if it is unreadable, is not 32 to
/// 64 bytes long or repeats an id, and adverts are not authenticated if active_key names none of the remaining keys.
PlannedAuth planned_auth(const parser::VrrpInstance &instance, const KeyReader &read);

}  // namespace sempervivum::vrrp
