// The notifications of a virtual server: log lines, scripts, FIFOs, mails and SNMP traps.
#include <algorithm>

#include "checkers/plan/messages.hpp"
#include "checkers/plan/probe_name.hpp"
#include "checkers/virtual_server.hpp"

namespace sempervivum::checkers {
namespace {

void run(Effects &effects, const std::string &subject, const base::Rare<base::Command> &command) {
  if (command) effects.emplace_back(RunScript{subject, *command});
}

constexpr std::string_view up_word(bool up) { return up ? "UP" : "DOWN"; }

std::string script_subject(const ServicePlan &service, const std::string &server) {
  return service.name + ' ' + server;
}

}  // namespace

bool has_script(const ServicePlan &service, const RunScript &script) {
  if (!script.subject.starts_with(service.name)) return false;
  const auto is_it = [&](const base::Rare<base::Command> &command) { return command && *command == script.command; };
  if (script.subject == service.name) return is_it(service.quorum_up) || is_it(service.quorum_down);
  return std::ranges::any_of(service.servers, [&](const ServerPlan &server) {
    return (is_it(server.notify_up) || is_it(server.notify_down)) &&
           script.subject == script_subject(service, server.name());
  });
}

void VirtualServer::report_server_removed(const ServerPlan &server, bool alive, Effects &effects) const {
  log(effects, messages::server_gone, server.name());
  log(effects, messages::removing_service, server.name(), plan_->name);
  if (alive) notify_server(server, false, effects);
}

void VirtualServer::confirm(CheckId id, Effects &effects) const {
  notify_server(plan_->servers[id.server], servers_[id.server].alive, effects);
}

void VirtualServer::report_server_change(std::size_t index, Effects &effects) const {
  const auto &server = plan_->servers[index];
  const bool alive = servers_[index].alive;
  const auto coming = server.inhibit ? messages::enabling_service : messages::adding_service;
  const auto going = server.inhibit ? messages::disabling_service : messages::removing_service;
  log(effects, fmt::runtime(alive ? coming : going), server.name(), plan_->name);
  notify_server(server, alive, effects);
}

void VirtualServer::notify_server(const ServerPlan &server, bool up, Effects &effects) const {
  announce_server(server, up, effects);
  report_state_change(static_cast<std::size_t>(&server - plan_->servers.data()), up, false, effects);
}

void VirtualServer::announce_server(const ServerPlan &server, bool up, Effects &effects) const {
  const auto name = server.name();
  run(effects, script_subject(*plan_, name), up ? server.notify_up : server.notify_down);
  effects.emplace_back(WriteLine{fmt::format("RS {} {} {}", name, plan_->name, up_word(up))});
}

void VirtualServer::mail_check_change(CheckId id, bool up, Effects &effects) const {
  const auto &server = plan_->servers[id.server];
  const bool last = failed_checks(id.server) == (up ? 0 : 1);
  if (!server.smtp_alert || (settings_.no_checker_mails && !last)) return;
  const auto name = probe_name(server.checks[id.check].probe).mail;
  effects.emplace_back(
      SendMail{{fmt::format(messages::server_subject, server.name(), plan_->name, up_word(up)),
                fmt::format(fmt::runtime(up ? messages::check_body_up : messages::check_body_down), name)}});
}

void VirtualServer::report_state_change(std::optional<std::size_t> server, bool up, bool stopping,
                                        Effects &effects) const {
  effects.emplace_back(ReportStateChange{plan_, server, up, stopping, servers_up_});
}

void VirtualServer::log_sorry_added(Effects &effects) const {
  const auto &sorry = *plan_->sorry;
  log(effects, fmt::runtime(sorry.inhibit ? messages::enabling_sorry : messages::adding_sorry), sorry.name,
      plan_->name);
  log(effects, messages::removing_alive, plan_->name);
}

void VirtualServer::log_sorry_removed(Effects &effects) const {
  const auto &sorry = *plan_->sorry;
  log(effects, fmt::runtime(sorry.inhibit ? messages::disabling_sorry : messages::removing_sorry), sorry.name,
      plan_->name);
  log(effects, messages::adding_alive, plan_->name);
}

void VirtualServer::notify_quorum(bool up, Occasion occasion, Effects &effects) const {
  announce_quorum(up, occasion, effects);
  report_state_change(std::nullopt, up, false, effects);
}

void VirtualServer::announce_quorum(bool up, Occasion occasion, Effects &effects) const {
  run(effects, plan_->name, up ? plan_->quorum_up : plan_->quorum_down);
  effects.emplace_back(WriteLine{fmt::format("VS {} {}", plan_->name, up_word(up))});
  if (!plan_->smtp_alert) return;
  effects.emplace_back(
      SendMail{{fmt::format(messages::quorum_subject, plan_->name, up_word(up)), quorum_mail_body(up, occasion)}});
}

// keepalived writes "+" and "<=" whichever way the quorum went, and the level that it compared the weight with.
std::string VirtualServer::quorum_mail_body(bool up, Occasion occasion) const {
  if (occasion == Occasion::shutdown) return std::string{messages::shutdown_body};
  const bool starting = occasion == Occasion::start;
  const auto at_start = up ? messages::quorum_starts_up : messages::quorum_starts_down;
  const auto at_change = up ? messages::quorum_gained : messages::quorum_lost;
  return fmt::format(messages::quorum_body, starting ? at_start : at_change, plan_->quorum, plan_->hysteresis,
                     up || starting ? gain_level() : loss_level(), live_weight());
}

void VirtualServer::stop(bool keeps_table, Effects &effects) {
  const bool announces = plan_->omega && !keeps_table;
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = plan_->servers[index];
    const bool alive = servers_[index].alive;
    log(effects, messages::shutting_down, server.inhibit && !alive ? messages::inhibited : "", server.name(),
        plan_->name);
    if (!alive) continue;
    set_alive(servers_[index], false);
    if (announces) announce_server(server, false, effects);
    report_state_change(index, false, true, effects);
  }
  if (!quorum_) return;
  if (announces) announce_quorum(false, Occasion::shutdown, effects);
  report_state_change(std::nullopt, false, true, effects);
}

void VirtualServer::remove(Effects &effects) {
  for (std::size_t index = 0; index < servers_.size(); ++index) {
    const auto &server = plan_->servers[index];
    log(effects, messages::removing_service, server.name(), plan_->name);
    if (servers_[index].alive) notify_server(server, false, effects);
  }
  if (quorum_) notify_quorum(false, Occasion::change, effects);
  log(effects, messages::removing_virtual_server, plan_->name);
}

}  // namespace sempervivum::checkers
