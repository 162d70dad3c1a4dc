#include "checkers/table/reconcile.hpp"

#include <algorithm>
#include <utility>

namespace sempervivum::checkers {
namespace {

using netlink::IpvsChange;
using netlink::IpvsDestination;
using netlink::IpvsEntry;
using netlink::IpvsService;
using netlink::IpvsTableState;
using Kind = IpvsChange::Kind;

/// The changes, grouped by the step in which they are sent.
struct Steps {
  /// Added and changed services, then added destinations. At start-up this step has all of the changes, possibly
  /// thousands.
  std::vector<IpvsChange> first;
  std::vector<IpvsChange> settings;
  std::vector<IpvsChange> removals;
  std::vector<IpvsChange> service_removals;

  std::vector<IpvsChange> in_order() {
    auto all = std::move(first);
    for (auto *step : {&settings, &removals, &service_removals}) std::ranges::move(*step, std::back_inserter(all));
    return all;
  }
};

/// Returns an upper bound. Reserved memory that stays unused costs nothing.
std::size_t max_additions(const IpvsTableState &desired) {
  std::size_t count = desired.size();
  for (const auto &[key, entry] : desired) count += entry.destinations.size();
  return count;
}

void compare(const IpvsEntry &desired, const IpvsEntry &actual, Steps &steps) {
  const auto &service = desired.service;
  for (const auto &key : desired.order) {
    const auto &destination = *desired.destinations.find(key);
    const auto found = actual.destinations.find(destination);
    if (found == actual.destinations.end())
      steps.first.push_back({Kind::add_destination, service, destination});
    else if (*found != destination)
      steps.settings.push_back({Kind::set_destination, service, destination});
  }
  for (const auto &destination : actual.destinations)
    if (!desired.destinations.contains(destination))
      steps.removals.push_back({Kind::remove_destination, service, destination});
}

}  // namespace

std::vector<IpvsChange> reconcile(const IpvsTableState &desired, const IpvsTableState &actual,
                                  const std::set<netlink::IpvsServiceKey> &ours) {
  static const IpvsEntry nothing;
  Steps steps;
  steps.first.reserve(max_additions(desired));
  for (const auto &[key, entry] : desired) {
    const auto found = actual.find(key);
    const bool there = found != actual.end();
    if (!there) steps.first.push_back({Kind::add_service, entry.service, {}});
    if (there && found->second.service != entry.service) steps.first.push_back({Kind::set_service, entry.service, {}});
  }
  for (const auto &[key, entry] : desired) {
    const auto found = actual.find(key);
    compare(entry, found != actual.end() ? found->second : nothing, steps);
  }
  for (const auto &[key, entry] : actual)
    if (!desired.contains(key) && ours.contains(key))
      steps.service_removals.push_back({Kind::remove_service, entry.service, {}});
  return steps.in_order();
}

}  // namespace sempervivum::checkers
