/// SMTP_CHECK reads the greeting and sends HELO and QUIT. This header has the pure reply parser; probe.hpp declares the
/// probe.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace sempervivum::checkers {

/// Collects one reply (RFC 5321 section 4.2): continuation lines ("220-…", which mail filters send before the greeting)
/// and the last line. A reply longer than `max_size` is an error.
class SmtpReply {
 public:
  static constexpr std::size_t max_size = std::size_t{64} * 1024;

  enum class State : unsigned char { incomplete, complete, wrong };
  /// Consumes received bytes. Data after the last line is dropped.
  State feed(std::string_view bytes);

  /// The three digits of a complete reply; nothing if it has none.
  std::optional<int> code() const;

 private:
  /// The current line, which is the last one in a complete reply.
  std::string line_;
  std::size_t size_ = 0;
};

}  // namespace sempervivum::checkers
