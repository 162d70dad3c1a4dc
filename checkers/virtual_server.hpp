/// One virtual server at work: which of its real servers are alive, whether it has
/// quorum, and what the kernel's table should be. A pure state machine.
///
/// A server is alive while none of its checks has failed. The service has quorum from
/// the moment its live servers weigh quorum + hysteresis until they weigh less than
/// quorum - hysteresis, or nothing. Without quorum the sorry server, if there is one,
/// takes the place of all others; without one they stay. Every change ends in
/// effects; the table it wants is fill()ed afresh. What was up stays up until a check
/// says otherwise: over a reload, whatever it changes, and over a new process, which
/// learns it from the kernel's table.
/// What an operator says of a server (drain, off) takes its weight and is no matter of its
/// checks, which go on. A drained server whose check then fails keeps weight 0, so that it can
/// close its port and finish its connections, unless the service binds clients to servers.
/// A server that a reload removes drains if the service says so: it stays in the
/// table with weight 0 until forget() is told that its time is over.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/details.hpp"
#include "checkers/effect.hpp"
#include "checkers/handover_state.hpp"
#include "checkers/plan/plan.hpp"
#include "checkers/probes/probe.hpp"
#include "checkers/real_server_weight.hpp"
#include "checkers/status.hpp"
#include "netlink/ipvs_table.hpp"

namespace sempervivum::checkers {

class VirtualServer {
 public:
  struct Settings {
    bool notify_at_start = false;
    bool no_checker_mails = false;
  };

  /// As it is before start(): servers are what their checks assume.
  VirtualServer(std::shared_ptr<const ServicePlan> plan, const Settings &settings);

  /// Before start(): takes for up what `table` has of the service, and for down what it
  /// lacks. One that has nothing of it tells nothing.
  void adopt(const netlink::IpvsPicture &table);
  /// After adopt(), before start(): the verdict of a BFD session or a file that is known already.
  void preset(CheckId id, bool up, const Contribution &contribution);
  /// The beginning of a new service.
  void start(Effects &effects);
  /// In place of adopt() and start(): continues where the previous process was, without effects.
  /// False, and nothing changes, if `state` is of other servers or checks.
  bool restore(const SavedService &state, const netlink::IpvsPicture &table);
  SavedService state() const;
  /// After a reload: takes over from the same virtual server under the plan before.
  void succeed(const VirtualServer &before, base::Instant now, Effects &effects);
  /// When the next draining server has to go, and letting those go whose time it is.
  std::optional<base::Instant> next_forgotten() const;
  void forget(base::Instant now, Effects &effects);

  /// A check has come to another verdict.
  void note(CheckId id, bool up, Effects &effects);
  /// A check's first result is what alpha had assumed: that is told all the same.
  void confirm(CheckId id, Effects &effects) const;
  /// What a check makes of its server's weight.
  void weigh(CheckId id, const Contribution &contribution, Effects &effects);
  /// Another weight than the configured one, until the next reload.
  void set_weight(std::size_t server, std::int32_t weight, Effects &effects);
  /// What an operator says of a server.
  void set_state(std::size_t server, AdminState state, Effects &effects);
  /// The same, said before: to be recalled before adopt(), start() or succeed().
  void recall_state(std::size_t server, AdminState state) { servers_[server].state = state; }
  /// Whether the quorum would be lost without this server's weight.
  bool depends_on(std::size_t server) const;

  /// The end of the daemon. The scripts of `omega` run unless the service stays in the kernel's table.
  void stop(bool keeps_table, Effects &effects);
  /// The service is no longer in the configuration.
  void remove(Effects &effects);

  /// Adds what the kernel should have of this service. Of what is there already, another
  /// service with the same entries has the say.
  void fill(netlink::IpvsPicture &picture) const;

  const ServicePlan &plan() const { return *plan_; }
  bool has_quorum() const { return quorum_; }
  bool alive(std::size_t server) const { return servers_[server].alive; }
  bool check_up(CheckId id) const { return checks_[number(id)].up; }
  const Contribution &contribution(CheckId id) const { return checks_[number(id)].contribution; }
  /// What a new check is to begin with.
  const Assumption &assumption(CheckId id) const { return checks_[number(id)].assumed; }
  /// Which of all checks of the service it is.
  std::size_t number(CheckId id) const { return servers_[id.server].first_check + id.check; }
  /// The effective weight.
  std::int32_t weight(std::size_t server) const;
  std::int64_t live_weight() const;
  ServiceStatus status() const;
  /// Without what only the checks know.
  ServiceDetails details() const;

  static constexpr std::size_t npos = static_cast<std::size_t>(-1);
  /// Which server of the virtual server before this one was; npos: none, it is new.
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
  /// There are thousands: its checks are among those of all.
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

  /// One that is no longer configured.
  struct Draining {
    std::string name;
    netlink::IpvsDestination destination;
    base::Instant until;
  };

  std::span<const Check> checks_of(std::size_t server) const;
  std::size_t failed_checks(std::size_t server) const;
  void assume(CheckId id, const Assumption &assumed);
  void inherit(std::size_t server, const VirtualServer &before, std::size_t old);
  /// How `table` has the server: nothing if it does not.
  std::optional<std::uint32_t> weight_in(const netlink::IpvsPicture &table,
                                         const netlink::IpvsDestination &destination) const;
  bool is_known_to(const netlink::IpvsPicture &table) const;
  void adopt(std::size_t server, const netlink::IpvsPicture &table);
  void judge(std::size_t server);
  /// Whether the server stays in the table, with weight 0, while it gets no connections.
  bool stays_in_table(std::size_t server) const;
  void set_alive(Server &server, bool alive);
  void tell_weight(std::size_t server, std::int32_t before, Effects &effects);
  void tell_managers(std::optional<std::size_t> server, bool up, bool stopping, Effects &effects) const;
  void take_draining(const VirtualServer &before);
  bool configures(const netlink::IpvsDestinationKey &key) const;
  void tell_change(std::size_t index, Effects &effects) const;
  void tell_server(const ServerPlan &server, bool up, Effects &effects) const;
  void tell_removed(const ServerPlan &server, bool alive, Effects &effects) const;
  void tell_check(CheckId id, bool up, Effects &effects) const;
  void tell_quorum(bool up, Effects &effects) const;
  /// Scripts, FIFOs and mails of it.
  void announce_server(const ServerPlan &server, bool up, Effects &effects) const;
  void announce_quorum(bool up, Effects &effects) const;
  void mail_quorum(bool up, Effects &effects) const;
  void update_quorum(Effects &effects);
  void gain_quorum(Effects &effects);
  void lose_quorum(Effects &effects);
  void bring_sorry(Effects &effects) const;
  void put_sorry_away(Effects &effects) const;
  bool enough() const { return live_weight() >= gain_level(); }
  bool is_too_little(std::int64_t weight) const { return weight == 0 || weight < loss_level(); }
  std::int64_t gain_level() const { return std::int64_t{plan_->quorum} + plan_->hysteresis; }
  std::int64_t loss_level() const { return std::int64_t{plan_->quorum} - plan_->hysteresis; }
  bool sorry_works() const { return plan_->sorry && !quorum_; }
  void fill(const netlink::IpvsService &entry, netlink::IpvsEntry &target) const;

  std::shared_ptr<const ServicePlan> plan_;
  Settings settings_;
  std::vector<Server> servers_;
  /// Server by server.
  std::vector<Check> checks_;
  std::size_t servers_up_ = 0;
  std::vector<Draining> draining_;
  bool quorum_ = true;
  bool reloaded_ = false;
};

}  // namespace sempervivum::checkers
