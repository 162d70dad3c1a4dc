#include "daemon/api/routes.hpp"

#include <algorithm>
#include <array>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "base/text.hpp"
#include "daemon/api/health.hpp"
#include "daemon/api/metrics.hpp"

namespace sempervivum::daemon {
namespace {

constexpr unsigned unavailable = 503;

HttpAnswer probe(const StatusPage &page, bool healthy) {
  return {healthy ? 200U : unavailable, base::for_terminal(headline(page)) + "\n"};
}

HttpAnswer whole_page(const StatusPage &page, std::string_view) {
  return {200, record::to_json(page), "application/json"};
}

HttpAnswer master(const StatusPage &page, std::string_view name) {
  const auto state = state_of(page, name);
  if (!page.live) return {unavailable, headline(page) + "\n"};
  if (!state) return {404, base::format("no such instance, sync group or address: {}\n", base::for_terminal(name))};
  return {state == vrrp::State::master ? 200U : unavailable, base::format("{}\n", to_string(*state))};
}

HttpAnswer metrics(const StatusPage &page, std::string_view) { return {200, metrics_text(page), metrics_type}; }
HttpAnswer live(const StatusPage &page, std::string_view) { return probe(page, page.live); }
HttpAnswer ready(const StatusPage &page, std::string_view) { return probe(page, page.ready); }

/// Describes a node that has instances, no problem, and is master of none.
std::string standby_summary(const StatusPage &page) {
  if (!page.ready) return "waiting for the election of a master";
  const auto standby = std::ranges::find_if(page.instances, &vrrp::InstanceStatus::is_sound_standby);
  if (standby != page.instances.end()) return standby->name + " is a standby, and hears a master";
  if (page.instances.size() == 1)
    return base::format("{} is backup and ready to take over", page.instances.front().name);
  return base::format("all {} instances are backup and ready to take over", page.instances.size());
}

constexpr std::array table{
    Route{status_path, whole_page},    // Everything, as JSON.
    Route{"/metrics", metrics, true},  // The same for Prometheus.
    Route{"/livez", live, true},       // 200 unless a process hangs.
    Route{"/readyz", ready, true},     // 200 if the node serves or could take over.
    Route{"/master/", master, true},   // 200 if this node is master of an instance or VIP, else 503.
};

std::string_view without_query(std::string_view target) { return target.substr(0, target.find('?')); }

/// A percent sign without two hexadecimal digits after it stands for itself.
std::string percent_decoded(std::string_view text) {
  std::string decoded;
  while (!text.empty()) {
    const bool may_be_escape = text.front() == '%' && text.size() >= 3;
    const auto byte = may_be_escape ? base::parse_number<unsigned char>(text.substr(1, 2), 16) : std::nullopt;
    decoded += byte ? static_cast<char>(*byte) : text.front();
    text.remove_prefix(byte ? 3 : 1);
  }
  return decoded;
}

}  // namespace

const Route *find_route(std::string_view target) {
  const auto path = without_query(target);
  const auto *found = std::ranges::find_if(table, [&](const Route &route) {
    if (!route.path.ends_with('/')) return path == route.path;
    return path.starts_with(route.path) && path.size() > route.path.size();
  });
  return found == table.end() ? nullptr : found;
}

HttpAnswer answer(const StatusPage &page, std::string_view target) {
  const auto *route = find_route(target);
  if (route == nullptr) return {404, "there is no such page\n"};
  return route->answer(page, percent_decoded(without_query(target).substr(route->path.size())));
}

std::string headline(const StatusPage &page) {
  std::string level{to_string(page.health)};
  if (!page.problems.empty()) {
    const auto more = page.problems.size() > 1 ? base::format(", and {} more", page.problems.size() - 1) : "";
    return base::format("{}, {}{}", level, page.problems.front().text, more);
  }
  if (page.daemon.stopping) return level + ", keepalived is stopping";
  const auto &instances = page.instances;
  if (instances.empty()) return level;
  const auto deferring =
      std::ranges::find_if(instances, [](const auto &one) { return one.defers_preemption.has_value(); });
  if (deferring != instances.end()) return base::format("{}, {}", level, no_preemption_text(*deferring));
  const auto masters = std::ranges::count_if(instances, &vrrp::InstanceStatus::is_master);
  if (masters == 0) return base::format("{}, {}", level, standby_summary(page));
  return base::format("{}, {} of {} instances {} master", level, masters, instances.size(),
                      masters == 1 ? "is" : "are");
}

bool has_address(const vrrp::InstanceStatus &instance, std::string_view wanted) {
  const auto address = vrrp::Cidr::parse(wanted);
  const bool has_prefix = wanted.contains('/');
  return address && std::ranges::any_of(instance.addresses, [&](const vrrp::AddressStatus &vip) {
           return vip.address.ip == address->ip && (!has_prefix || vip.address.prefix == address->prefix);
         });
}

std::optional<vrrp::State> state_of(const StatusPage &page, std::string_view name) {
  for (const auto &instance : page.instances)
    if (instance.name == name) return instance.state;
  for (const auto &instance : page.instances)
    if (instance.group == name || has_address(instance, name)) return instance.state;
  return std::nullopt;
}

}  // namespace sempervivum::daemon
