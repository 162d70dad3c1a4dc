#include "daemon/host/account.hpp"

#include <pwd.h>

#include <array>
#include <cstdio>
#include <memory>

namespace sempervivum::daemon {

Account unprivileged_account(const std::string &password_file) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE *)> stream{std::fopen(password_file.c_str(), "re"), std::fclose};
  passwd entry{};
  passwd *found = nullptr;
  std::array<char, 16384> line{};
  while (stream && fgetpwent_r(stream.get(), &entry, line.data(), line.size(), &found) == 0) {
    if (entry.pw_name != own_user_name) continue;
    return entry.pw_uid != 0 && entry.pw_gid != 0 ? Account{entry.pw_uid, entry.pw_gid} : nobody_account;
  }
  return nobody_account;
}

}  // namespace sempervivum::daemon
