#include <utility>

#include "daemon/snmp/snmp_agent.hpp"

namespace sempervivum::daemon {

// NOLINTNEXTLINE(performance-unnecessary-value-param): the real agent keeps the handlers
SnmpAgent::SnmpAgent(boost::asio::io_context &, base::Log log, SnmpSettings settings, pid_t, Callbacks)
    : channel_{std::make_shared<SnmpChannel>(std::move(settings))} {
  channel_->closed = true;
  log.warning("SNMP: not supported by this build (meson option snmp)");
}

SnmpAgent::~SnmpAgent() = default;

}  // namespace sempervivum::daemon
