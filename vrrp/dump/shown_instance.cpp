#include "vrrp/dump/shown_instance.hpp"

#include <algorithm>
#include <set>

#include "parser/model/defaults.hpp"
#include "vrrp/dump/dump_text.hpp"

namespace sempervivum::vrrp {
namespace {

bool is_filtered(const FirewallPlan &firewall, const base::IpAddress &address) {
  return std::ranges::any_of(firewall.vips, [&](const auto &entry) { return entry.first.second.address == address; });
}

}  // namespace

// An instance that a reload removes can run for a moment longer than its configuration is kept.
const parser::VrrpInstance &settings_of(const DumpView &view, const InstanceDriver &instance) {
  static const parser::VrrpInstance removed;
  const auto at = view.settings.find(instance.plan().name);
  return at == view.settings.end() ? removed : *at->second;
}

const VirtualLinkPlan *own_link(const DumpView &view, const Instance &instance) {
  const auto &settings = settings_of(view, instance);
  if (!settings.use_vmac && !settings.use_ipvlan) return nullptr;
  const auto at = std::ranges::find(view.plan.links, instance.plan().name, &VirtualLinkPlan::owner);
  return at == view.plan.links.end() ? nullptr : &*at;
}

std::string shown_interface(const DumpView &view, const Instance &instance) {
  const auto *link = own_link(view, instance);
  return link != nullptr ? link->name : instance.plan().interface.text();
}

const netlink::Link *lower_link(const DumpView &view, std::string_view interface) {
  const auto *link = view.link_cache.link(interface);
  return link == nullptr ? nullptr : view.link_cache.link_below(*link);
}

// keepalived shows no_accept for an address owner too, although it drops no packets for one.
bool accepts(const parser::VrrpInstance &settings) {
  if (settings.no_accept) return false;
  if (parser::is_owner(settings) || !settings.strict_mode.value_or(false)) return true;
  return settings.accept && settings.version == parser::VrrpVersion::v3;
}

State configured_state(const DumpView &view, const Instance &instance) {
  if (settings_of(view, instance).state != parser::InitialState::master) return State::backup;
  const auto starts_as_owner = [&](const InstanceDriver *member) {
    const auto &settings = settings_of(view, *member);
    return parser::is_owner(settings) && settings.state == parser::InitialState::master;
  };
  const auto *group = instance.group();
  return group == nullptr || std::ranges::all_of(group->members(), starts_as_owner) ? State::master : State::backup;
}

State wanted_state(const DumpView &view, const Instance &instance) {
  const auto &router = instance.router();
  const bool waits = router.state() == State::backup && !router.master() && !instance.history().mastered_by();
  const bool never_runs = instance.plan().fault_without_peer && !instance.plan().unicast();
  return waits || never_runs || router.state() == State::init ? configured_state(view, instance) : router.state();
}

std::vector<std::string> address_texts(const DumpView &view, const Instance &instance,
                                       const std::vector<PlannedAddress> &addresses, bool with_state) {
  std::set<base::IpAddress> with_vmac;
  for (const auto *line : parser::all_addresses(settings_of(view, instance)))
    if (line->use_vmac) with_vmac.insert(line->prefix.address);
  const bool held = with_state && instance.router().state() == State::master;
  std::vector<std::string> texts;
  for (const auto &planned : addresses) {
    const auto &address = planned.address.address;
    const auto *lower = lower_link(view, planned.interface.view());
    texts.push_back(dump_text(planned, {.base = lower != nullptr ? std::string_view{lower->name} : "",
                                        .own_vmac = with_vmac.contains(address),
                                        .held = held,
                                        .filtered = held && is_filtered(view.plan.firewall, address)}));
  }
  return texts;
}

std::vector<std::string> virtual_route_texts(const DumpView &view, const Instance &instance, bool with_state) {
  const auto &routes = instance.plan().routes;
  auto texts = dump_text(routes, settings_of(view, instance).virtual_routes);
  if (!with_state || instance.router().state() != State::master) return texts;
  // The kernel gives an IPv6 route without a metric one of its own, and then keepalived does not recognise it.
  for (std::size_t at = 0; at < routes.size(); ++at) {
    const auto &route = routes[at].route;
    const bool tracked = routes[at].track && route.hops.size() == 1 && !routes[at].interfaces.front().empty();
    if (tracked && route.family() == base::Family::ipv6 && route.metric == 0) texts[at] += " [installed ifindex 0]";
  }
  return texts;
}

std::vector<TrackRule> tracked_interfaces(const DumpView &view, const Instance &instance) {
  const auto &settings = settings_of(view, instance);
  const auto *group = group_settings(view, instance.group());
  const bool weighs = group == nullptr || group->sync_group_tracking_weight;
  std::vector<TrackRule> tracked;
  for (const auto &line : settings.track_interface) {
    const auto weight = line.weight.value_or(parser::Weight{});
    if (line.name == settings.interface || (weighs && weight.value != 0 && parser::is_owner(settings))) continue;
    tracked.push_back({TrackKind::interface, line.name, weighs ? weight.value : 0, weight.reverse});
  }
  return tracked;
}

std::vector<TrackRule> own_tracks(std::span<const TrackRule> planned, const std::vector<parser::Track> &lines) {
  std::vector<TrackRule> own(planned.begin(), planned.end());
  std::erase_if(
      own, [&](const TrackRule &track) { return !std::ranges::contains(lines, track.name, &parser::Track::name); });
  return own;
}

const parser::SyncGroup *group_settings(const DumpView &view, const GroupDriver *group) {
  if (group == nullptr) return nullptr;
  const auto at = std::ranges::find(view.config.sync_groups, group->plan().name, &parser::SyncGroup::name);
  return at == view.config.sync_groups.end() ? nullptr : &*at;
}

}  // namespace sempervivum::vrrp
