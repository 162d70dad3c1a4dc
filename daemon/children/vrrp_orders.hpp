/// Orders of the control socket that concern virtual routers, between JSON and vrrp::Orders.
///
///     POST /v1/failover     {"names":["VI_1"],"force":true} or {"back":true}
///     POST /v1/maintenance  {"on":true,"names":["VI_1"],"force":true,"until":1797565331}
///
/// Without names all instances are meant. A key that is not known is refused: `{"name":"VI_1"}`
/// would move everything.
#pragma once

#include "base/expected.hpp"
#include "daemon/ipc/order.hpp"
#include "vrrp/orders.hpp"

namespace sempervivum::daemon {

/// Or what cannot be understood.
base::Expected<vrrp::Order, std::string> read_order(const ControlOrder &order);

/// {"ok":true,"outcomes":[{"instance":"VI_1","done":true,"text":"..."}]}
OrderAnswer to_answer(const std::vector<vrrp::Outcome> &outcomes);

}  // namespace sempervivum::daemon
