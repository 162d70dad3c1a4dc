#include "daemon/checkers_reporter.hpp"

#include <fmt/format.h>

#include <utility>

#include "checkers/plan/names.hpp"
#include "checkers/plan/server_choice.hpp"
#include "daemon/host/ipvs_access.hpp"
#include "netlink/ipvs_reader.hpp"
#include "parser/json.hpp"

namespace sempervivum::daemon {
namespace {

using parser::JsonWriter;

bool is_off(const checkers::ServerStatus &server) {
  return server.order && server.order->state == checkers::AdminState::off;
}

std::int32_t weight_of(const checkers::ServerStatus &server) { return server.order ? 0 : server.weight; }

/// One that is up with weight 0 gets no new connections.
std::string_view state_of(const checkers::ServerStatus &server) {
  if (is_off(server)) return "off";
  if (!server.alive) return "down";
  return weight_of(server) == 0 ? "drain" : "up";
}

void write(JsonWriter &json, const checkers::ServerOrder &order) {
  json.key("order").begin_object().member("state", checkers::to_word(order.state)).member("by", order.by);
  json.key("at").raw(fmt::format("{:.3f}", order.at)).end_object();
}

/// "keepalivedctl, root (login anna); TCP_CHECK: Connection refused"
std::string why_of(const checkers::ServerStatus &server) {
  if (!server.order) return server.why;
  return fmt::format("keepalivedctl, {}{}{}", server.order->by, server.why.empty() ? "" : "; ", server.why);
}

void put(JsonWriter &json, std::string_view key, std::uint64_t count) {
  json.member(key, static_cast<std::int64_t>(count));
}

/// As people write it; of a group or mark its name.
std::string title(const checkers::ServicePlan &plan) {
  if (plan.is_group || plan.entries.empty() || plan.entries.front().key.fwmark != 0) return plan.name;
  const auto &key = plan.entries.front().key;
  return checkers::written(key.address, key.port);
}

void put_time(JsonWriter &json, std::string_view key, std::optional<base::Instant> at) {
  const auto ago = base::in_seconds(base::Clock::now() - at.value_or(base::Instant{}));
  json.key(key).raw(at ? fmt::format("{:.3f}", base::seconds_since_1970() - ago) : "null");
}

void write_plan(JsonWriter &json, const checkers::ServicePlan &plan) {
  json.member("title", title(plan)).member("needs", plan.quorum);
  if (plan.entries.empty()) return;
  json.member("scheduler", plan.entries.front().scheduler);
  if (!plan.servers.empty()) json.member("protocol", checkers::protocol_word(plan.servers.front().protocol));
}

void write(JsonWriter &json, const checkers::ServicePlan &plan, const checkers::ServiceStatus &status,
           const IpvsFigures *figures) {
  json.begin_object().member("service", plan.name).key("quorum").boolean(status.quorum).key("servers").begin_array();
  for (std::size_t at = 0; at < status.servers.size() && at < plan.servers.size(); ++at) {
    const auto &server = status.servers[at];
    json.begin_object().member("server", plan.servers[at].name()).member("state", state_of(server));
    json.member("weight", weight_of(server)).member("failed_checks", server.failed);
    if (figures != nullptr) {
      const auto counted = figures->of(plan, plan.servers[at].destination);
      put(json, "active", counted.active);
      put(json, "connections", counted.statistics.connections);
      put(json, "received_packets", counted.statistics.packets_in);
      put(json, "sent_packets", counted.statistics.packets_out);
      put(json, "received_bytes", counted.statistics.bytes_in);
      put(json, "sent_bytes", counted.statistics.bytes_out);
    }
    json.member("title",
                checkers::written(plan.servers[at].destination.key.address, plan.servers[at].destination.key.port));
    if (server.order)
      json.key("since").raw(fmt::format("{:.3f}", server.order->at));
    else
      put_time(json, "since", server.since);
    json.member("why", why_of(server));
    if (server.order) write(json, *server.order);
    json.end_object();
  }
  json.end_array();
  write_plan(json, plan);
  json.end_object();
}

std::string to_json(const checkers::Status &status, IpvsFigures *figures) {
  if (figures != nullptr) figures->refresh(base::Clock::now(), base::Duration::zero(), base::Duration::zero());
  JsonWriter json;
  json.begin_array();
  for (std::size_t at = 0; at < status.services.size(); ++at)
    write(json, status.plan->services[at], status.services[at], figures);
  json.end_array();
  return json.take();
}

}  // namespace

void CheckersReporter::report(const parser::Config &config, checkers::Status status, const ReportTo &to) {
  if (!figures_) {
    auto reader = open_for_ipvs(config, netlink::IpvsReader::open);
    if (reader) figures_ = std::make_shared<IpvsFigures>(std::move(*reader));
  }
  writer_ = std::make_unique<event::SideThread>();
  const auto begun = writer_->begin([status = std::make_shared<const checkers::Status>(std::move(status)),
                                     figures = figures_, to] { to(to_json(*status, figures.get())); });
  if (begun) return;
  writer_.reset();
  to({});
}

}  // namespace sempervivum::daemon
