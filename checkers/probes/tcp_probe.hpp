/// TCP_CHECK: asking for a connection and waiting for it. No coroutine, no Asio
/// socket: thousands may wait at a time.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <optional>

#include "base/fd.hpp"
#include "checkers/probes/deadline.hpp"
#include "checkers/probes/probe.hpp"
#include "checkers/probes/socket_poller.hpp"

namespace sempervivum::checkers {

class TcpAttempt final : public Underway, private Waiter, private event::Deadline {
 public:
  TcpAttempt(boost::asio::io_context &loop, Asker &asker);

  /// An outcome means that it has ended already.
  std::optional<Outcome> begin(const Target &target, base::Instant now);

 private:
  void ready(base::Instant now) override;
  void pass(base::Instant now) override;
  void end(Outcome outcome, base::Instant now);

  Asker &asker_;
  base::UniqueFd socket_;
};

}  // namespace sempervivum::checkers
