/// Executes the commands of `keepalivedctl failover` and `maintenance`, for the daemon and for the simulation alike.
///
/// A master begins a switchover (router/router_switchover.cpp), a sync group as a whole. The command takes lasting
/// effect (driver/instance_overrides.hpp) only when another router has taken over. It is answered when the outcome
/// is known for every instance.
///
/// Maintenance on a backup begins when its master has been heard once more. If the master has died, the backup
/// takes over first, and is then treated as a master.
///
/// The hold after a failover never keeps the VIPs from a healthy node when the master's checks fail. It ends when the
/// master's priority falls, or when a new master seems to fail (driver/peer_health.hpp). Unless the command is
/// forced, the InstanceDriver refuses such a peer, and one that lacks a VIP. The move is then undone by a failback,
/// if this node outranks that peer.
///
/// Pure: the time is an argument, and the owner calls poll() and expire().
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/driver/instance_driver.hpp"
#include "vrrp/driver/instance_overrides.hpp"
#include "vrrp/driver/ssh_login.hpp"

namespace sempervivum::vrrp {

struct OperatorCommand {
  enum class Kind : std::uint8_t { failover, back, maintenance, end_maintenance };
  Kind kind = Kind::failover;
  /// The names of instances and sync groups; empty for all.
  std::vector<std::string> names{};
  /// The VIPs are released even if no peer takes over.
  bool forced = false;
  std::string by{};
  /// The end of the maintenance in seconds since 1970; 0 if only a command ends it.
  double until = 0;
  /// The logins from which the command was given. Their connections are not reset.
  std::vector<SshLogin> logins{};
};

struct Outcome {
  std::string instance;
  bool done = false;
  /// A text such as "10.0.0.8 is master now (90), after 0.65 s".
  std::string text;
  /// The command has failed because no peer took over.
  bool no_successor = false;
  /// Empty unless the command has moved the VIPs to a peer.
  std::optional<EndedConnections> ended{};
  /// This node was master and the primary of a database, and the weight of its role check lets a standby take over.
  bool yields_to_standby = false;

  /// Sets `ended`, and adds its numbers to the text unless they are 0.
  void add_reset_connections(const EndedConnections &connections);
};

class CommandExecutor {
 public:
  using Instances = std::vector<InstanceDriver *>;
  struct Callbacks {
    /// Returns the instances in the order of the configuration.
    std::function<Instances()> instances;
    /// Returns the time of day at `now`, in seconds since 1970.
    std::function<double(base::Instant now)> time_of_day;
    /// Maintenance has begun or ended: the health of all instances has to be evaluated again.
    std::function<void(base::Instant now)> refresh;
    /// The holds or the maintenance have changed, and have to be stored.
    std::function<void(const InstanceOverrides &overrides)> keep;
    /// expire() has to be called at `deadline`, which replaces the previous one. It is empty if nothing expires.
    std::function<void(std::optional<base::Instant> deadline)> set_deadline;
  };
  using Done = std::function<void(const std::vector<Outcome> &outcomes)>;

  explicit CommandExecutor(Callbacks callbacks) : callbacks_{std::move(callbacks)} {}

  const InstanceOverrides &overrides() const { return overrides_; }
  /// Restores the holds and the maintenance that a previous process has stored. Call it before set_initial_health().
  void restore(InstanceOverrides overrides, base::Instant now);
  /// Applies the restored holds. Call it before the instances start, or after they have been resumed.
  void restore_holds(base::Instant now);
  /// The same for an instance that a reload adds. It may replace a held one under the same name.
  void restore_hold(InstanceDriver &instance) const;

  /// Returns the first name in the command that is neither an instance nor a sync group.
  std::optional<std::string> unknown(const OperatorCommand &command) const;
  void execute(OperatorCommand command, Done done, base::Instant now);
  bool has_command() const { return !pending_.empty(); }
  /// Whether poll() has to be called after the decisions of a router.
  bool is_watching() const { return !pending_.empty() || !overrides_.held().empty(); }
  void poll(base::Instant now);
  /// Ends the timed maintenance that is due.
  void expire(base::Instant now);

  /// A reload renames instances. Their overrides, and the commands that are under way, follow them.
  void rename(const NewNames &names);
  /// Drops the entries of instances that do not exist, after a start or a reload.
  void retain(base::Instant now);
  /// While a reload may be undone, retain() drops nothing.
  void set_on_trial(bool is_on_trial, base::Instant now) {
    is_on_trial_ = is_on_trial;
    retain(now);
  }
  /// Before a handover: cancels the switchovers that are under way.
  void cancel_switchovers(base::Instant now);

 private:
  struct Waiting {
    std::string instance;
    /// When the command was applied to the instance; empty while a backup waits for the advert of its master.
    std::optional<base::Instant> begun{};
    bool was_master = false;
    bool reported = false;
    /// The successor that was refused, or to which the failover was undone.
    std::optional<Refusal> rejected{};
  };
  struct Pending {
    OperatorCommand command;
    Done done;
    base::Instant begun;
    std::vector<Waiting> instances;
    std::vector<Outcome> outcomes;
    /// The instances that have their own maintenance entry only until all others are in maintenance too.
    std::vector<std::string> provisional{};
  };

  Instances chosen(const OperatorCommand &command) const;
  void begin(Pending &pending, InstanceDriver &instance, base::Instant now);
  void switch_over(const Pending &pending, Waiting &waiting, InstanceDriver &instance, base::Instant now);
  void fail_back(Pending &pending, InstanceDriver &instance, base::Instant now);
  bool end_maintenance(Pending &pending, base::Instant now);
  bool advance(Pending &pending, base::Instant now);
  Outcome conclude(Pending &pending, Waiting &waiting, InstanceDriver &instance, base::Instant now);
  void check_successor(Pending &pending, InstanceDriver &instance, base::Instant now);
  void record_maintenance(Pending &pending, const std::string &instance, base::Instant now);
  void maintain(const std::string &instance, const OperatorCommand &command, base::Instant now);
  double follow_clock(base::Instant now);
  void review_holds(base::Instant now);
  void publish(base::Instant now);
  void schedule_next_end(base::Instant now);

  Callbacks callbacks_;
  InstanceOverrides overrides_;
  /// The time of day minus the monotonic time, in seconds, at the last follow_clock().
  double clock_offset_ = 0;
  /// As last passed to Callbacks::keep.
  InstanceOverrides kept_;
  std::vector<Pending> pending_;
  bool is_on_trial_ = false;
};

}  // namespace sempervivum::vrrp
