#include "daemon/options/absolute_paths.hpp"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/paths.hpp"

namespace sempervivum::daemon {

base::SystemResult<void> make_paths_absolute(Options &options) {
  std::vector<std::string *> paths{&options.config_file};
  for (auto *given : {&options.parent_pid_file, &options.vrrp_pid_file, &options.checkers_pid_file,
                      &options.bfd_pid_file, &options.log_file})
    if (*given) paths.push_back(&**given);
  for (auto *path : paths) {
    const auto absolute = base::absolute_path(*path);
    if (!absolute) return base::unexpected(absolute.error());
    if (*absolute != *path) options.typed_paths.emplace(*absolute, std::exchange(*path, *absolute));
  }
  // Without this prefix, net-snmp takes a relative path for the name of a host.
  constexpr std::string_view unix_prefix = "unix:";
  if (auto &socket = options.snmp_socket; socket && socket->starts_with(unix_prefix)) {
    const auto absolute = base::absolute_path(socket->substr(unix_prefix.size()));
    if (!absolute) return base::unexpected(absolute.error());
    socket = std::string{unix_prefix} + *absolute;
  }
  return {};
}

}  // namespace sempervivum::daemon
