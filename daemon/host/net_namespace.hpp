/// Switches to another network namespace, permanently or temporarily.
#pragma once

#include <sys/types.h>

#include <string>

#include "base/fd.hpp"
#include "base/system_error.hpp"

namespace sempervivum::daemon {

/// Returns a text such as "net:[4026531840]" for the caller's namespace. It is empty if /proc does not show that.
std::string network_namespace_id();

/// Moves into the network namespace `name` of `ip netns`.
base::SystemResult<void> enter_network_namespace(const std::string &name);

/// Moves into the network namespace of a process. It needs no privilege if we are there already.
base::SystemResult<void> join_network_namespace(pid_t process);

/// Switches to a network namespace for the lifetime of this object, so that sockets can be opened there.
class ScopedNamespace {
 public:
  /// `name` is a namespace of `ip netns`. An empty name means the namespace of process 1.
  static base::SystemResult<ScopedNamespace> enter(const std::string &name);
  /// `id` is a result of network_namespace_id(). It must be that of the caller, or of a namespace of `ip netns`.
  static base::SystemResult<ScopedNamespace> enter_by_id(const std::string &id);
  ScopedNamespace(ScopedNamespace &&) noexcept = default;
  ScopedNamespace &operator=(ScopedNamespace &&) = delete;
  ScopedNamespace(const ScopedNamespace &) = delete;
  ScopedNamespace &operator=(const ScopedNamespace &) = delete;
  /// Returns to the original namespace.
  ~ScopedNamespace();

 private:
  explicit ScopedNamespace(base::UniqueFd home) : home_{std::move(home)} {}

  base::UniqueFd home_;
};

}  // namespace sempervivum::daemon
