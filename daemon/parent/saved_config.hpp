/// The effects of reading a configuration on the file system: a copy is saved in config_save_dir, and reload_file is
/// removed. The program that changes the configuration creates that file beforehand.
#pragma once

#include <unistd.h>

#include <optional>
#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

class SavedConfig {
 public:
  explicit SavedConfig(const Options &options) : options_{options} {}

  /// Writes DIRECTORY/keepalived.conf.PID.NUMBER with the first free number, and creates the directory if necessary. If
  /// the configuration could not be loaded, the reload_file of the previous one is removed.
  void on_loaded(LoadedConfiguration &loaded);

 private:
  void save(const std::string &directory, LoadedConfiguration &loaded) const;

  const Options &options_;
  /// The parent's pid, even when a side process saves the copy.
  pid_t pid_ = getpid();
  std::optional<std::string> reload_file_;
};

/// Writes the output of -t to the file that the running reload_check_config names, if any. A failure goes into
/// `loaded.lines`, and refuses no reload.
void write_test_log(const Configuration &running, LoadedConfiguration &loaded);

}  // namespace sempervivum::daemon
