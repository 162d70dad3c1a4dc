#include "daemon/options/runtime_paths.hpp"

#include <algorithm>

#include "base/format.hpp"
#include "daemon/options/install_paths.hpp"
#include "daemon/options/socket_paths.hpp"

namespace sempervivum::daemon {
namespace {

std::string default_path(std::string_view name, const Options &options, const parser::ProcessSettings &settings) {
  const auto space = network_namespace(options, settings);
  if (space.empty() && !settings.instance && !settings.use_pid_dir)
    return base::format("{}/{}.pid", run_directory, name);
  return pid_path_in_directory(name, space, settings.instance);
}

SocketPaths socket_paths(const Options &options, const parser::ProcessSettings &settings) {
  const auto defaults = default_sockets(network_namespace(options, settings), settings.instance);
  const bool is_system = defaults == system_sockets() && options.parent_pid_file == system_pid_path();
  return !options.parent_pid_file || is_system ? defaults : sockets_beside(*options.parent_pid_file);
}

}  // namespace

std::vector<std::string> default_config_files(std::string_view program) {
  const auto below = [](std::string_view prefix) { return base::format("{}/etc/keepalived/keepalived.conf", prefix); };
  const auto directory = program.substr(0, program.rfind('/'));
  const auto prefix = directory.substr(0, directory.rfind('/'));
  // Some distributions make sbin a link to bin.
  const bool installed = directory.ends_with("/sbin") || directory.ends_with("/bin");
  std::vector<std::string> files;
  if (installed && !prefix.empty() && prefix != "/usr") files.push_back(below(prefix));
  for (const auto &file : {std::string{default_config_file}, below("/usr/local")})
    if (!std::ranges::contains(files, file)) files.push_back(file);
  return files;
}

std::string parent_pid_path(const Options &options, const parser::ProcessSettings &settings) {
  return options.parent_pid_file ? *options.parent_pid_file : default_path("keepalived", options, settings);
}

std::string stop_marker_path(const Options &options, const parser::ProcessSettings &settings) {
  return parent_pid_path(options, settings) + ".stopping";
}

std::string event_file_path(const Options &options, const parser::ProcessSettings &settings) {
  return event_file_beside(control_socket_path(options, settings));
}

std::string restart_series_path(const Options &options, const parser::ProcessSettings &settings) {
  return parent_pid_path(options, settings) + ".restarts";
}

std::string child_pid_path(ChildKind kind, const Options &options, const parser::ProcessSettings &settings) {
  const auto &given = options.*traits(kind).given_pid_file;
  return given ? *given : default_path(traits(kind).pid_file, options, settings);
}

std::string status_socket_path(const Options &options, const parser::ProcessSettings &settings) {
  return socket_paths(options, settings).status;
}

std::string control_socket_path(const Options &options, const parser::ProcessSettings &settings) {
  return socket_paths(options, settings).control;
}

std::string saved_settings_path(const Options &options, const parser::ProcessSettings &settings) {
  return child_pid_path(ChildKind::vrrp, options, settings) + ".kept";
}

std::string unready_starts_path(const Options &options, const parser::ProcessSettings &settings) {
  return child_pid_path(ChildKind::vrrp, options, settings) + ".starts";
}

std::string server_overrides_path(const Options &options, const parser::ProcessSettings &settings) {
  return child_pid_path(ChildKind::checkers, options, settings) + ".orders";
}

std::optional<std::string> reload_file_path(const Options &options, const parser::Config &config) {
  const auto &given = config.global.files.reload_file;
  if (!given || !given->empty()) return given;
  const auto pid_file = parent_pid_path(options, config.process);
  return pid_file.substr(0, pid_file.rfind('/') + 1) + "keepalived.reload";
}

std::string syslog_ident(std::string_view base, const Options &options, const parser::ProcessSettings &settings) {
  std::string ident{base};
  if (const auto space = network_namespace(options, settings); !space.empty()) ident += "_" + space;
  if (settings.instance) ident += "_" + *settings.instance;
  return ident;
}

std::string network_namespace(const Options &options, const parser::ProcessSettings &settings) {
  if (options.net_namespace) return *options.net_namespace;
  return settings.net_namespace.value_or("");
}

std::vector<std::string> iproute_directories(const parser::FileSettings &files) {
  std::vector<std::string> directories{"/usr/lib/iproute2", "/usr/share/iproute2"};
  if (files.iproute_usr_dir) directories = {*files.iproute_usr_dir};
  directories.push_back(files.iproute_etc_dir.value_or("/etc/iproute2"));
  return directories;
}

}  // namespace sempervivum::daemon
