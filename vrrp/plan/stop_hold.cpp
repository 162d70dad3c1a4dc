#include "vrrp/plan/stop_hold.hpp"

#include <algorithm>
#include <chrono>

#include "vrrp/router/router_config.hpp"

namespace sempervivum::vrrp {
namespace {

constexpr std::chrono::seconds default_child_wait{5};
constexpr std::chrono::milliseconds time_to_remove{150};
/// The time that the resignation and the successor's advert may take.
constexpr auto hold_margin = default_stop_hold - std::chrono::seconds{1};

/// Stop scripts get a second after the hold.
base::Duration time_for_hold(const parser::Config &config) {
  return child_wait(config) - std::chrono::seconds{1} - hold_margin;
}

}  // namespace

base::Duration child_wait(const parser::Config &config) {
  return config.process.child_wait_time.value_or(default_child_wait);
}

bool has_time_to_hold(const parser::Config &config) { return time_for_hold(config) >= default_stop_hold; }

// The skew time of version 3 is a fraction of the advert interval (RFC 9568 section 6.1).
base::Duration stop_hold(const parser::VrrpInstance &instance, const parser::Config &config) {
  if (instance.version == parser::VrrpVersion::v2 || !has_time_to_hold(config)) return default_stop_hold;
  return std::clamp<base::Duration>(instance.advert_int.value() + hold_margin, default_stop_hold,
                                    time_for_hold(config));
}

base::Duration time_to_release(const parser::Config &config) {
  if (!has_time_to_hold(config)) return child_wait(config) / 2;
  base::Duration longest = default_stop_hold;
  for (const auto &instance : config.instances) longest = std::max(longest, stop_hold(instance, config));
  return longest + time_to_remove;
}

}  // namespace sempervivum::vrrp
