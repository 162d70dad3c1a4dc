/// Judges whether a cluster keeps its promises during a reload. Pure.
///
/// 1. Each VIP that was held, and that a new file still has, has one holder. After the last step, a new VIP has too.
/// 2. Each port that answered still answers. If the holder has no listener, the port counts only if it was a service.
/// 3. No check that passed fails, and no node has a new critical problem. A new check passes on at least one node,
///    and a role check on exactly one.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/ctl/hosts/baseline.hpp"
#include "daemon/ctl/hosts/vip_table.hpp"

namespace sempervivum::ctl {

/// A promise may be broken for this long, as while a new master sets its VIPs.
inline constexpr std::chrono::seconds breach_tolerance{1};
/// The time that a notify script gets to start a service on a new holder.
inline constexpr std::chrono::seconds notify_tolerance{60};

struct NodeNow {
  daemon::StatusPage page{};
  NodePorts ports{};
  /// The time of its reload, as in Moment::time; empty if it still runs the old configuration.
  std::optional<base::Duration> reloaded_at{};
};

/// A port is probed again only when it has got to another stage, because a firewall may limit the rate of SYNs.
enum class ProbeStage : std::uint8_t { before, holder_reloaded, at_the_end };

/// The last probe of a port, and the situation for which its result holds.
struct PortProbe {
  std::size_t holder = 0;
  /// InstanceStatus::since of the holder.
  double since = 0;
  ProbeStage stage = ProbeStage::before;
  ProbeResult result = ProbeResult::unasked;
  base::Duration asked_at{};
  /// The time of the first of the probes that have failed in a row.
  base::Duration first_asked_at{};
};
using PortProbes = std::map<Endpoint, PortProbe>;

/// The cluster at one time. Times count from the beginning of the trial.
struct Moment {
  base::Duration time{};
  base::Duration step_began_at{};
  bool is_last_step = false;
  /// Every breach is tolerated for at least this long.
  base::Duration min_tolerance{};
  std::vector<NodeNow> nodes{};
  /// A port without an entry has the result of the Baseline.
  PortProbes probes{};
  /// Judgement::broken_since of the previous moment.
  std::map<std::string, base::Duration> broken_since{};
};

struct Breach {
  ClusterResult result = ClusterResult::done;
  /// "no node holds 10.0.0.100"
  std::string text{};
  /// It has lasted for longer than is tolerated.
  bool is_overdue = false;
};

struct Judgement {
  std::vector<Breach> breaches{};
  std::map<std::string, base::Duration> broken_since{};
  /// What is still unknown or under way, such as "the checks of lb2".
  std::vector<std::string> awaited{};
  /// The ports to probe now. The caller sets each result, and puts it into Moment::probes.
  PortProbes to_probe{};
  std::vector<NotVerified> not_verified{};
  /// One entry for each node; it is empty before the node's reload.
  std::vector<ReloadOutcome> outcomes{};

  bool is_kept() const { return breaches.empty() && awaited.empty() && to_probe.empty(); }
};

/// Collects the parts of a Judgement.
class JudgementBuilder {
 public:
  JudgementBuilder(const Moment &now, Judgement &judgement) : now_{now}, judgement_{judgement} {}

  /// `key` identifies the breach from one moment to the next, if its text may change.
  void breach(ClusterResult result, std::string text, base::Duration tolerance = breach_tolerance,
              const std::string &key = {}) {
    const auto &name = key.empty() ? text : key;
    const auto since = now_.broken_since.contains(name) ? now_.broken_since.at(name) : now_.time;
    if (judgement_.broken_since.emplace(name, since).second)
      judgement_.breaches.push_back(
          {result, std::move(text), now_.time - since >= std::max(tolerance, now_.min_tolerance)});
  }
  void await(std::string what) {
    if (!std::ranges::contains(judgement_.awaited, what)) judgement_.awaited.push_back(std::move(what));
  }
  void cannot_verify(const base::IpAddress &vip, std::string why) {
    judgement_.not_verified.push_back({vip, std::move(why)});
  }

 private:
  const Moment &now_;
  Judgement &judgement_;
};

/// Each judges one promise. The ports come last, because their final probe waits until all else is at rest.
void judge_holders(const Baseline &before, const Moment &now, Judgement &judgement);
void judge_checks(const Baseline &before, const Moment &now, Judgement &judgement);
void judge_ports(const Baseline &before, const Moment &now, Judgement &judgement);

inline Judgement judge_promises(const Baseline &before, const Moment &now) {
  Judgement judgement;
  judge_holders(before, now, judgement);
  judge_checks(before, now, judgement);
  judge_ports(before, now, judgement);
  return judgement;
}

}  // namespace sempervivum::ctl
