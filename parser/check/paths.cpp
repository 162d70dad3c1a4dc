// Checks the files, directories and FIFO owners that a configuration names on this host.

#include <algorithm>
#include <filesystem>
#include <string>

#include "base/format.hpp"
#include "parser/check/checks.hpp"

namespace sempervivum::parser {

namespace {

class PathCheck {
 public:
  PathCheck(const GlobalDefs &global, const SettingLocator &locator, const HostFacts &host, Diagnostics &diagnostics)
      : global_{global}, locator_{locator}, host_{host}, diagnostics_{diagnostics} {}

  void directories() {
    const auto &temporary = global_.files.tmp_config_directory;
    if (temporary && is_no_directory(*temporary))
      no_directory(FindingId::ignored_value, setting("tmp_config_directory"), *temporary);
    const auto &saved = global_.files.config_save_dir;
    if (!saved) return;
    // The daemon creates the last component itself.
    if (is_no_directory(parent_of(*saved)))
      no_directory(FindingId::bad_value, setting("config_save_dir"), parent_of(*saved));
    else if (is_no_directory(*saved) && host_.path_kind(*saved) != PathKind::missing)
      no_directory(FindingId::unusable_path, setting("config_save_dir"), *saved);
  }

  void track_file(const TrackFile &file) {
    if (!file.file) return;
    const auto kind = host_.path_kind(*file.file);
    if (is_no_directory(parent_of(*file.file)))
      no_directory(FindingId::ignored_value, locator_.of(file.span, "file"), parent_of(*file.file));
    else if (file.init_file && file.init_file->overwrite && (kind == PathKind::directory || kind == PathKind::other))
      diagnostics_.add(FindingId::unusable_path, locator_.of(file.span, "file"),
                       base::format("{} is not a regular file, so init_file cannot write it", *file.file));
  }

  /// A FIFO without an owner of its own belongs to the user that scripts run as.
  void fifo(const NotifyFifo &fifo, std::string_view keyword) {
    if (!fifo.path) return;
    fifo_file(fifo, keyword);
    if (fifo.owner && !host_.user_exists(fifo.owner->user))
      diagnostics_.add(FindingId::ignored_value, setting(keyword),
                       base::format("there is no user {}", fifo.owner->user));
    if (fifo.owner || global_.script_user || !global_.enable_script_security) return;
    if (setting("enable_script_security").line >= setting(keyword).line || host_.user_exists(default_script_user))
      return;
    diagnostics_.add(FindingId::unknown_user, setting(keyword), "there is no user keepalived_script to own this FIFO",
                     "name its owner after the path");
    diagnostics_.record_lack(FindingId::unknown_user);
  }

  /// A relative path is not examined, because it depends on the daemon's working directory.
  void ssl_file(const std::optional<std::string> &path, std::string_view keyword) {
    const auto kind = path && path->starts_with('/') ? host_.path_kind(*path) : PathKind::unknown;
    if (kind == PathKind::unknown || kind == PathKind::regular) return;
    diagnostics_.add(FindingId::ignored_value, locator_.anywhere("SSL", keyword),
                     base::format("{} {}, so SSL_GET fails only if it cannot connect", *path,
                                  kind == PathKind::missing ? "does not exist" : "is not a regular file"),
                     "install the file, or correct the path");
  }

 private:
  /// keepalived's -t does not look at the file, so these findings must not change its exit status.
  void fifo_file(const NotifyFifo &fifo, std::string_view keyword) {
    const auto &path = *fifo.path;
    if (is_no_directory(parent_of(path)))
      return no_directory(FindingId::ignored_value, setting(keyword), parent_of(path));
    const auto obstacle = host_.fifo_obstacle(fifo, global_);
    if (obstacle == FifoObstacle::not_a_fifo)
      diagnostics_.add(FindingId::ignored_value, setting(keyword),
                       base::format("{} is not a FIFO, so it gets no lines", path), "remove it, or name another path");
    if (obstacle == FifoObstacle::other_owner)
      diagnostics_.add(FindingId::ignored_value, setting(keyword),
                       base::format("the FIFO {} belongs to another user, so it gets no lines", path),
                       "name its owner after the path");
  }

  static std::string parent_of(const std::string &text) {
    const std::filesystem::path path{text};
    const auto parent = (path.has_filename() ? path : path.parent_path()).parent_path();
    return parent.empty() ? "." : parent.string();
  }

  SourceSpan setting(std::string_view keyword) const { return locator_.anywhere("global_defs", keyword); }

  bool is_no_directory(const std::string &path) const {
    const auto kind = host_.path_kind(path);
    return kind != PathKind::unknown && kind != PathKind::directory;
  }

  void no_directory(FindingId id, SourceSpan span, const std::string &path) {
    diagnostics_.add(id, span, base::format("there is no directory {}", path),
                     host_.path_kind(path) == PathKind::missing ? "create it, or name another one"
                                                                : "a file has that name; name a directory");
  }

  const GlobalDefs &global_;
  const SettingLocator &locator_;
  const HostFacts &host_;
  Diagnostics &diagnostics_;
};

bool has_ssl_get(const VirtualServer &service) {
  return std::ranges::any_of(service.real_server, [](const RealServer &server) { return !server.ssl_get.empty(); });
}

}  // namespace

void check_paths(const Config &config, const SettingLocator &locator, const HostFacts &host, Diagnostics &diagnostics) {
  PathCheck check{config.global, locator, host, diagnostics};
  check.directories();
  for (const auto &file : config.track_files) check.track_file(file);
  check.fifo(config.global.notify_fifo, "notify_fifo");
  check.fifo(config.global.vrrp_notify_fifo, "vrrp_notify_fifo");
  check.fifo(config.global.lvs_notify_fifo, "lvs_notify_fifo");
  if (!config.ssl || std::ranges::none_of(config.virtual_servers, has_ssl_get)) return;
  check.ssl_file(config.ssl->ca, "ca");
  check.ssl_file(config.ssl->certificate, "certificate");
  check.ssl_file(config.ssl->key, "key");
}

}  // namespace sempervivum::parser
