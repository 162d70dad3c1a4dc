/// The progress of draining a real server. Pure.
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
    /// A check has failed and the server was removed from IPVS, so its connections are no longer counted.
    failed,
    /// A reload has removed the server.
    gone,
    /// An operator has set the server to ready again.
    ready_again,
    /// The connection counters cannot be read from the kernel.
    uncounted,
    /// The daemon or its checker process does not reply.
    unknown,
  };
  Kind kind = Kind::unknown;
  std::uint64_t active = 0;
  /// Persistence templates that name the server.
  std::uint64_t persistent = 0;

  bool operator==(const Drain &) const = default;
};

/// Reads the progress from a status page. `service` and `server` must be spelled as the daemon reports them.
Drain drain_of(const daemon::StatusPage &page, std::string_view service, std::string_view server);

}  // namespace sempervivum::ctl
