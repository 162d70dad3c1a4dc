/// Plans the authentication of an instance's adverts.
#pragma once

#include <optional>
#include <string>

#include "parser/model/hmac_keys.hpp"
#include "parser/model/model.hpp"
#include "vrrp/auth/auth_hmac.hpp"
#include "vrrp/packet/advert.hpp"

namespace sempervivum::vrrp {

struct PlannedAuth {
  AuthType type = AuthType::none;
  AuthData password{};
  std::optional<HmacConfig> hmac;
  /// Why the instance has auth_hmac and no key to sign with; empty otherwise.
  std::string key_problem;
};

/// auth_hmac replaces the authentication block. A key that cannot be used is left out, and the parser reports it.
PlannedAuth planned_auth(const parser::VrrpInstance &instance, const parser::KeyFiles &files);

}  // namespace sempervivum::vrrp
