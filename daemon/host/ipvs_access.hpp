/// Opens IPVS sockets in the namespace of net_namespace_ipvs, and loads the ip_vs module if necessary.
#pragma once

#include <cerrno>
#include <expected>

#include "base/denial.hpp"
#include "base/system_error.hpp"
#include "daemon/host/net_namespace.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// Runs the program named in /proc/sys/kernel/modprobe and waits for it, so use this only at startup. Fails only if the
/// program cannot be run. If modprobe itself fails, the code that needs the module reports that.
base::SystemResult<void> load_module(const char *name);

inline constexpr const char *ipvs_module = "ip_vs";

/// `open` returns a SystemResult, in which ENOENT means that ip_vs is not loaded. A socket stays in the namespace in
/// which it was opened.
template <class Open>
auto open_for_ipvs(const parser::Config &config, Open open) -> decltype(open()) {
  const auto try_twice = [&]() -> decltype(open()) {
    auto opened = open();
    if (opened || opened.error().code != ENOENT) return opened;
    const auto loaded = load_module(ipvs_module);
    if (!loaded && base::is_denial(loaded.error().code)) return std::unexpected(loaded.error());
    if (!loaded) return opened;
    return open();
  };
  const auto &space = config.process.net_namespace_ipvs;
  if (!space) return try_twice();
  const auto visit = ScopedNamespace::enter(*space);
  if (!visit) return std::unexpected(visit.error());
  return try_twice();
}

/// Returns false if IPVS cannot be opened, as when the kernel has no ip_vs. A shortage leaves that unknown.
bool may_have_ipvs();

}  // namespace sempervivum::daemon
