/// Tells the failures of requests to the kernel that are worth repeating from refusals.
#pragma once

#include <cerrno>

#include "base/shortage.hpp"
#include "base/system_error.hpp"

namespace sempervivum::netlink {

/// Returns whether an errno value means a shortage, an interruption or a lost reply. Such an error says nothing about
/// the request, which may even have been executed.
constexpr bool is_transient(int code) { return base::is_shortage(code) || code == ETIMEDOUT || code == EINTR; }

template <class T>
bool failed_transiently(const base::SystemResult<T> &result) {
  return !result && is_transient(result.error().code);
}

}  // namespace sempervivum::netlink
