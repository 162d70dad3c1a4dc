#include "vrrp/plan/planned_auth.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>
#include <vector>

namespace sempervivum::vrrp {
namespace {

/// One row per parser::AuthType, and per mode of auth_hmac.
constexpr std::array auth_types{AuthType::none, AuthType::pass, AuthType::ah};
constexpr std::array hmac_modes{HmacMode::enforce, HmacMode::permissive, HmacMode::receive_only};

AuthType type_of(const parser::VrrpInstance &instance) {
  if (!instance.authentication || !instance.authentication->type) return AuthType::none;
  return auth_types[std::to_underlying(*instance.authentication->type)];
}

AuthData password_of(const parser::VrrpInstance &instance) {
  AuthData data{};
  if (type_of(instance) == AuthType::none) return data;
  const auto password = std::as_bytes(std::span{instance.authentication->password});
  std::copy_n(password.begin(), std::min(password.size(), data.size()), data.begin());
  return data;
}

std::chrono::seconds window_of(const parser::VrrpInstance &instance) {
  using std::chrono::seconds;
  if (instance.auth_hmac->time_window) return std::chrono::floor<seconds>(*instance.auth_hmac->time_window);
  return std::clamp(std::chrono::ceil<seconds>(3 * instance.advert_int.value()), seconds{5}, seconds{300});
}

HmacConfig hmac_of(const parser::VrrpInstance &instance, const parser::KeyFiles &files) {
  const auto &hmac = *instance.auth_hmac;
  std::vector<HmacKey> keys;
  for (auto &[id, secret] : parser::usable_keys(hmac, files)) keys.push_back({id, std::move(secret)});
  const bool monotonic = hmac.anti_replay == parser::AuthHmac::AntiReplay::monotonic;
  return HmacConfig{.keys = std::move(keys),
                    .active_key = *hmac.active_key,
                    .mode = *instance.strict_mode ? HmacMode::enforce : hmac_modes[std::to_underlying(hmac.mode)],
                    .anti_replay = monotonic ? AntiReplay::monotonic : AntiReplay::time,
                    .time_window = window_of(instance)};
}

}  // namespace

PlannedAuth planned_auth(const parser::VrrpInstance &instance, const parser::KeyFiles &files) {
  PlannedAuth planned;
  if (!instance.auth_hmac) {
    planned.type = type_of(instance);
    planned.password = password_of(instance);
    return planned;
  }
  planned.key_problem = parser::active_key_problem(instance, files);
  if (planned.key_problem.empty()) planned.hmac = hmac_of(instance, files);
  return planned;
}

}  // namespace sempervivum::vrrp
