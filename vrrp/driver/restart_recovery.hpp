/// Undoes the failure that an early run has found, if the service was only being restarted (--fast-failover).
///
/// Without the option such a restart may fall between two runs, and costs the clients no more than its own time. With
/// it, the node would wait for the script's next run, for its `rise` and for a master down interval. So when the port
/// opens again the script runs at once, and with growing pauses until it counts as good, and the instances are masters
/// again without a wait.
///
/// If another node has taken over, the runs end with the first success, so that this node is a standby again soon.
///
/// A recovery ends when the port closes again, and after `fall` intervals, because the schedule alone would have found
/// a longer failure too.
///
/// Pure: see EarlyCallbacks.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "vrrp/driver/early_callbacks.hpp"

namespace sempervivum::vrrp {

class RestartRecovery {
 public:
  /// `ports` have closed, and `script` is about to run because of that.
  RestartRecovery(const EarlyCallbacks &callbacks, std::string script, std::vector<ListeningPort> ports,
                  base::Instant now);

  /// Does what is due. Call it after each list of the ports and each result of the script.
  void update(const PortWatch &watch, base::Instant now);
  bool has_reopened() const { return reopened_; }
  bool has_ended(base::Instant now) const { return now > end_; }
  /// Returns when update() has to be called at the latest, or `never`.
  base::Instant deadline() const { return runs_ ? runs_->deadline() : never; }

 private:
  void end() { end_ = base::Instant::min(); }
  /// Returns the instances that were master, and have heard no other router since.
  std::vector<InstanceDriver *> unclaimed() const;
  void reclaim(const std::vector<InstanceDriver *> &instances, base::Instant now) const;

  const EarlyCallbacks *callbacks_;
  std::string script_;
  std::vector<ListeningPort> ports_;
  std::set<std::string> masters_;
  base::Instant began_;
  base::Instant end_;
  bool reopened_ = false;
  /// Begins when a port is open and the script counts as failed.
  std::optional<RunSeries> runs_;
};

}  // namespace sempervivum::vrrp
