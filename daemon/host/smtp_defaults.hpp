/// The defaults of smtp_server's port and of smtp_connect_timeout. The mailer uses them; the dump and SNMP show them.
#pragma once

#include <chrono>
#include <cstdint>

namespace sempervivum::daemon {

inline constexpr std::uint16_t default_smtp_port = 25;
inline constexpr std::chrono::seconds default_smtp_timeout{30};

}  // namespace sempervivum::daemon
