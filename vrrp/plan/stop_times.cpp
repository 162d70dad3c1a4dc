#include "vrrp/plan/stop_times.hpp"

#include <algorithm>
#include <chrono>

#include "vrrp/router/router_config.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr std::chrono::seconds default_child_wait{5};
constexpr std::chrono::milliseconds time_to_remove{150};
/// The time that the resignation and the successor's advert may take.
constexpr auto successor_margin = default_successor_timeout - std::chrono::seconds{1};

/// Stop scripts get a second after the wait for a successor.
base::Duration max_successor_timeout(const parser::Config &config) {
  return child_wait(config) - std::chrono::seconds{1} - successor_margin;
}

}  // namespace

base::Duration child_wait(const parser::Config &config) {
  return config.process.child_wait_time.value_or(default_child_wait);
}

bool has_time_for_successor(const parser::Config &config) {
  return max_successor_timeout(config) >= default_successor_timeout;
}

// The skew time of version 3 is a fraction of the advert interval (RFC 9568 section 6.1).
base::Duration successor_timeout(const parser::VrrpInstance &instance, const parser::Config &config) {
  if (instance.version == parser::VrrpVersion::v2 || !has_time_for_successor(config)) return default_successor_timeout;
  return std::clamp<base::Duration>(instance.advert_int.value() + successor_margin, default_successor_timeout,
                                    max_successor_timeout(config));
}

base::Duration time_to_release(const parser::Config &config) {
  if (!has_time_for_successor(config)) return child_wait(config) / 2;
  base::Duration longest = default_successor_timeout;
  for (const auto &instance : config.instances) longest = std::max(longest, successor_timeout(instance, config));
  return longest + time_to_remove;
}

}  // namespace sempervivum::vrrp
