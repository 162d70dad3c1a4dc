/// The state files that keep holds and maintenance across a restart of the daemon. A hold lasts until the next reboot;
/// maintenance survives it.
///
/// Both files are JSON: {"version":1,"maintenance":[{"instance":"VI_1","by":"root","since":...}]}.
/// A missing or damaged file reads as empty. `keepalivedctl` writes the same files for a stopped daemon.
#pragma once

#include <string>
#include <string_view>

#include "base/expected.hpp"
#include "vrrp/protocol/standing_orders.hpp"

namespace sempervivum::daemon {

struct OrderFiles {
  std::string held;
  std::string maintenance;
};
/// Returns /run/keepalived/held and /var/lib/keepalived/maintenance. A daemon with its own sockets has NAME.held next
/// to them, and NAME.maintenance at the same path below /var/lib/keepalived.
OrderFiles order_files(const std::string &control_socket);
/// Like order_files(), for a caller that is about to use the files. Earlier releases had other sockets and files for a
/// daemon with `-p /run/keepalived.pid`; this function moves those files to the default paths.
OrderFiles migrated_order_files(const std::string &control_socket);

/// Returns holds and maintenance in one text, as the processes exchange them.
std::string to_json(const vrrp::InstanceOverrides &orders);
/// Adds the entries of the text to `orders`. Returns false if it is not a JSON object.
bool read_orders(std::string_view text, vrrp::InstanceOverrides &orders);

struct OrderRecord {
  vrrp::InstanceOverrides orders;
  /// The path of a file that exists but cannot be parsed; otherwise empty.
  std::string damaged;
};
OrderRecord load_orders(const OrderFiles &files);
/// Replaces each file atomically, or removes it if it would have no entries.
base::SystemResult<void> save_orders(const OrderFiles &files, const vrrp::InstanceOverrides &orders);

}  // namespace sempervivum::daemon
