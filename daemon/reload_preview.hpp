/// What a reload would do, as JSON for `keepalivedctl reload --dry-run`. Changes nothing.
///
///     {"ok":true,"file":"/etc/keepalived/keepalived.conf","why":"","findings":"...","changes":2,
///      "instances":[{"name":"VI_1","change":"changed","was":"VI_1","priority":[100,110],"preempts":true,
///        "new_addresses":[],"lost_addresses":[],"settings":["advert_int 1 -> 2"],"scripts":[]}],
///      "services":[{"service":"[10.0.0.100]:tcp:443","change":"changed","loses_quorum":false,"settings":[],
///        "servers":[{"server":"[10.0.1.12]:tcp:443","change":"removed","weight":[1,0]}],"scripts":[]}],
///      "settings":["vrrp_script chk: interval 2 -> 3"],"instance_count":41,"service_count":3}
///
/// `change` is added, removed or changed, of a server also drained.
#pragma once

#include <string>

#include "daemon/config/configuration.hpp"
#include "daemon/options/options.hpp"

namespace sempervivum::daemon {

/// Reads `file`, or the daemon's own if it is empty, as a reload does. May wait for disks and name services.
std::string reload_preview(const Options &options, const Configuration &running, const std::string &file,
                           ReloadRule rule);

}  // namespace sempervivum::daemon
