#include "checkers/engine/engine_service.hpp"

#include <ranges>

#include "base/format.hpp"
#include "checkers/plan/probe_name.hpp"

namespace sempervivum::checkers {
namespace {

/// "TCP_CHECK: Connection refused"
std::string failure_text(const Checker &check) {
  const auto name = probe_name(check.plan().probe).log;
  return check.failure().empty() ? std::string{name} : base::format("{}: {}", name, check.failure());
}

base::CheckFailure failure_of(const Checker &check) {
  if (std::holds_alternative<FileProbe>(check.plan().probe)) return {FailureKind::file};
  if (std::holds_alternative<BfdProbe>(check.plan().probe)) return {FailureKind::bfd};
  return check.last_outcome() ? check.last_outcome()->failure : base::CheckFailure{FailureKind::pending};
}

/// A check that cannot run gets no result, and `skipped` reports it.
std::optional<base::Unsettled> unsettled_of(const Checker &check, bool is_suspended) {
  if (!is_probed(check.plan().probe)) return std::nullopt;
  if (is_suspended) return base::Unsettled::suspended;
  if (check.skipped()) return std::nullopt;
  if (check.verdict().checked())
    return check.verdict().failures() > 0 ? std::optional{base::Unsettled::contradicted} : std::nullopt;
  return base::Unsettled::untried;
}

}  // namespace

ServiceStatus Engine::Service::status() const {
  auto status = virtual_server.status();
  for (auto [server, since] : std::views::zip(status.servers, changed_at)) server.since = since;
  for (const auto &check : checks) {
    auto &server = status.servers[check->id().server];
    if (!virtual_server.check_up(check->id()) && server.why.empty()) {
      server.why = failure_text(*check);
      server.failure = failure_of(*check);
    }
    if (const auto skipped = check->skipped(); skipped && !server.skipped) server.skipped = *skipped;
    // A failure says more than a result that is missing.
    const auto unsettled = unsettled_of(*check, suspended);
    if (unsettled && server.unsettled != base::Unsettled::contradicted) server.unsettled = unsettled;
  }
  return status;
}

Details Engine::details() const {
  Details details{plan_};
  for (const auto &service : services_) {
    auto &servers = details.services.emplace_back(service->virtual_server.details()).servers;
    for (const auto &check : service->checks) {
      auto &shown = servers[check->id().server].checks[check->id().check];
      const auto *bfd = std::get_if<BfdProbe>(&check->plan().probe);
      shown.enabled = !service->suspended;
      shown.has_run = check->verdict().checked() || service->virtual_server.assumption(check->id()).proven;
      if (!is_probed(check->plan().probe)) shown.has_run = bfd == nullptr || sessions_.contains(bfd->name);
      shown.failures = check->verdict().failures();
      shown.last = check->last_outcome();
    }
  }
  for (const auto &file : plan_->files) details.files.emplace(file.name, files_.number(file.name).value_or(0));
  return details;
}

Status Engine::status() const {
  Status status{.plan = plan_, .services = {}, .written = table_.settled_table(), .refused = table_.kernel_errors()};
  for (const auto &service : services_) {
    auto &added = status.services.emplace_back(service->status());
    for (std::size_t server = 0; !overrides_.all().empty() && server < added.servers.size(); ++server)
      if (const auto *entry = overrides_.find(service->plan().name, service->plan().servers[server].name()))
        added.servers[server].admin_override = *entry;
  }
  return status;
}

}  // namespace sempervivum::checkers
