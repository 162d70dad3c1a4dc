#include "checkers/plan/group_marks.hpp"

#include <algorithm>
#include <vector>

namespace sempervivum::checkers {
namespace {

std::string table_name(const std::optional<std::string> &given, const char *fallback) {
  return given && !given->empty() ? *given : fallback;
}

std::set<std::uint32_t> configured_marks(const Plan &plan) {
  std::set<std::uint32_t> marks;
  for (const auto &service : plan.services)
    for (const auto &entry : service.entries)
      if (entry.key.fwmark != 0) marks.insert(entry.key.fwmark);
  return marks;
}

/// The entries of a family differ only in that those for all ports are always persistent. One of these makes the whole
/// group persistent.
void replace_entries(ServicePlan &service, std::uint32_t mark) {
  const auto timeout = std::ranges::max(service.entries, {}, &netlink::IpvsService::timeout).timeout;
  std::vector<netlink::IpvsService> by_family;
  for (const auto &entry : service.entries) {
    const auto key = marked_service(entry.key.family, mark);
    if (std::ranges::contains(by_family, key, &netlink::IpvsService::key)) continue;
    auto &added = by_family.emplace_back(entry);
    added.key = key;
    added.timeout = timeout;
    if (timeout != 0) added.flags |= netlink::IpvsService::persistent;
  }
  service.entries = std::move(by_family);
}

/// IPVS prefers a mark to an address, so a mark for all ports would take the packets of the address's other services.
std::set<netlink::IpvsServiceKey> exempt_ports(const Plan &plan, const netlink::DestinationMarks &marks) {
  const auto has_mark = [&](const auto &key) { return !netlink::marks_in(marks, netlink::range_of(key)).empty(); };
  std::set<netlink::IpvsServiceKey> exempt;
  for (const auto &service : plan.services)
    for (const auto &entry : service.entries) {
      auto any_port = entry.key;
      any_port.port = 0;
      if (has_mark(any_port) && !has_mark(entry.key)) exempt.insert(entry.key);
    }
  return exempt;
}

}  // namespace

MarkSettings mark_settings(const parser::Config &config) {
  const auto &given = config.global.firewall;
  auto table = table_name(given.nftables_ipvs, "keepalived_ipvs");
  // The VRRP process replaces its table as a whole, so the two processes cannot share one.
  if (table == table_name(given.nftables, "keepalived")) table += "_ipvs";
  return {.enabled = given.nftables_ipvs.has_value(),
          .table = std::move(table),
          .priority = given.nftables_ipvs_priority.value_or(-1),
          .first_mark = given.nftables_ipvs_start_fwmark.value_or(1000),
          .counters = given.nftables_counters};
}

netlink::IpvsServiceKey marked_service(base::Family family, std::uint32_t mark) {
  return {.family = family, .fwmark = mark, .address = {}};
}

std::optional<GroupMarks::Use> GroupMarks::use_of(const parser::Config &config, const ServicePlan &service) {
  if (service.marked.empty()) return std::nullopt;
  return Use{config.virtual_servers[service.given].service.group, service.marked.front().protocol};
}

// An address that two groups share has the mark of the first.
void GroupMarks::adopt(const parser::Config &config, const Plan &plan, const netlink::DestinationMarks &found) {
  std::set<std::uint32_t> taken;
  for (const auto &service : plan.services) {
    const auto use = use_of(config, service);
    if (!use) continue;
    for (const auto &range : service.marked)
      for (const auto &[destination, mark] : netlink::marks_in(found, range))
        if (!marks_.contains(*use) && taken.insert(mark).second) marks_.emplace(*use, mark);
  }
  for (const auto &[destination, mark] : found) last_ = std::max(last_, mark);
}

std::uint32_t GroupMarks::take_next(std::uint32_t first, const std::set<std::uint32_t> &taken) {
  last_ = last_ == 0 ? first : last_ + 1;
  while (last_ == 0 || taken.contains(last_)) ++last_;
  return last_;
}

netlink::MarkRules GroupMarks::apply(const parser::Config &config, Plan &plan) {
  const auto settings = mark_settings(config);
  netlink::MarkRules rules{settings.table, settings.priority, settings.counters};
  // A mark that the file names belongs to that service.
  auto taken = configured_marks(plan);
  auto before = std::exchange(marks_, {});
  std::erase_if(before, [&](const auto &entry) { return !taken.insert(entry.second).second; });
  for (auto &service : plan.services) {
    const auto use = use_of(config, service);
    if (!use) continue;
    auto &mark = marks_[*use];
    if (mark == 0) mark = before.contains(*use) ? before.at(*use) : take_next(settings.first_mark, taken);
    replace_entries(service, mark);
    for (const auto &range : service.marked) netlink::add_mark(rules.marks, range, mark);
  }
  rules.exempt = exempt_ports(plan, rules.marks);
  return rules;
}

}  // namespace sempervivum::checkers
