#include "daemon/config/session_report.hpp"

#include "daemon/log/messages.hpp"

namespace sempervivum::daemon {

void log_session(const SessionReport &report, base::Log log) {
  const auto delay = std::chrono::duration_cast<std::chrono::microseconds>(base::Clock::now() - report.at);
  const auto *state = report.event == base::BfdEvent::switched_off ? "AdminDown"
                      : is_good(report.event)                      ? "Up"
                                                                   : "Down";
  log.detail(messages::bfd_event, report.session, state, delay.count());
}

}  // namespace sempervivum::daemon
