#include "daemon/dbus/bus.hpp"

#include <boost/asio/post.hpp>
#include <utility>

namespace sempervivum::daemon {
namespace {

/// For the last signal to get out.
constexpr std::chrono::milliseconds patience{200};

/// Hands every call to the loop, where `handler` is called unless its owner is gone.
template <class Argument, class Handler>
auto in_loop(boost::asio::io_context &io, const base::Lifeline &lifeline, Handler handler) {
  return [&io, guarded = lifeline.guard(std::move(handler))](Argument argument) {
    boost::asio::post(io, [guarded, argument = std::move(argument)]() mutable { guarded(argument); });
  };
}

}  // namespace

Bus::Bus(boost::asio::io_context &io, base::Log log, BusSettings settings, const Handlers &handlers)
    : channel_{std::make_shared<BusChannel>(std::move(settings))} {
  channel_->request = in_loop<BusRequest>(io, lifeline_, handlers.request);
  channel_->announce = in_loop<std::string>(io, lifeline_, handlers.announce);
  channel_->complain = in_loop<std::string>(io, lifeline_, [log](const std::string &line) { log.error("{}", line); });
  const auto begun = thread_.begin([channel = channel_] { serve_bus(*channel); }, "dbus");
  channel_->served = begun.has_value();
  if (!begun) log.error("DBus is not available: cannot {}", begun.error().message());
}

Bus::~Bus() {
  channel_->tell(bus_news::Close{});
  thread_.ended_within(patience);
}

}  // namespace sempervivum::daemon
