/// What has happened to one instance: its counters, its last decisions, and its incidents, such as a split brain.
///
/// The history follows the router's decisions and the adverts of other masters, and returns what is to be reported. It
/// has no influence on the router.
///
/// Pure: the time is an argument. The incidents take memory only from the first one on.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/line_limit.hpp"
#include "base/rare.hpp"
#include "vrrp/adverts/counters.hpp"
#include "vrrp/adverts/heard_routers.hpp"
#include "vrrp/engine/flap_detector.hpp"
#include "vrrp/examination/finding.hpp"
#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

class InstanceHistory {
 public:
  /// What an operator is to be told. Usually both members are empty.
  struct Alert {
    /// A warning for the log.
    std::optional<std::string> warning{};
    /// The text of the event, if a second master has appeared.
    std::optional<std::string> second_master{};
  };

  /// What the history needs to know of the instance besides its router.
  struct Circumstances {
    bool in_maintenance = false;
    /// See InstanceDriver::last_advert().
    std::optional<HeardAdvert> last_advert{};
  };

  struct Conclusions {
    Alert alert{};
    /// A busy host causes many near misses with a short advert interval, so only one a minute is logged.
    bool is_logged = true;
  };

  /// `router` must outlive the history.
  explicit InstanceHistory(const Router &router) : router_{router} {}

  // What happens.

  /// Call it while the router makes the decision, because the next input changes the router's deadlines.
  void on_decision(const Explain &decision, base::Instant at);
  /// Call it when the decision is carried out, which may be later (deferred_effects.hpp).
  [[nodiscard]] Conclusions on_performed(const Explain &decision, const Circumstances &circumstances,
                                         base::Instant now);
  /// Call it before the router receives the advert.
  [[nodiscard]] Alert on_advert(const HeardAdvert &advert, base::Instant now);
  /// The sender keeps advertising one of our VIPs, and its adverts are dropped.
  [[nodiscard]] Alert on_rejected_master(const base::IpAddress &sender, const Rejection &rejection, base::Instant now);
  /// Replaces the findings, and returns an alert for each that is new or has become an error.
  [[nodiscard]] std::vector<Alert> set_findings(std::vector<DoctorFinding> findings, base::Instant now);
  void on_prompt_sent();

  // What has happened.

  const Counters &counters() const { return counters_; }
  Counters &counters() { return counters_; }
  const FlapDetector &flaps() const { return flaps_; }
  /// Returns the reason of its last takeover, if any. Why::master_resigned stands for a takeover after a resignation.
  std::optional<Why> mastered_by() const { return mastered_by_; }
  /// Returns the last decision other than a priority change or a near miss.
  const std::optional<Explain> &last_decision() const { return last_decision_; }
  /// Returns when, as master, it last received an advert of another master.
  std::optional<base::Instant> second_master_at() const {
    return incidents_ ? incidents_->rivals.last_heard() : std::nullopt;
  }
  /// Returns the sender of that advert.
  std::optional<base::IpAddress> second_master_address() const { return incidents_ ? incidents_->rival : std::nullopt; }
  /// Returns when, as backup, it last nearly took over.
  std::optional<base::Instant> near_failover_at() const {
    return incidents_ ? incidents_->near_failover_at : std::nullopt;
  }
  /// Returns when it gave up the VIPs after a stall, unless it has since prompted the master or been master again.
  std::optional<base::Instant> woke_at() const { return incidents_ ? incidents_->woke_at : std::nullopt; }
  /// Returns the findings of the last examination of this master (examiner.hpp).
  std::span<const DoctorFinding> findings() const {
    return incidents_ ? std::span<const DoctorFinding>{incidents_->findings} : std::span<const DoctorFinding>{};
  }

 private:
  struct Incidents {
    SecondMaster rivals;
    std::optional<base::IpAddress> rival;
    std::optional<base::Instant> near_failover_at;
    std::optional<base::Instant> woke_at;
    base::LineLimit near_lines;
    std::vector<DoctorFinding> findings;
  };

  void count(const Explain &decision, base::Instant now);
  void record(const Explain &decision, base::Instant now);
  bool is_prompt_of_predecessor(const Explain &decision, const std::optional<HeardAdvert> &before,
                                base::Instant now) const;
  Alert check_for_rival(const Explain &decision, base::Instant now);
  Alert on_rival_advert(const base::IpAddress &sender, base::Priority priority, base::Instant now);
  Alert on_second_master_advert(const base::IpAddress &sender, std::string_view how, base::Instant now);
  Alert count_split_brain(const std::string &rival, std::string_view how);
  Alert count_finding(const DoctorFinding &finding, bool is_new);

  const Router &router_;
  Counters counters_;
  FlapDetector flaps_;
  base::Rare<Incidents> incidents_;
  base::Instant mastered_at_ = base::Instant::min();
  std::optional<Why> mastered_by_;
  std::optional<Explain> last_decision_;
};

}  // namespace sempervivum::vrrp
