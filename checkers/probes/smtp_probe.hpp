/// SMTP_CHECK: greeting, HELO, QUIT. What a mail server answers, as far as it is looked at, is pure;
/// probe.hpp has the check.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace sempervivum::checkers {

/// Collects one reply (RFC 5321 section 4.2): lines that go on ("220-…", as filters send
/// before the greeting) and the last one. A reply longer than `longest` is an error.
class SmtpReply {
 public:
  static constexpr std::size_t longest = std::size_t{64} * 1024;

  enum class State : unsigned char { incomplete, complete, wrong };
  /// Takes bytes; what follows the last line is dropped.
  State feed(std::string_view bytes);

  /// The three digits of a complete reply; nothing if it has none.
  std::optional<int> code() const;

 private:
  /// The one that is under way, or the last.
  std::string line_;
  std::size_t size_ = 0;
};

}  // namespace sempervivum::checkers
