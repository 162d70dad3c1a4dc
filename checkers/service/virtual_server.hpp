/// The pure state machine of one virtual server: which real servers are alive, whether it has quorum, and what the IPVS
/// table should contain. Every change returns effects, and fill() computes the table anew.
///
/// A server is alive while none of its checks has failed. It stays up until a check fails: across any reload, and
/// across a restart, where the new process reads the state from the IPVS table.
///
/// The service gains quorum when the weight of its live servers reaches quorum + hysteresis. It loses quorum when that
/// weight is 0 or below quorum - hysteresis. Without quorum the sorry server replaces all others; if there is no sorry
/// server, they stay.
///
/// An override (drain, off) sets the weight of a server to 0, and its checks continue. A drained server whose check
/// then fails stays in the table with weight 0, so that it can close its port and finish its connections, unless the
/// service binds clients to servers. With drain_timeout, a server that a reload removes stays in the table with weight
/// 0 until forget() is called after the timeout.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/plan/plan.hpp"
#include "checkers/probes/probe.hpp"
#include "checkers/service/details.hpp"
#include "checkers/service/effect.hpp"
#include "checkers/service/handover_state.hpp"
#include "checkers/service/real_server_weight.hpp"
#include "checkers/service/status.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

class VirtualServer {
 public:
  struct Settings {
    bool notify_at_start = false;
    bool no_checker_mails = false;
  };

  /// Until start(), each server has the state that its checks assume.
  VirtualServer(std::shared_ptr<const ServicePlan> plan, const Settings &settings);

  /// Before start(): assumes that the servers in `table` are up and the missing ones down. It has no effect if the
  /// table has no server of this service.
  void init_from_table(const netlink::IpvsTableState &table);
  /// After init_from_table() and before start(): sets the already known state of a BFD or file check.
  void preset(CheckId id, bool up, const Contribution &contribution);
  /// Starts a new service.
  void start(Effects &effects);
  /// Replaces init_from_table() and start() after a handover: restores the state of the previous process, without
  /// effects. Returns false and changes nothing if `state` has other servers or checks.
  bool restore(const SavedService &state, const netlink::IpvsTableState &table);
  SavedService state() const;
  /// After a reload: takes over the state of the same virtual server in the previous plan.
  void succeed(const VirtualServer &before, base::Instant now, Effects &effects);
  /// After succeed(), or after the start() of a service that a reload adds: lets `retry` apply to the first failure of
  /// each new server.
  void mark_added_servers();
  /// next_drain_expiry() returns when the next drain_timeout expires; forget() removes the expired servers.
  std::optional<base::Instant> next_drain_expiry() const;
  void forget(base::Instant now, Effects &effects);

  /// Handles a check that has gone up or down.
  void set_check_state(CheckId id, bool up, Effects &effects);
  /// Sends the notifications for a first result that only confirms what alpha mode assumed.
  void confirm(CheckId id, Effects &effects) const;
  /// Sets the contribution of a check to its server's weight.
  void set_contribution(CheckId id, const Contribution &contribution, Effects &effects);
  /// Replaces the configured weight until the next reload.
  void set_weight(std::size_t server, std::int32_t weight, Effects &effects);
  /// Sets or clears the override of a server.
  void set_state(std::size_t server, AdminState state, Effects &effects);
  /// Restores a stored override. Call it before init_from_table(), start() or succeed().
  void restore_override(std::size_t server, AdminState state) { servers_[server].state = state; }
  /// Whether the quorum would be lost without this server's weight.
  bool depends_on(std::size_t server) const;
  /// Whether the scheduler refuses the clients of a server with weight 0, instead of choosing another server.
  bool refuses_clients_at_weight_0() const;

  /// Handles the shutdown of the daemon. The scripts of `omega` run unless the service stays in the IPVS table.
  void stop(bool keeps_table, Effects &effects);
  /// Handles the removal of the service from the configuration.
  void remove(Effects &effects);

  /// Adds the IPVS entries of this service. If another service has already added an entry or a destination, its
  /// settings are kept.
  void fill(netlink::IpvsTableState &ipvs_table) const;

  const ServicePlan &plan() const { return *plan_; }
  bool has_quorum() const { return quorum_; }
  bool alive(std::size_t server) const { return servers_[server].alive; }
  bool check_up(CheckId id) const { return checks_[number(id)].up; }
  const Contribution &contribution(CheckId id) const { return checks_[number(id)].contribution; }
  /// The initial state for a new checker.
  const Assumption &assumption(CheckId id) const { return checks_[number(id)].assumed; }
  /// The index of the check among all checks of the service.
  std::size_t number(CheckId id) const { return servers_[id.server].first_check + id.check; }
  /// The effective weight.
  std::int32_t weight(std::size_t server) const;
  std::int64_t live_weight() const;
  ServiceStatus status() const;
  /// The details without the fields that only the checkers know.
  ServiceDetails details() const;

  static constexpr std::size_t npos = static_cast<std::size_t>(-1);
  /// The index of this server before the reload, or npos if it is new.
  std::size_t origin(std::size_t server) const {
    const auto origin = servers_[server].origin;
    return origin == no_origin ? npos : origin;
  }

 private:
  struct Check {
    bool up = true;
    Assumption assumed;
    Contribution contribution;
  };
  static constexpr std::uint32_t no_origin = static_cast<std::uint32_t>(-1);
  /// There can be thousands of servers, so their checks share the vector `checks_`.
  struct Server {
    std::uint32_t first_check = 0;
    std::uint32_t origin = no_origin;
    std::int32_t weight = 1;
    std::int32_t weight_before_reload = 0;
    bool alive = false;
    AdminState state = AdminState::ready;
    /// A check failed while the server was drained.
    bool failed_in_drain = false;
  };

  /// A server that a reload has removed and whose drain_timeout still runs.
  struct Draining {
    std::string name;
    netlink::IpvsDestination destination;
    base::Instant until;
  };

  std::span<const Check> checks_of(std::size_t server) const;
  std::size_t failed_checks(std::size_t server) const;
  void assume(CheckId id, const Assumption &assumed);
  void inherit(std::size_t server, const VirtualServer &before, std::size_t old);
  /// Returns the weight of the server in `table`, or nothing if it is absent.
  std::optional<std::uint32_t> weight_in(const netlink::IpvsTableState &table,
                                         const netlink::IpvsDestination &destination) const;
  bool is_known_to(const netlink::IpvsTableState &table) const;
  void init_from_table(std::size_t server, const netlink::IpvsTableState &table);
  void update_alive(std::size_t server);
  /// Whether the server stays in the table, with weight 0, while it gets no connections.
  bool stays_in_table(std::size_t server) const;
  void set_alive(Server &server, bool alive);
  void on_weight_changed(std::size_t server, std::int32_t before, Effects &effects);
  void report_state_change(std::optional<std::size_t> server, bool up, bool stopping, Effects &effects) const;
  bool drains_removed_servers() const;
  void inherit_draining(const VirtualServer &before);
  bool configures(const netlink::IpvsDestinationKey &key) const;
  void report_server_change(std::size_t index, Effects &effects) const;
  void notify_server(const ServerPlan &server, bool up, Effects &effects) const;
  void report_server_removed(const ServerPlan &server, bool alive, Effects &effects) const;
  void mail_check_change(CheckId id, bool up, Effects &effects) const;
  /// The quorum mail has other words at the start and at the shutdown than for a change in between.
  enum class Occasion : std::uint8_t { start, change, shutdown };
  void notify_quorum(bool up, Occasion occasion, Effects &effects) const;
  /// These run the scripts, write the FIFO lines and send the quorum mail.
  void announce_server(const ServerPlan &server, bool up, Effects &effects) const;
  void announce_quorum(bool up, Occasion occasion, Effects &effects) const;
  std::string quorum_mail_body(bool up, Occasion occasion) const;
  void update_quorum(Effects &effects);
  void gain_quorum(Occasion occasion, Effects &effects);
  void lose_quorum(Effects &effects);
  void log_sorry_added(Effects &effects) const;
  void log_sorry_removed(Effects &effects) const;
  bool enough() const { return live_weight() >= gain_level(); }
  bool is_below_quorum(std::int64_t weight) const { return weight == 0 || weight < loss_level(); }
  std::int64_t gain_level() const { return std::int64_t{plan_->quorum} + plan_->hysteresis; }
  std::int64_t loss_level() const { return std::int64_t{plan_->quorum} - plan_->hysteresis; }
  bool sorry_is_active() const { return plan_->sorry && !quorum_; }
  void fill(const netlink::IpvsService &entry, netlink::IpvsEntry &target) const;

  std::shared_ptr<const ServicePlan> plan_;
  Settings settings_;
  std::vector<Server> servers_;
  /// The checks of all servers, in server order.
  std::vector<Check> checks_;
  std::size_t servers_up_ = 0;
  std::vector<Draining> draining_;
  bool quorum_ = true;
  bool reloaded_ = false;
};

/// Returns whether a virtual server with this plan may run `script`, for itself or for a real server.
bool has_script(const ServicePlan &service, const RunScript &script);

}  // namespace sempervivum::checkers
