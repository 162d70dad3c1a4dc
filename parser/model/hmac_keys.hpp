/// The keys of auth_hmac, decoded as keepalived 2.4.3 decodes them.
///
/// The content of key files is kept apart from the Config, so that no output of the configuration can show it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "parser/model/model.hpp"
#include "parser/source/file_reader.hpp"
#include "parser/source/source.hpp"

namespace sempervivum::parser {

/// In bytes.
inline constexpr std::size_t min_hmac_key_size = 32;

/// By HmacKey::file.
using KeyFiles = std::map<std::string, KeyFile>;
using KeyBytes = std::vector<std::byte>;

/// Sets HmacKey::file. A relative path begins in the directory of the configuration file that has the statement.
void locate_key_files(Config &config, const Source &source);

/// Returns each HmacKey::file once.
std::set<std::string> key_file_paths(const Config &config);

/// Reads each key file of the configuration once.
KeyFiles read_key_files(const Config &config, FileReader &reader);

/// Returns the 32 to 64 bytes of a key, or a sentence that says why it cannot be used and quotes nothing of the key.
/// A file holds text or hex:DIGITS. The value ends at a NUL byte, and CR and LF at the end of the file are dropped.
std::expected<KeyBytes, std::string> decode_key(const HmacKey &key, const KeyFiles &files);

/// Returns the usable keys by id. Of several with one id the first counts.
std::map<std::uint8_t, KeyBytes> usable_keys(const AuthHmac &hmac, const KeyFiles &files);

/// Returns why the instance has no key to sign with. The text is empty if it has one, or has no auth_hmac.
std::string active_key_problem(const VrrpInstance &instance, const KeyFiles &files);

}  // namespace sempervivum::parser
