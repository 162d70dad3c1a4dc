/// Links and their addresses as a report has them, an object a line with "kind":"link".
#pragma once

#include <string>

#include "netlink/picture.hpp"

namespace sempervivum::daemon {

std::string to_lines(const netlink::Picture &picture);

}  // namespace sempervivum::daemon
