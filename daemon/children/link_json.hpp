/// Writes the interfaces and their addresses for a report: one JSON object per line, with "kind":"link".
#pragma once

#include <string>

#include "netlink/link_cache.hpp"

namespace sempervivum::daemon {

std::string to_lines(const netlink::LinkCache &link_cache);

}  // namespace sempervivum::daemon
