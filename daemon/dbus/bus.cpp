#include "daemon/dbus/bus.hpp"

#include <boost/asio/post.hpp>
#include <utility>

namespace sempervivum::daemon {
namespace {

/// How long the destructor waits for the thread to emit the last signal.
constexpr std::chrono::milliseconds bus_close_timeout{200};

/// Returns a function that posts each call of `handler` to the event loop. The call is dropped if the owner is gone.
template <class Argument, class Handler>
auto posted_to_loop(boost::asio::io_context &io, const base::Lifeline &lifeline, Handler handler) {
  return [&io, guarded = lifeline.guard(std::move(handler))](Argument argument) {
    boost::asio::post(io, [guarded, argument = std::move(argument)]() mutable { guarded(argument); });
  };
}

}  // namespace

Bus::Bus(boost::asio::io_context &io, base::Log log, BusSettings settings, const Callbacks &callbacks)
    : channel_{std::make_shared<BusChannel>(std::move(settings))} {
  channel_->request = posted_to_loop<BusRequest>(io, lifeline_, callbacks.request);
  channel_->announce = posted_to_loop<std::string>(io, lifeline_, callbacks.announce);
  channel_->log_error =
      posted_to_loop<std::string>(io, lifeline_, [log](const std::string &line) { log.error("{}", line); });
  thread_.emplace(io, log,
                  event::ServiceThread::Service{.title = "DBus",
                                                .thread_name = "dbus",
                                                .prepare = [this] { return channel_->message_queue.open(); },
                                                .work = [channel = channel_] { serve_bus(*channel); },
                                                .give_up = [this] { channel_->closed = true; }});
}

Bus::~Bus() {
  channel_->post_message(bus_message::Close{});
  channel_->closed = true;
  thread_->join_within(bus_close_timeout);
}

}  // namespace sempervivum::daemon
