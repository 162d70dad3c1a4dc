#include "daemon/ipc/side_job.hpp"

#include <utility>

namespace sempervivum::daemon {

SideJob::SideJob(boost::asio::io_context &io, base::Duration timeout, SideProcess::Work work, SideProcess::Done done)
    : io_{io}, timeout_{timeout}, work_{std::move(work)}, done_{std::move(done)}, retry_{io, [this] { request(); }} {}

void SideJob::request() {
  requested_ = true;
  if (running_) return;
  auto begun = SideProcess::begin(io_, work_, timeout_,
                                  [this](std::optional<std::string> result) { finish(std::move(result)); });
  if (!begun) return retry_.schedule();
  requested_ = false;
  running_ = std::move(*begun);
}

void SideJob::finish(std::optional<std::string> result) {
  running_.reset();
  done_(std::move(result));
  if (!retry_.is_pending()) retry_.reset();
  if (requested_) request();
}

}  // namespace sempervivum::daemon
