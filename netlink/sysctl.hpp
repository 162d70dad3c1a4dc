/// Reads, writes and restores network sysctls (proc_sys_net(5), sysctl(8)).
///
/// A setting is named by its path below /proc/sys/net and belongs to the network namespace of the calling process. An
/// access takes a few system calls of some microseconds each and waits for no device. Some settings (disable_ipv6,
/// forwarding) wait for the kernel's RTNL lock: set these when the interface is created, not during a state transition.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/address.hpp"
#include "base/system_error.hpp"
#include "netlink/link.hpp"

namespace sempervivum::netlink {

/// Returns "ipv4/conf/INTERFACE/SETTING" or its IPv6 form. "all" and "default" are not real interfaces.
std::string interface_setting(base::Family family, std::string_view interface, std::string_view setting);
std::string interface_setting(std::string_view interface, Ipv4Setting setting);

/// Fails with ENOENT (no such setting or interface) or EINVAL (the value is not a single integer).
base::SystemResult<std::int64_t> read_sysctl(const std::string &path);
/// Fails with EINVAL (out of range), or with EACCES or EROFS (permission denied). Where the file may not be written, as
/// in a container, an Ipv4Setting (link.hpp) of a real interface is made by netlink, which waits for the RTNL lock.
base::SystemResult<void> write_sysctl(const std::string &path, std::int64_t value);

/// Reference-counted changes of sysctls.
///
/// Each user of a path calls hold() and later release(). The last release restores the original value, unless another
/// program has changed it since or the interface is gone. The destructor releases all paths.
class SysctlOverrides {
 public:
  SysctlOverrides() = default;
  SysctlOverrides(SysctlOverrides &&) noexcept = default;
  SysctlOverrides &operator=(SysctlOverrides &&) = delete;
  SysctlOverrides(const SysctlOverrides &) = delete;
  SysctlOverrides &operator=(const SysctlOverrides &) = delete;
  ~SysctlOverrides() { release_all(); }

  /// Writes the value only if it differs. On failure nothing is held. Holding a path with a second value changes it for
  /// all its users.
  base::SystemResult<void> hold(const std::string &path, std::int64_t value);
  /// Fails only for a shortage. The path is then still held, so that the call can be repeated.
  base::SystemResult<void> release(const std::string &path);
  /// Paths that a shortage keeps from being restored stay held.
  void release_all();
  /// Takes over a setting that a previous process changed from `original`. Fails if it cannot be read.
  base::SystemResult<void> inherit(const std::string &path, std::int64_t original);
  /// The original values, by path.
  std::map<std::string, std::int64_t> originals() const;
  /// The original value of a setting, and the value that we set.
  struct Change {
    std::int64_t original = 0;
    std::int64_t ours = 0;
    bool operator==(const Change &) const = default;
  };
  std::map<std::string, Change> changes() const;
  /// Drops settings without restoring them, because another process restores them or still needs them.
  void forget() { held_.clear(); }
  void forget(const std::string &path) { held_.erase(path); }

  bool holds(const std::string &path) const { return held_.contains(path); }

 private:
  struct Held {
    std::int64_t original = 0;
    std::int64_t ours = 0;
    std::size_t users = 0;
  };
  static base::SystemResult<void> put_back(const std::string &path, const Held &held);

  std::map<std::string, Held> held_;
};

}  // namespace sempervivum::netlink
