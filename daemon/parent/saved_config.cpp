#include "daemon/parent/saved_config.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/denial.hpp"
#include "base/directory.hpp"
#include "base/format.hpp"
#include "base/paths.hpp"
#include "base/whole_file.hpp"
#include "daemon/dump/dump.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "parser/source/snapshot.hpp"

namespace sempervivum::daemon {
namespace {

/// `configuration` may be null.
bool is_file_of(const Configuration *configuration, const std::string &path) {
  return configuration != nullptr &&
         base::is_configuration_file(path, parser::files_in_snapshot(source_of(*configuration)));
}

}  // namespace

void write_test_log(const Configuration &running, LoadedConfiguration &loaded) {
  const auto path = running.config.global.files.reload_check_config.value_or("");
  if (path.empty()) return;
  if (is_file_of(&running, path) || is_file_of(loaded.configuration.get(), path))
    return loaded.lines.push_back(
        {base::Severity::error,
         base::format("reload_check_config names a log file, so the configuration file {} is not overwritten", path)});
  const base::UniqueFd file{
      open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644)};
  if (!file || !base::write_all(file.borrow(), loaded.test_output))
    loaded.lines.push_back({base::Severity::error, "Cannot " + base::SystemError{errno, "write " + path}.message()});
}

void SavedConfig::on_loaded(LoadedConfiguration &loaded) {
  if (loaded.configuration) {
    const auto &config = loaded.configuration->config;
    const auto &files = config.global.files;
    if (files.config_save_dir) save(*files.config_save_dir, loaded);
    reload_file_ = reload_file_path(options_, config);
    if (reload_file_ && is_file_of(loaded.configuration.get(), *reload_file_)) reload_file_.reset();
  }
  if (reload_file_) base::discard_file(*reload_file_);
}

void SavedConfig::save(const std::string &directory, LoadedConfiguration &loaded) const {
  constexpr mode_t own_only = 0700;
  // The umask would remove the directory's search permission.
  if (mkdir(directory.c_str(), own_only) == 0) {
    chmod(directory.c_str(), own_only);
  } else if (base::is_denial(errno)) {
    loaded.lines.push_back({base::Severity::error, base::SystemError{errno, "create " + directory}.message()});
    return;
  }
  auto path = [&, number = 0]() mutable { return base::format("{}/keepalived.conf.{}.{}", directory, pid_, number++); };
  auto free = path();
  base::repair_directory_of(free);
  while (access(free.c_str(), F_OK) == 0) free = path();
  const auto done = write_dump(free, loaded.text);
  if (!done) loaded.lines.push_back({base::Severity::error, done.error().message()});
}

}  // namespace sempervivum::daemon
