/// Writes the interfaces and their addresses for a report: one JSON object per line, with "kind":"link".
#pragma once

#include <string>

#include "netlink/picture.hpp"

namespace sempervivum::daemon {

std::string to_lines(const netlink::Picture &picture);

}  // namespace sempervivum::daemon
