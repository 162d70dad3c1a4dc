#include "parser/model/hmac_keys.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"

namespace sempervivum::parser {
namespace {

constexpr std::size_t max_key_size = 64;
constexpr std::string_view hex_key_prefix = "hex:";
constexpr std::string_view file_key_prefix = "file:";

/// Blanks may separate the bytes. A single digit before a space or at the end is a byte of its own.
std::optional<KeyBytes> decode_hex_key(std::string_view digits) {
  KeyBytes bytes;
  for (auto at = digits.find_first_not_of(" \t"); at != digits.npos; at = digits.find_first_not_of(" \t", at + 2)) {
    const auto pair = digits.substr(at, 2);
    const auto value = base::parse_number<std::uint8_t>(pair.substr(0, pair.find(' ')), 16);
    if (!value) return std::nullopt;
    bytes.push_back(std::byte{*value});
  }
  return bytes;
}

std::optional<KeyBytes> decode_key_value(std::string_view value) {
  if (value.starts_with(hex_key_prefix)) return decode_hex_key(value.substr(hex_key_prefix.size()));
  const auto bytes = std::as_bytes(std::span{value});
  return KeyBytes{bytes.begin(), bytes.end()};
}

std::string_view value_in_key_file(std::string_view content) {
  while (content.ends_with('\n') || content.ends_with('\r')) content.remove_suffix(1);
  return content.substr(0, content.find('\0'));
}

}  // namespace

void locate_key_files(Config &config, const Source &source) {
  for (auto &instance : config.instances) {
    if (!instance.auth_hmac) continue;
    for (auto &key : instance.auth_hmac->key) {
      if (!key.value.starts_with(file_key_prefix)) continue;
      const std::filesystem::path named_in = source.files()[source.outermost(key.span).file].name;
      key.file = (named_in.parent_path() / key.value.substr(file_key_prefix.size())).string();
    }
  }
}

std::set<std::string> key_file_paths(const Config &config) {
  std::set<std::string> paths;
  for (const auto &instance : config.instances) {
    if (!instance.auth_hmac) continue;
    for (const auto &key : instance.auth_hmac->key)
      if (key.file) paths.insert(*key.file);
  }
  return paths;
}

KeyFiles read_key_files(const Config &config, FileReader &reader) {
  KeyFiles files;
  for (const auto &path : key_file_paths(config)) files.emplace(path, reader.read_key(path));
  return files;
}

std::expected<KeyBytes, std::string> decode_key(const HmacKey &key, const KeyFiles &files) {
  const auto unusable = [&key](std::string_view why) {
    return std::unexpected(base::format("key {}{} {}", key.id, key.file ? " in " + *key.file : "", why));
  };
  std::string_view value = key.value;
  if (key.file) {
    const auto found = files.find(*key.file);
    if (found == files.end()) return unusable("has not been read");
    if (!found->second.failure.empty()) return unusable(found->second.failure);
    value = value_in_key_file(found->second.content);
  }
  auto bytes = decode_key_value(value);
  if (!bytes) return unusable("is not hexadecimal");
  if (bytes->size() < min_hmac_key_size || bytes->size() > max_key_size)
    return unusable(
        base::format("has {} bytes; it must have {} to {}", bytes->size(), min_hmac_key_size, max_key_size));
  return std::move(*bytes);
}

std::map<std::uint8_t, KeyBytes> usable_keys(const AuthHmac &hmac, const KeyFiles &files) {
  std::map<std::uint8_t, KeyBytes> keys;
  for (const auto &key : hmac.key)
    if (auto bytes = decode_key(key, files)) keys.emplace(key.id, std::move(*bytes));
  return keys;
}

std::string active_key_problem(const VrrpInstance &instance, const KeyFiles &files) {
  if (!instance.auth_hmac) return {};
  const auto &hmac = *instance.auth_hmac;
  if (!hmac.active_key) return "auth_hmac has no active_key";
  if (usable_keys(hmac, files).contains(*hmac.active_key)) return {};
  const auto key = std::ranges::find(hmac.key, *hmac.active_key, &HmacKey::id);
  if (key == hmac.key.end()) return base::format("active_key {} matches no key", *hmac.active_key);
  return decode_key(*key, files).error();
}

}  // namespace sempervivum::parser
