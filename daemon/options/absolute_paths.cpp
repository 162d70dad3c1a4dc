#include "daemon/options/absolute_paths.hpp"

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "base/paths.hpp"
#include "daemon/options/socket_paths.hpp"

namespace sempervivum::daemon {

base::SystemResult<void> make_paths_absolute(Options &options) {
  std::vector<std::string *> paths{&options.config_file};
  for (auto *given : {&options.parent_pid_file, &options.vrrp_pid_file, &options.checkers_pid_file,
                      &options.bfd_pid_file, &options.log_file})
    if (*given) paths.push_back(&**given);
  for (auto *path : paths) {
    const auto absolute = base::absolute_path(*path);
    if (!absolute) return std::unexpected(absolute.error());
    if (*absolute != *path) options.typed_paths.emplace(*absolute, std::exchange(*path, *absolute));
  }
  // Without this prefix, net-snmp takes a relative path for the name of a host.
  constexpr std::string_view unix_prefix = "unix:";
  if (auto &socket = options.snmp_socket; socket && socket->starts_with(unix_prefix)) {
    const auto absolute = base::absolute_path(socket->substr(unix_prefix.size()));
    if (!absolute) return std::unexpected(absolute.error());
    socket = std::string{unix_prefix} + *absolute;
  }
  return {};
}

std::vector<std::string> separate_pid_files(Options &options) {
  std::set<std::string> taken{options.parent_pid_file.value_or(system_pid_path())};
  std::vector<std::string> remarks;
  for (const auto &[file, suffix] : {std::pair{&options.vrrp_pid_file, ".vrrp"},
                                     {&options.checkers_pid_file, ".checkers"},
                                     {&options.bfd_pid_file, ".bfd"}}) {
    if (!*file || taken.insert(**file).second) continue;
    remarks.push_back(base::format("Two processes cannot share the pid file {0}, so one uses {0}{1}", **file, suffix));
    **file += suffix;
  }
  return remarks;
}

}  // namespace sempervivum::daemon
