#include "daemon/host/ipvs_access.hpp"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <string>

#include "base/shortage.hpp"
#include "base/whole_file.hpp"
#include "netlink/ipvs_reader.hpp"

namespace sempervivum::daemon {
namespace {

constexpr const char *modprobe_sysctl = "/proc/sys/kernel/modprobe";
constexpr std::size_t max_modprobe_path = 256;

}  // namespace

base::SystemResult<void> load_module(const char *name) {
  const auto setting = base::read_start(modprobe_sysctl, max_modprobe_path);
  if (!setting) return std::unexpected(setting.error());
  auto path = setting->substr(0, setting->find('\n'));
  std::string quiet{"-q"};
  std::string end{"--"};
  std::string module{name};
  const std::array<char *, 5> argv{path.data(), quiet.data(), end.data(), module.data(), nullptr};
  pid_t pid = 0;
  const int error = posix_spawn(&pid, path.c_str(), nullptr, nullptr, argv.data(), environ);
  if (error != 0) return std::unexpected(base::SystemError{error, "run " + path + " " + module});
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return {};
}

bool may_have_ipvs() {
  const auto reader = open_for_ipvs({}, netlink::IpvsReader::open);
  return reader || base::is_shortage(reader.error().code);
}

}  // namespace sempervivum::daemon
