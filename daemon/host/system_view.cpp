#include "daemon/host/system_view.hpp"

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <ranges>
#include <string_view>

#include "base/text.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::daemon {
namespace {

std::string standard_path() {
  std::array<char, 256> text{};
  confstr(_CS_PATH, text.data(), text.size());
  return text.data();
}

const passwd *password_entry(const std::string &user) {
  if (const auto *entry = getpwnam(user.c_str())) return entry;
  const auto id = base::parse_number<unsigned>(user);
  return id ? getpwuid(*id) : nullptr;
}

}  // namespace

std::optional<FileFacts> ThisSystem::facts(const std::string &path) const {
  struct stat found{};
  if (lstat(path.c_str(), &found) != 0) return std::nullopt;
  return FileFacts{found.st_uid, found.st_gid, found.st_mode};
}

std::expected<std::string, int> ThisSystem::real_path(const std::string &path) const {
  std::array<char, PATH_MAX> resolved{};
  // realpath(3) may succeed for a file that a security policy hides.
  struct stat found{};
  if (realpath(path.c_str(), resolved.data()) == nullptr || stat(resolved.data(), &found) != 0)
    return std::unexpected(int{errno});
  return std::string{resolved.data()};
}

std::optional<std::string> ThisSystem::link_target(const std::string &path) const {
  std::array<char, PATH_MAX> target{};
  const auto size = readlink(path.c_str(), target.data(), target.size());
  if (size < 0) return std::nullopt;
  return std::string{target.data(), static_cast<std::size_t>(size)};
}

std::optional<base::ScriptHeader> ThisSystem::script_header(const std::string &path) const {
  const auto start = base::read_start(path, base::ScriptHeader::size);
  return start ? std::optional{base::parse_script_header(*start)} : std::nullopt;
}

std::optional<UserFacts> ThisSystem::user(const std::string &name) const {
  if (const auto *entry = password_entry(name)) return UserFacts{entry->pw_uid, entry->pw_gid};
  const auto id = base::parse_number<unsigned>(name);
  return id ? std::optional{UserFacts{*id, *id}} : std::nullopt;
}

std::vector<gid_t> ThisSystem::groups_of(const std::string &user) const {
  const auto *entry = password_entry(user);
  if (entry == nullptr) return {};
  int count = NGROUPS_MAX;
  std::vector<gid_t> groups(NGROUPS_MAX);
  if (getgrouplist(std::string{entry->pw_name}.c_str(), entry->pw_gid, groups.data(), &count) < 0) return groups;
  return {groups.begin(), groups.begin() + count};
}

std::optional<gid_t> ThisSystem::group(const std::string &name) const {
  if (const auto *entry = getgrnam(name.c_str())) return entry->gr_gid;
  return base::parse_number<unsigned>(name);
}

std::vector<std::string> ThisSystem::search_path() const {
  const char *path = std::getenv("PATH");
  const std::string list = path != nullptr ? path : standard_path();
  return base::split(list, ':') | std::views::filter([](auto directory) { return !directory.empty(); }) |
         std::ranges::to<std::vector<std::string>>();
}

UserFacts ThisSystem::self() const { return {geteuid(), getegid()}; }

}  // namespace sempervivum::daemon
