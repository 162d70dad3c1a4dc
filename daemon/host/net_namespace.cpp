#include "daemon/host/net_namespace.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "base/format.hpp"

namespace sempervivum::daemon {
namespace {

constexpr const char *own_namespace_path = "/proc/self/ns/net";
constexpr const char *init_namespace_path = "/proc/1/ns/net";

}  // namespace

std::string network_namespace_id() {
  std::error_code hidden;
  return std::filesystem::read_symlink(own_namespace_path, hidden);
}

base::SystemResult<void> enter_network_namespace(const std::string &name) {
  const auto path = "/run/netns/" + name;
  const base::UniqueFd space{open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!space || setns(space.number(), CLONE_NEWNET) != 0)
    return std::unexpected(base::SystemError{errno, "enter network namespace " + name});
  return {};
}

base::SystemResult<void> join_network_namespace(pid_t process) {
  const auto number = std::to_string(process);
  const auto path = "/proc/" + number + "/ns/net";
  std::error_code hidden;
  // Another user may not look at the namespace, and stays in its own.
  if (std::filesystem::equivalent(path, own_namespace_path, hidden) || hidden) return {};
  const base::UniqueFd space{open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!space || setns(space.number(), CLONE_NEWNET) != 0)
    return std::unexpected(base::SystemError{errno, "enter the network namespace of process " + number});
  return {};
}

base::SystemResult<ScopedNamespace> ScopedNamespace::enter(const std::string &name) {
  const auto path = name.empty() ? std::string{init_namespace_path} : "/run/netns/" + name;
  base::UniqueFd home{open(own_namespace_path, O_RDONLY | O_CLOEXEC)};
  const base::UniqueFd space{open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!home || !space || setns(space.number(), CLONE_NEWNET) != 0)
    return std::unexpected(base::SystemError{errno, "enter network namespace " + path});
  return ScopedNamespace{std::move(home)};
}

base::SystemResult<ScopedNamespace> ScopedNamespace::enter_by_id(const std::string &id) {
  namespace fs = std::filesystem;
  if (id == network_namespace_id()) return ScopedNamespace{base::UniqueFd{}};
  std::error_code error;
  for (fs::directory_iterator at{"/run/netns", error}; !error && at != fs::directory_iterator{}; at.increment(error))
    if (struct stat facts{}; stat(at->path().c_str(), &facts) == 0 && id == base::format("net:[{}]", facts.st_ino))
      return enter(at->path().filename());
  return std::unexpected(base::SystemError{ENOENT, "find the network namespace " + id});
}

ScopedNamespace::~ScopedNamespace() {
  if (home_) setns(home_.number(), CLONE_NEWNET);
}

}  // namespace sempervivum::daemon
