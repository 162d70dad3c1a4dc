/// How far a real server is from having no connection. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "daemon/api/page.hpp"

namespace sempervivum::ctl {

struct Drain {
  enum class Kind : std::uint8_t {
    /// Some connections are active, or persistence still sends clients to the server.
    busy,
    empty,
    /// A check has failed and the server has left the kernel's table, which then counts nothing for it.
    failed,
    /// It is configured no longer.
    gone,
    /// Somebody has made it ready again.
    taken_back,
    /// The kernel does not say how many there are.
    uncounted,
    /// The process that knows does not answer.
    unknown,
  };
  Kind kind = Kind::unknown;
  std::uint64_t active = 0;
  /// Persistence templates that name the server.
  std::uint64_t persistent = 0;

  bool operator==(const Drain &) const = default;
};

/// By a status page, for names as the daemon gives them.
Drain drain_of(const daemon::StatusPage &page, std::string_view service, std::string_view server);

}  // namespace sempervivum::ctl
