#include "vrrp/plan/planned_auth.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr std::size_t shortest_key = 32;
constexpr std::size_t longest_key = 64;
constexpr std::string_view hex_mark = "hex:";
constexpr std::string_view file_mark = "file:";

/// One row per parser::AuthType, and per mode of auth_hmac.
constexpr std::array auth_types{AuthType::none, AuthType::pass, AuthType::ah};
constexpr std::array hmac_modes{HmacMode::enforce, HmacMode::permissive, HmacMode::receive_only};

using KeyBytes = std::vector<std::byte>;
template <class T>
using OrProblem = base::Expected<T, std::string>;

AuthType type_of(const parser::VrrpInstance &instance) {
  if (!instance.authentication || !instance.authentication->type) return AuthType::none;
  return auth_types[static_cast<std::size_t>(*instance.authentication->type)];
}

AuthData password_of(const parser::VrrpInstance &instance) {
  AuthData data{};
  if (type_of(instance) == AuthType::none) return data;
  const auto password = std::as_bytes(std::span{instance.authentication->password});
  std::copy_n(password.begin(), std::min(password.size(), data.size()), data.begin());
  return data;
}

KeyBytes bytes_of(std::string_view text) {
  const auto raw = std::as_bytes(std::span{text});
  return {raw.begin(), raw.end()};
}

OrProblem<KeyBytes> from_hex(std::string_view digits) {
  KeyBytes bytes;
  for (; digits.size() >= 2; digits.remove_prefix(2)) {
    const auto value = base::parse_number<std::uint8_t>(digits.substr(0, 2), 16);
    if (!value) break;
    bytes.push_back(std::byte{*value});
  }
  if (!digits.empty()) return base::unexpected(std::string{"not pairs of hexadecimal digits"});
  return bytes;
}

OrProblem<KeyBytes> from_file(const std::string &path, const KeyReader &read) {
  auto content = read(path);
  if (!content) return base::unexpected(std::move(content.error()));
  if (content->ends_with('\n')) content->pop_back();
  return bytes_of(*content);
}

OrProblem<KeyBytes> secret_of(std::string_view value, const KeyReader &read) {
  if (value.starts_with(hex_mark)) return from_hex(value.substr(hex_mark.size()));
  if (value.starts_with(file_mark)) return from_file(std::string{value.substr(file_mark.size())}, read);
  return bytes_of(value);
}

OrProblem<HmacKey> usable_key(std::uint8_t id, std::string_view value, const KeyReader &read) {
  auto secret = secret_of(value, read);
  if (!secret) return base::unexpected(fmt::format("key {}: {}", id, secret.error()));
  if (secret->size() < shortest_key || secret->size() > longest_key)
    return base::unexpected(
        fmt::format("key {} has {} bytes, not {} to {}", id, secret->size(), shortest_key, longest_key));
  return HmacKey{id, std::move(*secret)};
}

struct KeyRing {
  std::vector<HmacKey> keys;
  /// Why each of the other keys cannot be used.
  std::vector<std::string> problems;

  bool has(std::uint8_t id) const { return std::ranges::find(keys, id, &HmacKey::id) != keys.end(); }
};

/// A bad key does not affect the others, so that a mistake in a spare key cannot turn authentication off.
KeyRing keys_of(const parser::AuthHmac &hmac, const KeyReader &read) {
  KeyRing ring;
  for (const auto &given : hmac.key) {
    auto key = usable_key(given.id, given.value, read);
    if (!key)
      ring.problems.push_back(std::move(key.error()));
    else if (ring.has(given.id))
      ring.problems.push_back(fmt::format("the second definition of key {}", given.id));
    else
      ring.keys.push_back(std::move(*key));
  }
  return ring;
}

std::chrono::seconds window_of(const parser::VrrpInstance &instance) {
  using std::chrono::seconds;
  if (instance.auth_hmac->time_window) return std::chrono::floor<seconds>(*instance.auth_hmac->time_window);
  return std::clamp(std::chrono::ceil<seconds>(3 * instance.advert_int.value()), seconds{5}, seconds{300});
}

HmacConfig hmac_of(const parser::VrrpInstance &instance, std::vector<HmacKey> keys) {
  const auto &hmac = *instance.auth_hmac;
  const bool monotonic = hmac.anti_replay == parser::AuthHmac::AntiReplay::monotonic;
  return HmacConfig{.keys = std::move(keys),
                    .active_key = *hmac.active_key,
                    .mode = *instance.strict_mode ? HmacMode::enforce : hmac_modes[static_cast<std::size_t>(hmac.mode)],
                    .anti_replay = monotonic ? AntiReplay::monotonic : AntiReplay::time,
                    .time_window = window_of(instance)};
}

}  // namespace

PlannedAuth planned_auth(const parser::VrrpInstance &instance, const KeyReader &read) {
  PlannedAuth planned;
  if (!instance.auth_hmac) {
    planned.type = type_of(instance);
    planned.password = password_of(instance);
    return planned;
  }
  auto ring = keys_of(*instance.auth_hmac, read);
  if (const auto active = instance.auth_hmac->active_key; active && ring.has(*active))
    planned.hmac = hmac_of(instance, std::move(ring.keys));
  else
    ring.problems.emplace_back("active_key names no usable key, so adverts are NOT authenticated");
  if (!ring.problems.empty())
    planned.problem = fmt::format("auth_hmac of {}: {}", instance.name, fmt::join(ring.problems, "; "));
  return planned;
}

}  // namespace sempervivum::vrrp
