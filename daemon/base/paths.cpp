#include "base/paths.hpp"

#include <fcntl.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <filesystem>
#include <system_error>
#include <utility>

namespace sempervivum::base {

SystemResult<std::string> absolute_path(const std::string &path) {
  if (path.starts_with('/')) return path;
  std::error_code error;
  auto joined = std::filesystem::current_path(error);
  if (error) return std::unexpected(SystemError{error.value(), "find the working directory for " + path});
  bool may_have_link = false;
  for (const auto &part : std::filesystem::path{path}) {
    if (part == ".") continue;
    may_have_link = may_have_link || part != "..";
    joined = may_have_link ? joined / part : joined.parent_path();
  }
  return joined.string();
}

std::vector<std::string> link_route(const std::string &path) {
  namespace fs = std::filesystem;
  // The kernel has the same limit.
  constexpr std::size_t max_links = 40;
  std::error_code error;
  const auto whole = fs::absolute(path, error);
  std::deque<fs::path> parts{whole.begin(), whole.end()};
  std::vector<std::string> route;
  fs::path reached;
  for (std::size_t links = 0; !parts.empty() && links < max_links;) {
    const auto next = (reached / parts.front()).lexically_normal();
    parts.pop_front();
    const auto target = fs::read_symlink(next, error);
    if (error) {
      reached = next;
      continue;
    }
    ++links;
    // This link is never switched, and a security policy may forbid a watch on its directory.
    if (next != "/var/run") route.push_back(next.string());
    parts.insert(parts.begin(), target.begin(), target.end());
  }
  if (parts.empty() && !route.empty()) route.push_back(reached.string());
  return route;
}

bool is_system_link(const std::string &path) {
  const auto is_of_system = [](const std::string &step) {
    return step.starts_with("/proc/") || (step.starts_with("/dev/") && !(step + "/").starts_with("/dev/shm/"));
  };
  std::error_code error;
  return std::filesystem::is_symlink(path, error) && std::ranges::any_of(link_route(path), is_of_system);
}

bool is_configuration_file(const std::string &path) {
  return path.ends_with(".conf") && access(path.c_str(), F_OK) == 0;
}

SocketPath::SocketPath(std::string path) : text_{std::move(path)} {
  const auto slash = text_.rfind('/');
  if (fits() || slash == std::string::npos) return;
  directory_ = UniqueFd{open(text_.substr(0, slash).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
  if (directory_) text_.replace(0, slash, "/proc/self/fd/" + std::to_string(directory_.number()));
}

bool SocketPath::fits() const { return text_.size() < sizeof sockaddr_un{}.sun_path; }

}  // namespace sempervivum::base
