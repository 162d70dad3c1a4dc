/// Tells whether a name of --hosts means this host, which needs no ssh.
#pragma once

#include <string_view>

namespace sempervivum::ctl {

/// Returns true for this host's name and for its addresses. USER@HOST counts only if the caller is that user.
bool is_local_host(std::string_view host);

}  // namespace sempervivum::ctl
