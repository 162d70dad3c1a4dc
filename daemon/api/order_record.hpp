/// What operators have said and what is to outlive the daemon, on disk: who is held as a reserve
/// until the next reboot, and who is in maintenance beyond it.
///
/// Both files are JSON: {"version":1,"maintenance":[{"instance":"VI_1","by":"root","since":...}]}.
/// What is missing or damaged reads as if nothing had been said. `keepalivedctl` writes the same
/// for a daemon that does not run.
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
/// /run/keepalived/held and /var/lib/keepalived/maintenance; for a daemon with sockets of its own
/// NAME.held beside them, and below /var/lib/keepalived the same path with NAME.maintenance.
OrderFiles order_files(const std::string &control_socket);
/// The same, for who is about to use the files. Earlier releases had other sockets and files for a daemon with
/// `-p /run/keepalived.pid`; what they stored there is moved to the usual files.
OrderFiles adopted_order_files(const std::string &control_socket);

/// Both kinds in one text, as the processes tell one another.
std::string to_json(const vrrp::StandingOrders &orders);
/// Adds what the text says; false if that cannot be read.
bool read_orders(std::string_view text, vrrp::StandingOrders &orders);

struct OrderRecord {
  vrrp::StandingOrders orders;
  /// A file that is there and cannot be read; or empty.
  std::string damaged;
};
OrderRecord load_orders(const OrderFiles &files);
/// Puts both files in place, each as a whole; removes one that has nothing to say.
base::SystemResult<void> save_orders(const OrderFiles &files, const vrrp::StandingOrders &orders);

}  // namespace sempervivum::daemon
