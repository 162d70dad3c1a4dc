/// Watches a cluster after a step of a reload, until it keeps its promises or has broken one for too long.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "daemon/ctl/hosts/promises.hpp"
#include "daemon/ctl/hosts/reload_session.hpp"

namespace sempervivum::ctl {

/// The limit for the verdicts of one step. It covers the default delay_loop of a minute, with timeouts and retries.
inline constexpr std::chrono::seconds verdict_timeout{90};
inline constexpr std::chrono::milliseconds node_poll_pause{200};
/// The daemon allows a minute for reading the file, and a minute for a child process.
inline constexpr std::chrono::seconds node_reload_timeout{150};
inline constexpr std::size_t max_reported_breaches = 5;

class StepWatch {
 public:
  struct Callbacks {
    /// Renews the pages and the ports of all nodes. Returns false if the watch has to end.
    std::function<bool(std::vector<NodeNow> &nodes)> read_nodes;
    ProbeAll probe;
    /// Returns whether a breach that has lasted too long ends the watch.
    std::function<bool(const Breach &breach)> is_fatal = [](const Breach &) { return true; };
  };

  /// `baseline` must outlive the watch. For `min_tolerance`, see Moment.
  StepWatch(ReloadSession &session, const Baseline &baseline, Callbacks callbacks, base::Duration min_tolerance = {});

  /// The first call for a node counts.
  void on_reloaded(std::size_t node);
  /// Watches one step. Returns its last judgement, or nothing if `read_nodes` has ended the watch. `breaches` has only
  /// the fatal ones. If there is none and something is still awaited, the time limit has passed.
  std::optional<Judgement> run(bool is_last_step);

  /// Adds the VIPs that the other watch has seen with two holders.
  void inherit_splits(const StepWatch &other) { doubled_.insert_range(other.doubled_); }
  /// Has the holder of each VIP that had two announce it, because clients may have learned the loser's MAC address.
  void announce_after_splits();

 private:
  base::Duration elapsed() const { return base::Clock::now() - began_; }
  Judgement judge();
  void remember_splits(const VipTable &table);
  void show_wait(const Judgement &judgement);

  ReloadSession &session_;
  const Baseline &baseline_;
  Callbacks callbacks_;
  base::Instant began_ = base::Clock::now();
  Moment now_;
  std::set<VipKey> doubled_;
  std::set<std::string> shown_waits_;
};

/// Copies the outcomes of a step's nodes to the report, and shows them.
void report_outcomes(ReloadSession &session, std::span<const std::size_t> nodes, const Judgement &judgement);

/// Stops the session for the first breaches, or because something is still awaited.
void stop_unless_kept(ReloadSession &session, const Judgement &judgement);

}  // namespace sempervivum::ctl
