/// Selects the configuration file of a daemon that has no option -f.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace sempervivum::daemon {

/// Returns whether the text configures what keepalived's sample does, and nothing else. `make install` of keepalived
/// up to 2.2.4 puts that sample below its prefix, although its daemon reads the file in /etc. Pure.
bool is_keepalived_sample(std::string_view text);

enum class ConfigCandidate : std::uint8_t { missing, sample, site };

/// Returns the first of `paths` that is a site's own file, or else the first sample. It examines no path after that
/// file.
std::optional<std::string> choose_config_file(std::span<const std::string> paths,
                                              const std::function<ConfigCandidate(const std::string &)> &examine);

/// Returns the default_config_files() of this program.
std::vector<std::string> own_default_files();

struct DefaultConfig {
  /// The file that the daemon reads without -f. It need not exist.
  std::string file;
  /// A warning that other default files exist too and are ignored, or empty.
  std::string warning;
};

/// Chooses among the default_config_files() of the daemon at the path `program` on this host. The default is this
/// program, because the daemon and keepalivedctl are installed under the same prefix.
DefaultConfig find_default_config(const std::string &program = {});

}  // namespace sempervivum::daemon
