/// The part of an Engine that belongs to one virtual server.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "checkers/engine/engine.hpp"

namespace sempervivum::checkers {

/// The state machine of a virtual server and the checkers of its real servers.
struct Engine::Service final : CheckListener {
  Service(Engine &engine, std::shared_ptr<const ServicePlan> plan, const VirtualServer::Settings &settings)
      : owner{engine}, virtual_server{std::move(plan), settings} {}

  const ServicePlan &plan() const { return virtual_server.plan(); }
  /// The status of the virtual server, completed with the times of changes and the reasons of failures.
  ServiceStatus status() const;
  const ServerPlan &server_of(const Checker &check) const { return plan().servers[check.id().server]; }
  void on_result(CheckId id, const ProbeReport &report) override { owner.on_result(*this, id, report); }

  Engine &owner;
  VirtualServer virtual_server;
  /// Indexed by VirtualServer::number().
  std::vector<std::unique_ptr<Checker>> checks;
  /// When each server last came up or went down. Empty before the checks start, except after a handover.
  std::vector<base::Instant> changed_at;
  /// The checks are suspended by ha_suspend, because the host has none of the service's addresses.
  bool suspended = false;
  /// Other services that share an IPVS entry with this one, as when a group is used twice.
  std::vector<Service *> sharing;
};

}  // namespace sempervivum::checkers
