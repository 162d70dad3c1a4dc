#include "daemon/status/metrics.hpp"

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

namespace sempervivum::daemon {
namespace {

using vrrp::InstanceStatus;
using vrrp::Statistics;
using Label = std::pair<std::string_view, std::string_view>;
/// The value of a sample; a sample without one is left out.
using Sample = std::optional<double>;

struct Statistic {
  std::string_view name;
  std::uint64_t Statistics::*value;
};

constexpr std::array statistics{
    Statistic{"advertisements_received_total", &Statistics::advert_rcvd},
    Statistic{"advertisements_sent_total", &Statistics::advert_sent},
    Statistic{"become_master_total", &Statistics::become_master},
    Statistic{"release_master_total", &Statistics::release_master},
    Statistic{"priority_zero_received_total", &Statistics::pri_zero_rcvd},
    Statistic{"priority_zero_sent_total", &Statistics::pri_zero_sent},
    Statistic{"packet_length_errors_total", &Statistics::packet_len_err},
    Statistic{"advertisements_interval_errors_total", &Statistics::advert_interval_err},
    Statistic{"ip_ttl_errors_total", &Statistics::ip_ttl_err},
    Statistic{"invalid_type_received_total", &Statistics::invalid_type_rcvd},
    Statistic{"address_list_errors_total", &Statistics::addr_list_err},
    Statistic{"authentication_invalid_total", &Statistics::invalid_authtype},
    Statistic{"authentication_mismatch_total", &Statistics::authtype_mismatch},
    Statistic{"authentication_failure_total", &Statistics::auth_failure},
};

struct Metric {
  std::string_view name;
  std::string_view type;
  Sample (*value)(const InstanceStatus &instance);
};

constexpr std::array instance_metrics{
    Metric{"gratuitous_arp_delay_total", "counter", [](const InstanceStatus &one) -> Sample { return one.garp_delay; }},
    Metric{"vrrp_master", "gauge", [](const InstanceStatus &one) -> Sample { return one.is_master(); }},
    Metric{"vrrp_priority", "gauge",
           [](const InstanceStatus &one) -> Sample { return one.priority.effective.value(); }},
    Metric{"vrrp_last_transition_timestamp_seconds", "gauge",
           [](const InstanceStatus &one) -> Sample { return one.since; }},
    Metric{"vrrp_maintenance", "gauge",
           [](const InstanceStatus &one) -> Sample { return one.maintenance.has_value(); }},
    Metric{"near_failovers_total", "counter",
           [](const InstanceStatus &one) -> Sample { return one.counters.near_failovers; }},
    Metric{"second_masters_total", "counter",
           [](const InstanceStatus &one) -> Sample { return one.counters.second_masters; }},
    Metric{"worst_lag_seconds", "gauge", [](const InstanceStatus &one) -> Sample { return one.counters.worst_lag; }},
};

struct ServerMetric {
  std::string_view name;
  std::string_view type;
  Omittable<std::uint64_t> ServerReport::*value;
};

constexpr std::array server_metrics{
    ServerMetric{"lvs_server_active_connections", "gauge", &ServerReport::active},
    ServerMetric{"lvs_server_connections_total", "counter", &ServerReport::connections},
    ServerMetric{"lvs_server_received_packets_total", "counter", &ServerReport::received_packets},
    ServerMetric{"lvs_server_sent_packets_total", "counter", &ServerReport::sent_packets},
    ServerMetric{"lvs_server_received_bytes_total", "counter", &ServerReport::received_bytes},
    ServerMetric{"lvs_server_sent_bytes_total", "counter", &ServerReport::sent_bytes},
};

std::string escaped(std::string_view value) {
  std::string text;
  for (const char one : value) {
    if (one == '\\' || one == '"') text += '\\';
    text += one == '\n' ? std::string{"\\n"} : std::string{one};
  }
  return text;
}

class Text {
 public:
  /// All samples of a name stand together, behind its type.
  void begin(std::string_view name, std::string_view type) {
    name_ = fmt::format("keepalived_{}", name);
    text_ += fmt::format("# TYPE {} {}\n", name_, type);
  }
  void add(Sample value, std::initializer_list<Label> labels = {}) {
    if (!value) return;
    std::string all;
    for (const auto &[key, label] : labels)
      all += fmt::format("{}{}=\"{}\"", all.empty() ? "" : ",", key, escaped(label));
    text_ += fmt::format("{}{} {}\n", name_, all.empty() ? "" : "{" + all + "}", *value);
  }
  std::string take() { return std::move(text_); }

 private:
  std::string text_;
  std::string name_;
};

std::string vrid_label(const InstanceStatus &instance) { return std::to_string(instance.vrid.value()); }

void add_sample(Text &text, const InstanceStatus &instance, Sample value) {
  text.add(value, {{"iname", instance.name}, {"intf", instance.interface}, {"vrid", vrid_label(instance)}});
}

/// A row for each address; without any, one that names none.
void write_states(Text &text, const StatusPage &page, std::string_view metric, bool excluded) {
  text.begin(metric, "gauge");
  for (const auto &instance : page.instances) {
    // vrrp::State has keepalived's numbers.
    const auto add = [&](std::string_view interface, std::string_view address) {
      text.add(
          static_cast<int>(instance.state),
          {{"iname", instance.name}, {"intf", interface}, {"vrid", vrid_label(instance)}, {"ip_address", address}});
    };
    if (instance.addresses.empty() && !excluded) add(instance.interface, "");
    for (const auto &vip : instance.addresses)
      if (vip.excluded == excluded) add(vip.interface, vip.address.to_string());
  }
}

void write_instances(Text &text, const StatusPage &page) {
  for (const auto &metric : statistics) {
    text.begin(metric.name, "counter");
    for (const auto &instance : page.instances) add_sample(text, instance, instance.statistics.*metric.value);
  }
  for (const auto &metric : instance_metrics) {
    text.begin(metric.name, metric.type);
    for (const auto &instance : page.instances) add_sample(text, instance, metric.value(instance));
  }
}

void write_rejected(Text &text, const StatusPage &page) {
  text.begin("adverts_rejected_total", "counter");
  for (const auto &one : page.instances)
    for (const auto &[reason, count] : one.counters.rejected)
      text.add(
          count,
          {{"iname", one.name}, {"intf", one.interface}, {"vrid", vrid_label(one)}, {"reason", enum_name(reason)}});
}

/// Each script once, whoever tracks it.
void write_scripts(Text &text, const StatusPage &page, std::string_view metric,
                   bool (*value)(const vrrp::TrackerStatus &script)) {
  text.begin(metric, "gauge");
  std::set<std::string_view> written;
  for (const auto &instance : page.instances)
    for (const auto &tracker : instance.tracked)
      if (tracker.kind == vrrp::TrackerKind::script && written.insert(tracker.name).second)
        text.add(value(tracker), {{"name", tracker.name}});
}

void write_servers(Text &text, const StatusPage &page) {
  if (page.services.empty()) return;
  const auto write = [&](std::string_view metric, std::string_view type, auto value) {
    text.begin(metric, type);
    for (const auto &service : page.services)
      for (const auto &server : service.servers)
        text.add(value(server), {{"service", service.service}, {"server", server.server}});
  };
  write("lvs_server_up", "gauge", [](const ServerReport &server) { return server.state != ServerState::down; });
  write("lvs_server_weight", "gauge", [](const ServerReport &server) { return server.weight; });
  for (const auto &metric : server_metrics)
    write(metric.name, metric.type,
          [&](const ServerReport &server) -> std::optional<std::uint64_t> { return server.*metric.value; });
}

}  // namespace

std::string metrics_text(const StatusPage &page) {
  Text text;
  text.begin("up", "gauge");
  text.add(page.live);
  write_states(text, page, "vrrp_state", false);
  write_states(text, page, "vrrp_excluded_state", true);
  write_instances(text, page);
  write_rejected(text, page);
  write_scripts(text, page, "script_status", [](const auto &script) { return script.ok.value_or(false); });
  write_scripts(text, page, "script_state", [](const auto &script) { return script.running; });
  write_servers(text, page);
  text.begin("config_last_reload_successful", "gauge");
  text.add(page.reload.ok.value_or(false));
  text.begin("config_last_reload_success_timestamp_seconds", "gauge");
  text.add(page.reload.succeeded_at);
  text.begin("build_info", "gauge");
  text.add(1, {{"version", page.daemon.version.value_or("")}});
  return text.take();
}

std::string metrics_of_nobody() {
  Text text;
  text.begin("up", "gauge");
  text.add(0);
  return text.take();
}

}  // namespace sempervivum::daemon
