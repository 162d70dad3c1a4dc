#include "daemon/status/status_page.hpp"

#include <utility>

#include "daemon/api/health.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {
namespace {

Liveness liveness_of(const Reports &reports, std::string_view name) {
  const auto found = reports.processes.find(name);
  return found == reports.processes.end() ? Liveness{.silent = true} : found->second;
}

std::optional<double> age_of_reply(const Liveness &process, base::Instant now) {
  return process.answered ? std::optional{base::in_seconds(now - *process.answered)} : std::nullopt;
}

}  // namespace

StatusPage status_page(const Reports &reports, const PageContext &site) {
  const auto &parent = reports.parent;
  const auto main_process = liveness_of(reports, reports.processes.contains(vrrp_child) ? vrrp_child : parent_report);
  StatusPage page{.node = site.node,
                  .answered_ago = age_of_reply(main_process, site.now),
                  .reload = parent.reload,
                  .processes = parent.processes,
                  .daemon = parent.daemon,
                  .time = site.time};
  if (!liveness_of(reports, vrrp_child).silent) page.instances = reports.instances;
  if (!liveness_of(reports, checkers_child).silent) page.services = reports.services;
  for (auto &process : page.processes) {
    const auto liveness = liveness_of(reports, process.name);
    if (liveness.silent && process.started) process.silent_for = age_of_reply(liveness, site.now).value_or(1);
    const auto own = reports.problems.find(process.name);
    if (!liveness.silent && process.started && own != reports.problems.end() && !own->second.empty())
      process.problems = own->second;
  }
  if (liveness_of(reports, parent_report).silent)
    page.processes.push_back({.name = parent_report, .pid = parent.daemon.pid, .silent_for = 1});
  auto health = evaluate_health(page, site.time);
  page.health = health.level();
  page.live = health.live;
  page.ready = health.ready;
  page.problems = std::move(health.problems);
  return page;
}

}  // namespace sempervivum::daemon
