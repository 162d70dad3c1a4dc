/// The host name of this node.
#pragma once

#include <string>

namespace sempervivum::base {

/// Returns the name from gethostname(2), which may include a domain.
std::string host_name();
/// Returns the name without its domain.
std::string short_host_name();

}  // namespace sempervivum::base
