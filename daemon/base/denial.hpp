/// Tells a denied call from other errors.
///
/// Under a security policy such as SELinux, any call can be denied, even to root. A denial does not say whether the
/// object exists, so the caller reports it with that object, and never takes it for a missing one.
#pragma once

#include <cerrno>

namespace sempervivum::base {

constexpr bool is_denial(int code) { return code == EACCES || code == EPERM; }

}  // namespace sempervivum::base
