#include "vrrp/driver/instance_overrides.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::vrrp {
namespace {

const InstanceOverride *find(const InstanceOverrides::List &list, std::string_view instance) {
  const auto found = std::ranges::find(list, instance, &InstanceOverride::instance);
  return found == list.end() ? nullptr : &*found;
}

bool remove(InstanceOverrides::List &list, std::string_view instance) {
  return std::erase_if(list, [&](const InstanceOverride &one) { return one.instance == instance; }) > 0;
}

}  // namespace

void apply_new_name(const NewNames &names, std::string &name) {
  if (const auto found = names.find(name); found != names.end()) name = found->second;
}

void InstanceOverrides::rename(const NewNames &names) {
  for (auto *list : {&held_, &maintenance_}) {
    for (const auto &[old_name, new_name] : names)
      if (!names.contains(new_name)) remove(*list, new_name);
    for (auto &entry : *list) apply_new_name(names, entry.instance);
  }
}

void InstanceOverrides::hold(InstanceOverride entry) {
  remove(held_, entry.instance);
  held_.push_back(std::move(entry));
}

void InstanceOverrides::maintain(InstanceOverride entry) {
  remove(maintenance_, entry.instance);
  const auto position = entry.instance.empty() ? maintenance_.begin() : maintenance_.end();
  maintenance_.insert(position, std::move(entry));
}

const InstanceOverride *InstanceOverrides::hold_of(std::string_view instance) const { return find(held_, instance); }

const InstanceOverride *InstanceOverrides::maintenance_of(std::string_view instance) const {
  const auto *own = find(maintenance_, instance);
  if (!maintains_node()) return own;
  const auto &node = maintenance_.front();
  const bool lasts_longer = own != nullptr && node.until > 0 && (own->until == 0 || own->until > node.until);
  return lasts_longer ? own : &node;
}

bool InstanceOverrides::release(std::string_view instance) { return remove(held_, instance); }

bool InstanceOverrides::end_maintenance(std::string_view instance) {
  if (!instance.empty()) return remove(maintenance_, instance);
  return !std::exchange(maintenance_, {}).empty();
}

bool InstanceOverrides::retain(const std::function<bool(std::string_view instance)> &exists) {
  const auto is_gone = [&](const InstanceOverride &one) { return !one.instance.empty() && !exists(one.instance); };
  return std::erase_if(held_, is_gone) + std::erase_if(maintenance_, is_gone) > 0;
}

bool InstanceOverrides::expire(double now) {
  return std::erase_if(maintenance_, [now](const InstanceOverride &one) { return one.until > 0 && one.until <= now; }) >
         0;
}

void InstanceOverrides::follow_clock(double step) {
  for (auto &one : maintenance_) {
    if (one.is_given_here) one.since += step;
    if (one.is_given_here && one.until > 0) one.until += step;
  }
}

double InstanceOverrides::next_end() const {
  double next = 0;
  for (const auto &one : maintenance_)
    if (one.until > 0 && (next == 0 || one.until < next)) next = one.until;
  return next;
}

}  // namespace sempervivum::vrrp
