/// Computes an instance's priority, faults and readiness from the results of its trackers.
///
/// Everything here is recomputed from facts whenever one of them changes; no
/// count is kept up or down, so nothing can drift. Manual: vrrp_script,
/// track_script, track_interface.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "base/strong.hpp"
#include "vrrp/driver/doubt.hpp"
#include "vrrp/driver/fault.hpp"
#include "vrrp/plan/track_kind.hpp"

namespace sempervivum::vrrp {

/// The result of a tracked object. Before the first result it is `unknown`, or `assumed_bad` with init_fail.
/// `assumed_bad` is a fault wherever `bad` is one, and adds no weight.
enum class Verdict : std::uint8_t { unknown, assumed_bad, good, bad };

constexpr bool has_result(Verdict verdict) { return verdict == Verdict::good || verdict == Verdict::bad; }

/// A vrrp_script's history as one number, 0..rise+fall-1: good from `rise` up.
///
/// A change to good sets it to the maximum and a change to bad sets it to 0, so it takes `fall` consecutive failures or
/// `rise` consecutive successes to change the result. The first run decides alone, also with init_fail.
class ScriptTracker {
 public:
  /// `rise` and `fall` are at least 1.
  ScriptTracker(unsigned rise, unsigned fall, bool init_fail);

  /// Records one run, and returns whether verdict() changed.
  bool report(bool success);
  /// Applies a reload: the result is kept, and the history restarts if the limits differ.
  void set_limits(unsigned rise, unsigned fall);
  /// Restores a result that is already known.
  void restore(Verdict verdict);

  Verdict verdict() const { return verdict_; }
  /// Returns verdict(), or `unknown` while the last runs contradict it and `rise` or `fall` is not yet reached.
  Verdict settled_verdict() const;
  unsigned result() const { return result_; }

 private:
  unsigned maximum() const { return rise_ + fall_ - 1; }

  unsigned rise_;
  unsigned fall_;
  unsigned result_;
  Verdict verdict_;
};

/// A tracked object as one instance sees it: scripts, interfaces, processes and
/// BFD sessions are alike.
struct Track {
  TrackKind kind = TrackKind::script;
  std::string_view subject;
  /// -253..253. Positive: added while good. Negative: added while bad. 0: bad is a fault.
  int weight = 0;
  /// Negates the weight, or with weight 0: good is a fault.
  bool reverse = false;
  Verdict verdict = Verdict::unknown;
  /// Why a verdict `good` or `bad` does not tell whether the node can serve.
  std::optional<DoubtReason> doubt{};
  /// It is a script that has never worked. Its verdict is the one that causes no fault, and adds no weight.
  bool is_void = false;
};

bool is_fault(const Track &track);
/// Returns whether the tracker has no result yet, and its result decides about a fault.
bool is_pending(const Track &track);

/// The instance's own interface.
struct InterfaceFacts {
  std::string_view name;
  bool exists = true;
  bool up = true;
  bool has_source_address = true;
  /// False under dont_track_primary: being down is no fault.
  bool tracked = true;
};

struct Facts {
  base::Priority base_priority;
  InterfaceFacts interface;
  std::span<const Track> tracks;
  /// Faults of the configuration itself, such as no_unicast_peer.
  std::span<const Fault> others;
};

/// The least and the most that the first results of some trackers can add to a priority.
struct WeightRange {
  int least = 0;
  int most = 0;

  bool operator==(const WeightRange &) const = default;
};

/// The result of evaluate().
struct Health {
  /// 1..254, or an owner's 255.
  base::Priority priority;
  /// The priority before clamping, for dumps.
  int unclamped = 0;
  FaultSet faults;
  /// No weight-0 tracker is `unknown`.
  bool ready = true;
  /// No tracker of any weight fails or is unknown, and the interface is up unless it has dont_track_primary.
  bool sound = true;
  /// The instance's own interface is up.
  bool has_link = true;
  /// The weights of the trackers without a result.
  WeightRange pending{};
  /// The gravest reason not to preempt. No tracker is one for an owner, because it has its addresses as backup too.
  std::optional<Doubt> doubt{};

  bool operator==(const Health &) const = default;
};

Health evaluate(const Facts &facts);

/// Stands in for the weights of trackers that have no result after a reload or a handover. Such a tracker may replace
/// one that counted, and the missing weight would move the VIPs.
class PendingWeights {
 public:
  /// The trackers without a result count so that the priority is as near to this one as their weights allow.
  void keep_priority(int unclamped);
  /// Returns the health with those weights. The other trackers change the priority as always.
  Health apply(Health health);

 private:
  /// It is empty once every tracker has a result.
  std::optional<int> kept_priority_;
  /// The range from which `weight_` was chosen.
  WeightRange range_;
  int weight_ = 0;
};

}  // namespace sempervivum::vrrp
