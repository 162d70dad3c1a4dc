/// What others see of a configuration that has been read: a copy of it under config_save_dir,
/// and that reload_file is gone, which whoever changed the configuration made before.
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

  /// Writes DIRECTORY/keepalived.conf.PID.NUMBER, with the first number that is free; the directory is made if there is
  /// none. Of a configuration that is refused the reload_file of the one before is removed.
  void note(LoadedConfiguration &loaded);

 private:
  void save(const std::string &directory, LoadedConfiguration &loaded) const;

  const Options &options_;
  /// The daemon's, also when a side process saves the copy.
  pid_t pid_ = getpid();
  std::optional<std::string> reload_file_;
};

}  // namespace sempervivum::daemon
