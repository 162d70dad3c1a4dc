/// The error of a failed system call, as a value. Exceptions are only for errors that should stop the process.
///
/// The compiler reports an ignored result. A caller that has no use for one assigns it to std::ignore, and a comment
/// says why.
#pragma once

#include <expected>
#include <string>
#include <system_error>

namespace sempervivum::base {

/// Returns the description of an errno value.
inline std::string errno_text(int code) { return std::generic_category().message(code); }

/// A failed system call: its errno and the attempted action ("bind to eth0").
struct SystemError {
  int code = 0;
  std::string action;

  /// "bind to eth0: No such device"
  std::string message() const { return action + ": " + errno_text(code); }
};

template <class T>
using SystemResult = std::expected<T, SystemError>;

}  // namespace sempervivum::base
