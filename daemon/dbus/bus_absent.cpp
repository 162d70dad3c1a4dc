#include <utility>

#include "daemon/dbus/bus.hpp"

namespace sempervivum::daemon {

Bus::Bus(boost::asio::io_context &, base::Log log, BusSettings settings, const Callbacks &)
    : channel_{std::make_shared<BusChannel>(std::move(settings))} {
  channel_->closed = true;
  log.warning("DBus: not supported by this build (meson option dbus)");
}

Bus::~Bus() = default;

}  // namespace sempervivum::daemon
