#include "daemon/config/session_report.hpp"

#include "daemon/host/byte_stream.hpp"
#include "daemon/log/messages.hpp"

namespace sempervivum::daemon {

void log_session(const SessionReport &report, base::Log log) {
  const auto delay = std::chrono::duration_cast<std::chrono::microseconds>(base::Clock::now() - report.at);
  const auto *state = report.event == base::BfdEvent::switched_off ? "AdminDown"
                      : is_good(report.event)                      ? "Up"
                                                                   : "Down";
  log.detail(messages::bfd_event, report.session, state, delay.count());
}

std::string serialise(const SessionReport &report) {
  const auto time = static_cast<std::uint64_t>(report.at.time_since_epoch().count());
  const auto whom = (report.for_vrrp ? 1U : 0U) | (report.for_checkers ? 2U : 0U);
  return ByteWriter{}
      .put(report.session, static_cast<std::uint32_t>(report.event), whom, static_cast<std::uint32_t>(time >> 32U),
           static_cast<std::uint32_t>(time))
      .take();
}

std::optional<SessionReport> deserialise_report(std::string_view bytes) {
  std::string session;
  std::uint32_t event = 0;
  std::uint32_t whom = 0;
  std::uint32_t high = 0;
  std::uint32_t low = 0;
  if (!ByteReader{bytes}.read(session, event, whom, high, low)) return std::nullopt;
  if (event > static_cast<std::uint32_t>(base::BfdEvent::unwatched)) return std::nullopt;
  const auto time = static_cast<base::Duration::rep>(std::uint64_t{high} << 32U | low);
  return SessionReport{.session = std::move(session),
                       .event = static_cast<base::BfdEvent>(event),
                       .for_vrrp = (whom & 1U) != 0,
                       .for_checkers = (whom & 2U) != 0,
                       .at = base::Instant{base::Duration{time}}};
}

}  // namespace sempervivum::daemon
