// The inputs of an Engine: tracked files, local addresses, BFD sessions and operator commands.

#include <algorithm>

#include "base/format.hpp"
#include "base/shortage.hpp"
#include "checkers/engine/engine_service.hpp"
#include "checkers/plan/messages.hpp"

namespace sempervivum::checkers {
namespace {

std::string drain_refusal(const ServicePlan &service, const std::string &server) {
  const auto &scheduler = service.entries.front().scheduler;
  const auto fallback =
      scheduler == "dh" ? "" : base::format("add {}-fallback to the virtual_server and reload, ", scheduler);
  return base::format(
      "the scheduler {} of {} would refuse the clients of {} while it drains; {}use 'server off' without --wait, or "
      "use "
      "--force to proceed anyway",
      scheduler, service.name, server, fallback);
}

}  // namespace

/// A file that cannot be tracked has no effect on its servers.
FileEffect Engine::effect_of(const FileProbe &probe) const {
  const auto number = files_.number(probe.name);
  return number ? file_effect(*number, probe.weight) : FileEffect{};
}

// A server that is known to be down must not enter the table or count for the quorum, even briefly.
void Engine::preset_verdicts(VirtualServer &virtual_server) const {
  const auto &servers = virtual_server.plan().servers;
  for (std::size_t server = 0; server < servers.size(); ++server)
    for (std::size_t check = 0; check < servers[server].checks.size(); ++check) {
      const auto &probe = servers[server].checks[check].probe;
      if (const auto *bfd = std::get_if<BfdProbe>(&probe)) {
        const auto session = sessions_.find(bfd->name);
        if (session != sessions_.end()) virtual_server.preset({server, check}, session->second, {});
      } else if (const auto *file = std::get_if<FileProbe>(&probe)) {
        const auto effect = effect_of(*file);
        if (effect.up) continue;
        dependencies_.log.info(messages::file_down, servers[server].name(), file->name);
        virtual_server.preset({server, check}, false, {effect.contribution});
      }
    }
}

/// Applies the file values and BFD states that arrived before the checks existed.
void Engine::apply_known_verdicts() {
  for (const auto &file : plan_->files) on_file_changed(file.name);
  for (const auto &[session, up] : sessions_) apply_session(session, up);
}

void Engine::on_file_changed(const std::string &name) {
  for (const auto &service : services_)
    for (const auto &check : service->checks) {
      const auto *probe = std::get_if<FileProbe>(&check->plan().probe);
      if (probe == nullptr || probe->name != name) continue;
      const auto effect = effect_of(*probe);
      if (service->virtual_server.check_up(check->id()) != effect.up)
        dependencies_.log.info(base::runtime(effect.up ? messages::file_up : messages::file_down),
                               service->server_of(*check).name(), name);
      change(*service, check->id(), effect.up);
      set_contribution(*service, check->id(), {effect.contribution});
    }
}

void Engine::follow_addresses() {
  const bool wanted = std::ranges::any_of(services_, [](const auto &service) { return service->plan().ha_suspend; });
  if (!wanted) return host_.reset();
  if (!host_) {
    auto opened = netlink::Monitor::open(dependencies_.loop);
    if (!opened)
      return report_setup_failure("ha_suspend: cannot monitor addresses: " + opened.error().message(),
                                  base::is_shortage(opened.error().code));
    host_.emplace(std::move(*opened));
    host_changes_ = host_->observe([this](const netlink::Change &change) {
      if (netlink::is_about_addresses(change)) review_local_addresses();
    });
  }
  review_local_addresses();
}

void Engine::review_local_addresses() {
  for (const auto &service : services_)
    if (service->plan().ha_suspend) review_local_addresses(*service);
}

void Engine::review_local_addresses(Service &service) {
  const bool here = netlink::has_address_in(host_->link_cache(), service.plan().addresses());
  if (here != service.suspended) return;
  service.suspended = !here;
  for (const auto &check : service.checks) {
    const auto name = service.server_of(*check).name();
    if (here) dependencies_.log.info(messages::activating, name, service.plan().name);
    if (!here) dependencies_.log.info(messages::suspending, name, service.plan().name);
    if (here) check->start(random_delay(check->plan().warmup));
    if (!here) check->suspend();
  }
}

void Engine::on_bfd_state(std::string_view session, bool up) {
  sessions_.insert_or_assign(std::string{session}, up);
  apply_session(session, up);
}

void Engine::apply_session(std::string_view session, bool up) {
  for (const auto &service : services_)
    for (const auto &check : service->checks) {
      const auto *probe = std::get_if<BfdProbe>(&check->plan().probe);
      if (probe == nullptr || probe->name != session || service->virtual_server.check_up(check->id()) == up) continue;
      dependencies_.log.info(messages::bfd_check, session, service->server_of(*check).name(), up ? "UP" : "DOWN");
      change(*service, check->id(), up);
    }
}

void Engine::restore_overrides(VirtualServer &virtual_server) const {
  const auto &plan = virtual_server.plan();
  for (const auto &entry : overrides_.all())
    for (std::size_t server = 0; entry.service == plan.name && server < plan.servers.size(); ++server)
      if (plan.servers[server].name() == entry.server) virtual_server.restore_override(server, entry.state);
}

std::expected<Engine::OverrideResult, Engine::Refusal> Engine::execute(const RealServerOverride &requested,
                                                                       bool forced) {
  const auto location = find_server(*plan_, requested.service, requested.server);
  if (!location) return std::unexpected(Refusal{true, location.error()});
  auto &service = *services_[location->service];
  auto resolved = requested;
  resolved.service = service.plan().name;
  resolved.server = service.plan().servers[location->server].name();
  const bool takes_away = requested.state != AdminState::ready;
  if (takes_away && !forced && service.virtual_server.depends_on(location->server))
    return std::unexpected(
        Refusal{false, base::format("{} would lose its quorum without {}; use --force to proceed anyway",
                                    resolved.service, resolved.server)});
  const auto *before = overrides_.find(resolved.service, resolved.server);
  // A repeated command keeps the author and time of the first.
  const bool changes = (before == nullptr ? AdminState::ready : before->state) != requested.state;
  if (changes && requested.state == AdminState::drain && !forced &&
      service.virtual_server.refuses_clients_at_weight_0())
    return std::unexpected(Refusal{false, drain_refusal(service.plan(), resolved.server)});
  Effects effects;
  if (changes) {
    log(effects, "Service {} of VS {}: set to {} by {}", resolved.server, resolved.service, to_string(requested.state),
        requested.by);
    service.virtual_server.set_state(location->server, requested.state, effects);
    overrides_.take(std::move(resolved));
    mark(service);
  }
  enforce_server(service, location->server);
  apply_effects(effects);
  return OverrideResult{*location, changes};
}

void Engine::enforce_server(const Service &service, std::size_t server) {
  if (stage_ == Stage::stopped) return;
  update_marked();
  const auto &destination = service.plan().servers[server].destination;
  TableScope scope;
  for (const auto &entry : service.plan().entries)
    scope[entry.key].widen(destination_for(destination, entry.key).key, ServerExtent::presence);
  table_.enforce(scope);
}

}  // namespace sempervivum::checkers
