/// The user of the processes that do not need root: the status, fetch and BFD processes.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>

namespace sempervivum::daemon {

/// The packages create this user.
inline constexpr std::string_view own_user_name = "sempervivum";

struct Account {
  uid_t user;
  gid_t group;

  bool operator==(const Account &) const = default;
};

/// The kernel's overflow ids, which the user nobody has.
inline constexpr Account nobody_account{65534, 65534};

/// Returns the account of `own_user_name`, or that of nobody if the file has no such user or gives it an id of root.
/// No name service is asked, because its server may be unreachable until the daemon runs.
Account unprivileged_account(const std::string &password_file = "/etc/passwd");

}  // namespace sempervivum::daemon
