/// Why the check of a real server fails. It has no text, so an output that anybody may read can show it.
#pragma once

#include <cstdint>

#include "base/describe.hpp"

namespace sempervivum::base {

/// The names are JSON values. A reader takes a name that it does not know for `other`.
BOOST_DEFINE_FIXED_ENUM_CLASS(FailureKind, std::uint8_t, other, refused, unreachable, closed, timeout, tls, status,
                              answer, exit_status, signal, file, bfd, pending)

/// The described members are JSON keys.
struct CheckFailure {
  FailureKind kind = FailureKind::other;
  /// The number for `status` (HTTP), `exit_status` and `signal`; otherwise 0.
  int code = 0;

  bool operator==(const CheckFailure &) const = default;
};
BOOST_DESCRIBE_STRUCT(CheckFailure, (), (kind, code))

}  // namespace sempervivum::base
