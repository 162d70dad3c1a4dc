/// Errors as values: a result is either a T or an error.
///
/// This wraps `tl::expected`, because the supported compilers lack `std::expected`. Exceptions are only for errors that
/// should stop the process.
///
/// The compiler reports an ignored result. A caller that has no use for one assigns it to std::ignore, and a comment
/// says why.
#pragma once

#include <string>
#include <system_error>
#include <utility>

// Older versions of tl::expected lack this attribute. It must precede the definition.
namespace tl {
template <class T, class E>
class [[nodiscard]] expected;
}

#include <tl/expected.hpp>

namespace sempervivum::base {

template <class T, class E>
using Expected = tl::expected<T, E>;

template <class E>
auto unexpected(E &&error) {
  return tl::make_unexpected(std::forward<E>(error));
}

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
using SystemResult = Expected<T, SystemError>;

}  // namespace sempervivum::base
