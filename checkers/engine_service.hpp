/// What an Engine has of each virtual server.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "checkers/engine.hpp"

namespace sempervivum::checkers {

/// Its state, and the checks of its servers.
struct Engine::Service final : CheckListener {
  Service(Engine &engine, std::shared_ptr<const ServicePlan> plan, const VirtualServer::Settings &settings)
      : owner{engine}, virtual_server{std::move(plan), settings} {}

  const ServicePlan &plan() const { return virtual_server.plan(); }
  /// With what only the checks know.
  ServiceStatus status() const;
  const ServerPlan &server_of(const Checker &check) const { return plan().servers[check.id().server]; }
  void hear(CheckId id, const ProbeReport &report) override { owner.hear(*this, id, report); }

  Engine &owner;
  VirtualServer virtual_server;
  /// By the virtual server's numbers.
  std::vector<std::unique_ptr<Checker>> checks;
  /// When each server came up or went down; empty before the checks begin, unless handed over.
  std::vector<base::Instant> turned;
  /// ha_suspend: none of its addresses is here.
  bool suspended = false;
  /// Others that have one of its entries too (groups used twice).
  std::vector<Service *> sharing;
};

}  // namespace sempervivum::checkers
