#include "base/paths.hpp"

#include <fcntl.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "base/whole_file.hpp"

namespace sempervivum::base {
namespace {

bool begins_like_configuration(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  const bool has_block = text.contains('{');
  while (!text.empty()) {
    const auto line = trimmed(take_field(text, '\n'), " \t\r");
    if (line.empty() || line.starts_with('#') || line.starts_with('!')) continue;
    const auto word = line.substr(0, line.find_first_of(" \t{"));
    if (word.find_first_of("$@~") == 0 || word.starts_with("include")) return true;
    const bool has_form_of_keyword =
        word.contains('_') && word.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == word.npos;
    return has_block && (has_form_of_keyword || word == "instance" || word == "SSL");
  }
  return false;
}

}  // namespace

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

bool is_same_file(const std::string &path, std::span<const std::string> files) {
  std::error_code missing;
  return std::ranges::any_of(files, [&](const auto &file) { return std::filesystem::equivalent(path, file, missing); });
}

bool has_configuration_text(const std::string &path) {
  constexpr std::size_t max_examined = 16384;
  std::error_code missing;
  if (!std::filesystem::is_regular_file(path, missing)) return false;
  return begins_like_configuration(read_start(path, max_examined).value_or(""));
}

bool is_configuration_file(const std::string &path, std::span<const std::string> sources) {
  if (access(path.c_str(), F_OK) != 0) return false;
  return path.ends_with(".conf") || has_configuration_text(path) || is_same_file(path, sources);
}

SocketPath::SocketPath(std::string path) : text_{std::move(path)} {
  const auto slash = text_.rfind('/');
  if (fits() || slash == std::string::npos) return;
  directory_ = UniqueFd{open(text_.substr(0, slash).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
  if (directory_) text_.replace(0, slash, "/proc/self/fd/" + std::to_string(directory_.number()));
}

bool SocketPath::fits() const { return text_.size() < sizeof sockaddr_un{}.sun_path; }

}  // namespace sempervivum::base
