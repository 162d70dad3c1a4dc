#include "vrrp/track/file_number.hpp"

#include <algorithm>
#include <cstdint>

namespace sempervivum::vrrp {
namespace {

constexpr std::int64_t fault_at = -254;
constexpr std::int64_t max_file_weight = 253;

}  // namespace

Track file_track(std::string_view name, int weight, bool reverse, int number) {
  Track track{.kind = TrackKind::file, .subject = name};
  if (weight == 0) {
    track.reverse = reverse;
    track.verdict = number == 0 ? Verdict::good : Verdict::bad;
    return track;
  }
  const auto added = std::int64_t{number} * (reverse ? -weight : weight);
  track.verdict = added < 0 ? Verdict::bad : Verdict::good;
  track.weight = added <= fault_at ? 0 : static_cast<int>(std::min(added, max_file_weight));
  return track;
}

}  // namespace sempervivum::vrrp
