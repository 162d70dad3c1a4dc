/// Formats the result of `reload --dry-run`. Pure.
#pragma once

#include <string>

#include "daemon/api/page.hpp"
#include "daemon/api/preview.hpp"

namespace sempervivum::ctl {

/// Adds the services that the kernel lacks and that the reload would restore. The daemon's preview compares only the
/// files. Returns whether there are any.
bool add_restored_services(daemon::ReloadPreview &preview, const daemon::StatusPage &page);

/// Returns "nothing changes", or one line for each change and a summary. `page` is the current status; it is empty if
/// the daemon did not provide it.
std::string preview_text(const daemon::ReloadPreview &preview, const daemon::StatusPage &page);

}  // namespace sempervivum::ctl
