/// A web server's answer, judged as it comes in. Pure.
///
/// Any answer with a status and an end of its header will do: health pages are often written by
/// hand, by a shell script or a device's firmware. Lines that are no fields, control characters and
/// bare line feeds do no harm. A length counts only where there is no doubt about it. The body is
/// taken as it is sent, chunks and all, because that is what digests of keepalived's genhash are
/// made of. It ends with the connection or after Content-Length bytes. Answers before the last one
/// (100, 103) are passed over, unless it is they that are wanted. Memory: the header (at most
/// `longest_header`), and of the body what a regular expression has to look at (page_search.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/rare.hpp"
#include "checkers/probes/md5.hpp"
#include "checkers/probes/page_search.hpp"
#include "checkers/probes/probe.hpp"

namespace sempervivum::checkers {

struct HttpHeader {
  /// 0: there is none.
  unsigned status = 0;
  /// Of the body. Nothing: it ends with the connection.
  std::optional<std::uint64_t> length;

  bool operator==(const HttpHeader &) const = default;
};

/// Up to the empty line.
HttpHeader read_header(std::string_view header);

/// How much of `bytes` is header, the empty line included; nothing: it goes on. It did
/// within the first `known` bytes.
std::optional<std::size_t> header_size(std::string_view bytes, std::size_t known = 0);

/// The same once nothing more will come: lines may end in bare line feeds then. They
/// do not before, for there may be an empty line of that kind within a header.
std::optional<std::size_t> loose_header_size(std::string_view bytes);

class HttpReply {
 public:
  static constexpr std::size_t longest_header = std::size_t{64} * 1024;
  static constexpr std::uint64_t longest_body = 1024UL * 1024 * 1024;

  /// `page` and `witness` must outlive it. A digest is made if the page has one, or if it is wanted anyway.
  explicit HttpReply(const HttpPage &page, bool digested = false, Witness *witness = nullptr);

  enum class State : std::uint8_t { more, complete, wrong };
  State feed(std::string_view bytes);

  /// Whether a header has come, so that there is something to judge.
  bool has_header() const { return in_body_; }
  /// Nothing more will come. An outcome: there is no page, and why.
  std::optional<Outcome> end();
  /// What the page is worth, after its end.
  Outcome judge();

  /// What the digest is of what came.
  std::string digest() const { return digest_ ? digest_->hex() : std::string{}; }
  unsigned status() const { return status_; }

 private:
  State feed_header(std::string_view bytes);
  State take_header(std::string_view header);
  State feed_body(std::string_view bytes);
  State refuse(std::string why);
  Outcome judge_body();

  const HttpPage &page_;
  Witness *witness_;
  /// What of the header has come so far, unless it came at once.
  std::string header_;
  unsigned status_ = 0;
  bool in_body_ = false;
  std::optional<std::uint64_t> length_;
  std::uint64_t received_ = 0;
  std::optional<Md5> digest_;
  base::Rare<PageSearch> search_;
  std::string wrong_;
};

}  // namespace sempervivum::checkers
