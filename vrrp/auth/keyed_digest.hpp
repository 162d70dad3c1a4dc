/// HMAC (RFC 2104) through libcrypto, keyed once and used for every packet.
///
/// This is the only VRRP code that calls OpenSSL; only auth_hmac and auth_ah (library vrrp_auth) use it. Our code
/// allocates nothing per digest.
///
/// Thread: one at a time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>

namespace sempervivum::vrrp {

class KeyedDigest {
 public:
  enum class Algorithm : std::uint8_t { md5, sha256 };
  /// Large enough for SHA-256; an HMAC-MD5 fills the first half.
  using Value = std::array<std::byte, 32>;
  using Piece = std::span<const std::byte>;

  /// Throws std::runtime_error if libcrypto lacks the algorithm (a FIPS build without MD5). The configuration then
  /// cannot run.
  KeyedDigest(Algorithm algorithm, std::span<const std::byte> key);

  /// Returns the HMAC of the concatenated pieces.
  Value of(std::initializer_list<Piece> pieces);

 private:
  struct Free {
    void operator()(void *context) const;
  };
  std::unique_ptr<void, Free> context_;
};

/// Compares in constant time. Digests of different sizes are unequal.
bool same_digest(std::span<const std::byte> left, std::span<const std::byte> right);

}  // namespace sempervivum::vrrp
