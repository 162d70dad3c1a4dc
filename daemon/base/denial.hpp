/// Tells a denied call from one whose object is missing.
///
/// Under a security policy such as SELinux, any call can be denied, even to root. A denial does not say whether the
/// object exists, so the caller reports it with that object, and never takes it for a missing one.
#pragma once

#include <cerrno>

namespace sempervivum::base {

constexpr bool is_denial(int code) { return code == EACCES || code == EPERM; }

constexpr bool is_missing(int code) { return code == ENOENT || code == ENOTDIR; }

}  // namespace sempervivum::base
