/// Works out what a reload would do, for `keepalivedctl reload --dry-run`. The result is a ReloadPreview as JSON.
#pragma once

#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"
#include "vrrp/engine/fault_preview.hpp"

namespace sempervivum::daemon {

/// Reads `file`, or the daemon's own if it is empty, as a reload does. May wait for disks and name services.
std::string reload_preview(const Options &options, const Configuration &running, const std::string &file,
                           ReloadRule rule, const vrrp::RunningResults &results);

}  // namespace sempervivum::daemon
