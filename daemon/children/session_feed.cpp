#include "daemon/children/session_feed.hpp"

#include <tuple>
#include <utility>

#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {

SessionPublisher::SessionPublisher(boost::asio::io_context &io, base::UniqueFd socket)
    : channel_{io, std::move(socket),
               ControlChannel::Callbacks{[this](const ControlMessage &) {
                                           for (const auto &[session, report] : latest_) send(report);
                                         },
                                         [] {}}} {}

void SessionPublisher::publish(const SessionReport &report) {
  latest_.insert_or_assign(report.session, report);
  send(report);
}

void SessionPublisher::send(const SessionReport &report) {
  channel_.send_latest({ControlMessage::Kind::session, to_bytes(report)}, report.session);
}

SessionSubscriber::SessionSubscriber(boost::asio::io_context &io, base::UniqueFd socket, Callback callback)
    : callback_{std::move(callback)},
      channel_{io, std::move(socket),
               ControlChannel::Callbacks{[this](const ControlMessage &message) { on_message(message); }, [] {}}} {
  // These may be older than the states that this process has got from the parent.
  std::ignore = channel_.take_arrived();
  channel_.send({ControlMessage::Kind::report_wanted});
}

void SessionSubscriber::on_message(const ControlMessage &message) {
  const auto report = from_bytes<SessionReport>(message.text);
  if (report && std::exchange(reported_at_[report->session], report->at) != report->at) callback_(*report);
}

}  // namespace sempervivum::daemon
