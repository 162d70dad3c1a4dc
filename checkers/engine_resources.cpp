// What the checks of an Engine need from the host, and what a shortage keeps from them.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/shortage.hpp"
#include "checkers/engine_service.hpp"
#include "checkers/plan/probe_name.hpp"

namespace sempervivum::checkers {
namespace {

bool pings(const Plan &plan) {
  const auto is_ping = [](const CheckPlan &check) { return std::holds_alternative<PingProbe>(check.probe); };
  return std::ranges::any_of(plan.services, [&](const ServicePlan &service) {
    return std::ranges::any_of(service.servers,
                               [&](const ServerPlan &server) { return std::ranges::any_of(server.checks, is_ping); });
  });
}

}  // namespace

void Engine::configure_tls() {
  if (const auto configured = tls_.configure(plan_->tls); !configured)
    report_setup_failure(configured.error(), tls_.lacks_resources());
}

void Engine::update_ping_permission() {
  if (!pings(*plan_)) return may_ping_.reset();
  if (may_ping_) return;
  auto permission = PingPermission::get();
  if (!permission)
    return report_setup_failure("PING_CHECK: cannot " + permission.error().message(),
                                base::is_shortage(permission.error().code));
  may_ping_.emplace(std::move(*permission));
  for (const auto &service : services_)
    for (const auto &check : service->checks) check->repeat_untried();
}

void Engine::report_setup_failure(const std::string &text, bool is_shortage) {
  if (setup_errors_.insert(text).second) world_.log.error("{}", text);
  if (is_shortage) setup_retry_.schedule();
}

void Engine::repeat_setup() {
  if (tls_.lacks_resources()) configure_tls();
  update_ping_permission();
  if (stage_ == Stage::checking) follow_addresses();
  if (!setup_retry_.is_pending()) setup_retry_.reset();
}

std::vector<std::string> Engine::shortages() const {
  struct Affected {
    std::string first_server;
    std::size_t count = 0;
  };
  std::map<std::pair<std::string, std::string>, Affected> by_cause;
  for (const auto &service : services_)
    for (const auto &check : service->checks) {
      if (check->shortage().empty()) continue;
      auto &affected = by_cause[{std::string{probe_name(check->plan().probe).log}, std::string{check->shortage()}}];
      if (affected.count++ == 0) affected.first_server = service->server_of(*check).name();
    }
  auto texts = scripts_.shortages();
  for (const auto &[cause, affected] : by_cause) {
    const auto more = affected.count > 1 ? fmt::format(" and {} more", affected.count - 1) : std::string{};
    texts.push_back(fmt::format("{} of {}{} cannot run: {}", cause.first, affected.first_server, more, cause.second));
  }
  return texts;
}

}  // namespace sempervivum::checkers
