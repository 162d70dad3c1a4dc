/// The capabilities(7) of each process. At startup a process keeps those that the table lists for it and drops the
/// rest.
///
/// Scripts that run as root still get the whole bounding set, because they may restart services or mount disks. With
/// --no-new-privileges a script cannot gain privileges that the daemon lacks, through set-user-ID files or otherwise.
#pragma once

#include <linux/capability.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/system_error.hpp"
#include "daemon/options/child.hpp"
#include "parser/model/global.hpp"

namespace sempervivum::daemon {

struct Privilege {
  unsigned capability;
  std::string_view name;
  std::string_view purpose;
};

/// Returns the capabilities that a child needs in any configuration. The parent needs those of all children.
std::vector<Privilege> privileges(ChildKind kind);

/// Returns the same capabilities as a bit mask, plus those that `settings` require.
std::uint64_t privilege_set(ChildKind kind, const parser::ProcessSettings &settings);

/// Drops all capabilities outside `set`, for the calling thread and the threads that it starts later. It never adds
/// any.
void keep_privileges(std::uint64_t set);

/// Returns the capabilities that a child needs for change_user(), or 0 if this process is not root or lacks one of
/// them. CAP_KILL is among them, because a parent without it could not stop a child of another user.
std::uint64_t privileges_to_leave_root();

/// Changes from root to the unprivileged account (account.hpp), and keeps only the capabilities in `set`. The other
/// threads lose all capabilities. The parent-death signal stays, and the process is no longer dumpable.
///
/// Root without CAP_SETUID, or in a user namespace without that account, stays root. That is not an error.
base::SystemResult<void> change_user(std::uint64_t set);

/// Returns the essential capabilities that the daemon lacks, such as "CAP_NET_ADMIN and CAP_NET_RAW", or an empty
/// string.
std::string missing_capabilities();

/// Sets no_new_privs for this process and all its descendants.
void forbid_new_privileges();

}  // namespace sempervivum::daemon
