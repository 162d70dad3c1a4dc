#include "event/service_thread.hpp"

#include <tuple>
#include <utility>

#include "base/shortage.hpp"

namespace sempervivum::event {

ServiceThread::ServiceThread(boost::asio::io_context &io, base::Log log, Service service)
    : log_{log}, service_{std::move(service)}, retry_{io, [this] { start(); }} {
  start();
}

void ServiceThread::start() {
  auto begun = service_.prepare();
  if (begun) begun = thread_.begin(service_.work, service_.thread_name);
  if (begun) {
    if (retry_.is_failing()) log_.info("{} is available now", service_.title);
    return retry_.reset();
  }
  if (!retry_.is_failing()) log_.error("{} is not available: cannot {}", service_.title, begun.error().message());
  if (base::is_shortage(begun.error().code)) return retry_.schedule();
  service_.give_up();
}

void ServiceThread::join_within(std::chrono::milliseconds timeout) {
  // The destructor of the SideThread detaches it.
  std::ignore = thread_.join_within(timeout);
}

}  // namespace sempervivum::event
