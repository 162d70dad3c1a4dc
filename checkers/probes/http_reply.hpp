/// Parses and evaluates an HTTP response incrementally. Pure.
///
/// The parser is lenient, because health pages often come from a shell script or a device's firmware. It requires only
/// a status and the end of the header, and tolerates malformed fields, control characters and bare line feeds. The body
/// ends with the connection, or after Content-Length bytes if that is unambiguous. As in keepalived, a regular
/// expression also sees what follows these bytes, because the length may be too short. Chunked encoding is not decoded,
/// because keepalived's genhash digests the raw body. Interim responses (100, 103) are skipped unless their status is
/// the expected one. Memory is limited to the header (`max_header_size`) and the part of the body that a regular
/// expression needs (page_search.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/rare.hpp"
#include "checkers/probes/page_search.hpp"
#include "checkers/probes/probe.hpp"

struct evp_md_ctx_st;

namespace sempervivum::checkers {

/// Incremental MD5, for the digest of a page.
class Md5 {
 public:
  Md5();

  void add(std::string_view bytes);
  /// Returns the digest of all data so far as 32 lower-case hexadecimal digits.
  std::string hex() const;

 private:
  struct Free {
    void operator()(evp_md_ctx_st *context) const;
  };
  std::unique_ptr<evp_md_ctx_st, Free> context_;
};

struct HttpHeader {
  /// 0 if there is no valid status.
  unsigned status = 0;
  /// The length of the body; unset if it ends with the connection.
  std::optional<std::uint64_t> length;

  bool operator==(const HttpHeader &) const = default;
};

/// Parses a header up to the empty line.
HttpHeader read_header(std::string_view header);

/// Returns the size of the header including the empty line, or nothing if it is incomplete. The first `known` bytes
/// have already been searched.
std::optional<std::size_t> header_size(std::string_view bytes, std::size_t known = 0);

/// Like header_size(), but also accepts bare line feeds. Use it only when no more data will come, because a header may
/// contain an empty line of that kind.
std::optional<std::size_t> loose_header_size(std::string_view bytes);

class HttpReply {
 public:
  static constexpr std::size_t max_header_size = std::size_t{64} * 1024;
  static constexpr std::uint64_t max_body_size = 1024UL * 1024 * 1024;

  /// `page` and `trace` must outlive the reply. A digest is computed if the page has one or if `digested` is set.
  explicit HttpReply(const HttpPage &page, bool digested = false, ProbeTrace *trace = nullptr);

  enum class State : std::uint8_t { more, complete, wrong };
  State feed(std::string_view bytes);

  /// Whether the header of the final response is complete.
  bool has_header() const { return in_body_; }
  /// Whether all that Content-Length announced has arrived, so that the server owes nothing more.
  bool has_stated_length() const { return in_body_ && length_ && received_ >= *length_; }
  /// Marks the end of the input. Returns an outcome only if there was no valid response.
  std::optional<Outcome> end();
  /// Evaluates status, digest and regular expression after the end of the input.
  Outcome evaluate();

  /// The MD5 of the body received so far.
  std::string digest() const { return digest_ ? digest_->hex() : std::string{}; }
  unsigned status() const { return status_; }

 private:
  State feed_header(std::string_view bytes);
  State take_header(std::string_view header);
  State feed_body(std::string_view bytes);
  State refuse(std::string why);
  Outcome evaluate_body();
  Outcome evaluate_pattern();

  const HttpPage &page_;
  ProbeTrace *trace_;
  /// The partial header, if it arrives in several pieces.
  std::string header_;
  unsigned status_ = 0;
  bool in_body_ = false;
  std::optional<std::uint64_t> length_;
  std::uint64_t received_ = 0;
  std::optional<Md5> digest_;
  base::Rare<PageSearch> search_;
  /// keepalived searches the header too if the first bytes of the body arrive with it, as they do for a small page.
  base::Rare<PageSearch> search_with_header_;
  std::string error_;
};

}  // namespace sempervivum::checkers
