// Finds the settings that limit the option --fast-failover.
#include <fmt/format.h>

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "parser/check/checks.hpp"
#include "parser/check/tracked.hpp"
#include "parser/model/early_runs.hpp"

namespace sempervivum::parser {
namespace {

class FastFailoverCheck {
 public:
  FastFailoverCheck(const SettingLocator &locator, Diagnostics &diagnostics)
      : locator_{locator}, diagnostics_{diagnostics} {}

  void check(const VrrpInstance &instance, const std::vector<Tracked> &tracked) {
    bool has_script = false;
    bool has_weight = false;
    for (const auto &one : tracked) {
      if (one.kind != Tracked::Kind::script || one.dropped) continue;
      scripts_.insert(one.name());
      has_script = true;
      has_weight = has_weight || one.weight.value != 0;
    }
    if (!has_script)
      add(instance.span, instance.name, "it tracks no script, so a closed port has no effect",
          "add a track_script that checks the service");
    if (instance.unicast_peer.size() > 1)
      add(instance.unicast_peer[1].span, instance.name,
          "with more than one unicast_peer a backup waits its whole skew time");
    if (has_weight && !instance.nopreempt && instance.preempt_delay.count() > 0)
      add(locator_.of(instance.span, "preempt_delay"), instance.name,
          "a backup waits for preempt_delay when a script lowers its master's priority",
          "with `weight 0` the master resigns instead");
  }

  /// Call it after the instances.
  void check(const Script &script) {
    if (!scripts_.contains(script.name)) return;
    if (script.interval > max_early_interval)
      add(locator_.of(script.span, "interval"), script.name,
          fmt::format("a closed port does not run a script whose interval is above {} s", max_early_interval.count()));
    else if (script.fall > 1)
      add(locator_.of(script.span, "fall"), script.name,
          fmt::format("with fall {} the failover comes {:g} s after the first failed run", script.fall,
                      base::in_seconds(script.interval) * (script.fall - 1)),
          "with `fall 1` the first failed run decides");
  }

 private:
  void add(SourceSpan span, std::string_view name, std::string_view limit, std::string help = {}) {
    diagnostics_.add(FindingId::fast_failover_limited, span,
                     fmt::format("({}) --fast-failover is limited: {}", name, limit), std::move(help));
  }

  const SettingLocator &locator_;
  Diagnostics &diagnostics_;
  /// The scripts that an instance tracks.
  std::set<std::string_view> scripts_;
};

}  // namespace

void check_fast_failover(const Config &config, const SettingLocator &locator, Diagnostics &diagnostics) {
  FastFailoverCheck limits{locator, diagnostics};
  const TrackedObjects objects{config};
  for (const auto &instance : config.instances) limits.check(instance, objects.of(instance));
  for (const auto &script : config.scripts) limits.check(script);
}

}  // namespace sempervivum::parser
