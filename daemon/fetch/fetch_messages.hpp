/// The messages between the checker process and a fetch process. Both are the same program. Pure.
///
/// The checker sends a FetchSetup first, and gets FetchReady. It then sends a FetchRequest with a socket for each
/// probe, and gets a FetchAnswer. The fetch process returns each FetchPing.
///
/// An intruder may control the fetch process, so decode_fetch_report() trusts nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "checkers/probes/page_fetcher.hpp"
#include "daemon/host/confinement.hpp"

namespace sempervivum::daemon {

using FetchId = std::uint64_t;

struct FetchPing {};

struct FetchRequest {
  FetchId id = 0;
  /// It has only the url of this probe.
  checkers::HttpProbe plan{};
  base::Instant end{};
  /// The answer shall contain the beginning of the response.
  bool is_traced = false;
};

enum class FetchOrigin : std::uint8_t {
  executed,
  /// The program cannot be executed again, so the process has a copy of the checker's memory.
  forked,
  /// The same, because the permission to execute it is denied.
  denied,
};

struct FetchReady {
  Confinement confinement{};
  FetchOrigin origin = FetchOrigin::executed;
};

struct FetchAnswer {
  FetchId id = 0;
  /// Only its kind, reason, `failure` and `lacked_resources` are passed.
  checkers::Outcome outcome{};
  std::string received{};
};

inline constexpr std::size_t max_fetch_reason_size = 400;
inline constexpr std::size_t max_fetch_report_size = checkers::ProbeTrace::max_bytes + 2 * max_fetch_reason_size;

using FetchCommand = std::variant<checkers::FetchSetup, FetchRequest, FetchPing>;
using FetchReport = std::variant<FetchReady, FetchAnswer, FetchPing>;

std::string encode(const checkers::FetchSetup &setup);
std::string encode(FetchId id, const checkers::PageOrder &order, base::Instant end);
std::string encode(FetchPing ping);
std::string encode(const FetchReady &ready);
/// It shortens the texts to their limits.
std::string encode(const FetchAnswer &answer);

/// Each returns nothing for a damaged message.
std::optional<FetchCommand> decode_fetch_command(std::string_view message);
/// The reason of an answer is printable ASCII within its limit. It is empty if, and only if, the outcome is good.
std::optional<FetchReport> decode_fetch_report(std::string_view message);

}  // namespace sempervivum::daemon
