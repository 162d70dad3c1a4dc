// Finds the settings that limit the option --fast-failover, and the instances that it can harm.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/check/tracked.hpp"
#include "parser/model/early_runs.hpp"

namespace sempervivum::parser {
namespace {

/// A backup's notify_master may rely on the skew time, in which the old master's script releases a resource. And each
/// needless failover costs the time of the scripts.
void report_notify_scripts(const Config &config, Diagnostics &diagnostics) {
  std::map<std::string_view, std::string_view> notifying_group_of;
  for (const auto &group : config.sync_groups)
    if (has_notify_script(group.notify))
      for (const auto &member : group.group) notifying_group_of.emplace(member.name, group.name);
  for (const auto &instance : config.instances) {
    const auto group = notifying_group_of.find(instance.name);
    const bool has_own = has_notify_script(instance.notify);
    if (!has_own && group == notifying_group_of.end()) continue;
    diagnostics.add(
        FindingId::fast_failover_with_notify, instance.span,
        base::format("({}) {} has notify scripts: with --fast-failover a short restart of the service runs them, and "
                     "those of the new master may start before those of the old one have ended",
                     instance.name, has_own ? "the instance" : base::format("its sync group {}", group->second)),
        "use --fast-failover only for stateless services without notify scripts");
  }
}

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
          base::format("a closed port does not run a script whose interval is above {} s", max_early_interval.count()));
    else if (script.fall > 1)
      add(locator_.of(script.span, "fall"), script.name,
          base::format("with fall {} the failover comes {:g} s after the first failed run", script.fall,
                       base::in_seconds(script.interval) * (script.fall - 1)),
          "with `fall 1` the first failed run decides");
  }

 private:
  void add(SourceSpan span, std::string_view name, std::string_view limit, std::string help = {}) {
    const Cautions cautions{.checks = !help.empty()};
    diagnostics_
        .add(FindingId::fast_failover_limited, span, base::format("({}) --fast-failover is limited: {}", name, limit),
             std::move(help))
        .cautions = cautions;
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
  report_notify_scripts(config, diagnostics);
}

}  // namespace sempervivum::parser
